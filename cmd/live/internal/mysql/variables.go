package mysql

import (
	"cmp"
	"fmt"
	"os"
	"regexp"

	"github.com/hopcheck/hopcheck/cmd/live/internal/mysql/proxy"
	"github.com/hopcheck/hopcheck/cmd/live/internal/redirect"
)

var variables = &redirect.Database{
	Protocol: proxy.Protocol, Names: redirect.Names("MYSQL|MARIADB|MYSQL_TCP"), Text: withAddress, Usual: usualVariables,
	FoundBy: "DATABASE_URL, MYSQL_HOST and MYSQL_PORT, SPRING_DATASOURCE_URL", Without: []string{"MYSQL_UNIX_PORT"},
}

var (
	inURL = redirect.Hosts("mysql2?|mariadb")
	// inDSN finds the address in "user@tcp(db:3306)/shop" of Go's driver.
	inDSN = regexp.MustCompile(`@tcp\([^)]*\)/`)
)

func withAddress(text, host, port string) string {
	return inDSN.ReplaceAllString(inURL.ReplaceAllString(text, "${1}"+host+":"+port), "@tcp("+host+":"+port+")/")
}

func usualVariables(args []string, host, port string) map[string]string {
	const login = redirect.Login
	spring := redirect.InSpring(args, "jdbc:mysql|jdbc:mariadb")
	database := cmp.Or(os.Getenv("MYSQL_DATABASE"), login)
	url := fmt.Sprintf("mysql://%s:%[1]s@%s:%s/%s", login, host, port, database)
	return map[string]string{
		"DATABASE_URL": url, "MYSQL_URL": url,

		"MYSQL_HOST": host, "MYSQL_PORT": port, "MYSQL_TCP_PORT": port, "MYSQL_USER": login, "MYSQL_PASSWORD": login, "MYSQL_DATABASE": database,

		"SPRING_DATASOURCE_URL": fmt.Sprintf("%s://%s:%s/%s%s",
			cmp.Or(spring.Scheme, "jdbc:mysql"), host, port, cmp.Or(spring.Database, database), spring.Parameters),
		"SPRING_DATASOURCE_USERNAME": login,
		"SPRING_DATASOURCE_PASSWORD": login,
	}
}

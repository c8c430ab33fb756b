package pgrun

import (
	"archive/zip"
	"io/fs"
	"os"
	"regexp"
	"strings"

	"github.com/hopcheck/hopcheck/sim/support/bounded"
)

// jdbcParameters finds the parameters of a JDBC URL outside of comments. Spring also resolves ${...} in a variable.
var jdbcParameters = regexp.MustCompile(`(?m)^[^#\n]*jdbc:postgresql://[^?\s]*(\?(?:\$\{[^}]*\}|[^\s'"}])*)`)

// springParameters returns the parameters of the URL in the configuration of a Spring application, such as
// "?currentSchema=billing", or "". SPRING_DATASOURCE_URL replaces the whole URL, and the program needs them.
func springParameters(args []string) string {
	found := parametersIn(os.DirFS("."), "config/", "", "src/main/resources/")
	for _, arg := range args {
		if found != "" || !strings.HasSuffix(arg, ".jar") {
			continue
		}
		if jar, err := zip.OpenReader(arg); err == nil {
			found = parametersIn(jar, "BOOT-INF/classes/", "")
			_ = jar.Close()
		}
	}
	return found
}

func parametersIn(files fs.FS, folders ...string) string {
	for _, folder := range folders {
		for _, name := range []string{"application.properties", "application.yml", "application.yaml"} {
			f, err := files.Open(folder + name)
			if err != nil {
				continue // most do not exist
			}
			text, _ := bounded.Read(f, name, bounded.Settings) // in a jar, it may expand to any size
			_ = f.Close()
			if found := jdbcParameters.FindSubmatch(text); found != nil {
				return string(found[1])
			}
		}
	}
	return ""
}

package reach

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/sim/serve"
)

// Names of protocols, as package serve has them.
const (
	Postgres = "PostgreSQL"
	Redis    = "Redis"
	HTTP     = "HTTP"
	socks    = "SOCKS"
	http2    = "gRPC or HTTP/2"
)

// kind is what gives a server away before its protocol is seen.
type kind struct {
	name    string
	ports   []uint16 // the first is that of its URLs
	schemes []string
	words   *regexp.Regexp // in the path of its socket, and in the errors of its clients
	greets  bool           // the server speaks first
	flag    string         // that lets the test provide it, with {address}
	port    string         // the flag for another port of localhost than the first
}

func words(expression string) *regexp.Regexp { return regexp.MustCompile("(?i)" + expression) }

var kinds = []kind{
	{name: Postgres, ports: []uint16{5432, 5433}, schemes: []string{"postgres", "postgresql"}, words: words(`postgres|psycopg|\.s\.PGSQL`),
		flag: "--postgres with its schema", port: "--postgres-port"},
	{name: Redis, ports: []uint16{6379, 6380}, schemes: []string{"redis", "rediss"}, words: words("redis|valkey"),
		flag: "--redis", port: "--redis-port"},
	{name: "MySQL", ports: []uint16{3306, 3307}, schemes: []string{"mysql", "mariadb"}, words: words("mysql|mariadb"), greets: true},
	{name: "MongoDB", ports: []uint16{27017}, schemes: []string{"mongodb"}, words: words("mongo")},
	{name: "SQL Server", ports: []uint16{1433}, schemes: []string{"sqlserver", "mssql"}},
	{name: "AMQP", ports: []uint16{5672, 5671}, schemes: []string{"amqp"}},
	{name: "Cassandra", ports: []uint16{9042}, schemes: []string{"cassandra"}},
	{name: "Neo4j", ports: []uint16{7687}, schemes: []string{"bolt"}},
	{name: "NATS", ports: []uint16{4222}, schemes: []string{"nats"}, greets: true},
	{name: "SMTP", ports: []uint16{25, 465, 587}, greets: true},
	{name: "SSH", ports: []uint16{22}, greets: true},
	{name: HTTP, ports: []uint16{80, 443, 8080, 8443}, words: words("https?://|HTTPS?Connection"), flag: "--web {address}"},
	{name: serve.Kafka, ports: []uint16{9092, 9093, 9094, 9096, 9098, 19092, 29092, 39092}, words: words("broker|bootstrap"), port: "--kafka-port"},
}

func kindWhere(fits func(kind) bool) kind {
	if i := slices.IndexFunc(kinds, fits); i >= 0 {
		return kinds[i]
	}
	return kind{}
}

func kindNamed(name string) kind { return kindWhere(func(k kind) bool { return k.name == name }) }

func kindOfScheme(scheme string) kind {
	return kindWhere(func(k kind) bool { return slices.Contains(k.schemes, scheme) })
}

// DatabasePort returns the usual port for the scheme of a database's URL, or 0.
func DatabasePort(scheme string) uint16 {
	if k := kindOfScheme(scheme); k.name != "" {
		return k.ports[0]
	}
	return 0
}

// PortOf is [DatabasePort], and also knows HTTP.
func PortOf(scheme string) uint16 {
	return DatabasePort(scheme) + map[string]uint16{"http": 80, "https": 443}[scheme]
}

// Server is a server that a program wants. Its protocol is "" if that is not known.
type Server struct {
	Address
	Protocol string
}

// Guess returns a server with the protocol that its port suggests, or else its path or a message about it.
func Guess(a Address, message string) Server {
	k := kindWhere(func(k kind) bool { return slices.Contains(k.ports, a.Port) })
	if a.unix() {
		message = a.Host[strings.LastIndex(a.Host, "/"):]
	}
	for _, other := range slices.Backward(kinds) {
		if k.name == "" && other.words != nil && other.words.MatchString(message) {
			k = other
		}
	}
	return Server{a, k.name}
}

func (s Server) String() string {
	if s.Protocol == "" {
		return s.Address.String()
	}
	return s.Protocol + " at " + s.Address.String()
}

// Flag returns what lets the test provide the server, or "". ports adds the flag that makes the test listen at its port.
func (s Server) Flag(ports bool) string {
	k := kindNamed(s.Protocol)
	address := s.Plain()
	if !s.Local() && (s.Port == 80 || s.Port == 443) {
		address.Port = 0
	}
	flag := strings.ReplaceAll(k.flag, "{address}", address.String())
	if ports && k.port != "" && s.Port != k.ports[0] {
		flag = strings.TrimPrefix(fmt.Sprint(flag, ", and ", k.port, " ", s.Port), ", and ")
	}
	return flag
}

// dispensable are servers that programs do without: metadata services of clouds, and collectors of traces and errors.
// Unless they may pass, they are refused as by --refuse.
var dispensable = []Address{
	{Host: "169.254.169.254"}, {Host: "169.254.170.2"}, {Host: "fd00:ec2::254"}, {Host: "metadata.google.internal"},
	{"*", 4317}, {"*", 4318}, // OpenTelemetry
	{"*", 9411}, {"*", 14250}, {"*", 14268}, {"*", 8126}, // Zipkin, Jaeger, Datadog
	{Host: "*.sentry.io"},
}

var (
	// systemSocket fits the sockets by which libraries log, and look up users and names.
	systemSocket = regexp.MustCompile(`^/dev/|^(/var)?/run/(systemd|dbus|nscd|nslcd|user/\d+/bus|avahi-daemon)\b|^/var/(db/nscd|lib/sss)/|^/tmp/\.X11-unix/`)
	// engineSocket fits those by which a program starts containers.
	engineSocket = regexp.MustCompile(`/(docker|podman|containerd)\.sock$`)
	// amazonS3 fits host names such as lake.s3.eu-west-1.amazonaws.com.
	amazonS3 = regexp.MustCompile(`(^|\.)s3[.-].*amazonaws\.com$`)
)

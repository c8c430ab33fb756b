package projectscan

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/hopcheck/hopcheck/sim/internal/live/config/projectscan/repo"
	"github.com/hopcheck/hopcheck/sim/internal/live/servers/web"
	"github.com/hopcheck/hopcheck/sim/internal/servers/serve"
)

const allowOrRefuse = "If a program needs it, start one for tests and add that to `allow`. If not, add it to `refuse`."

// address has the parts of a URL that are no secret.
type address struct{ scheme, host, port, path string }

var (
	anyURL   = re(`([a-z][a-z0-9+]*)://(?:[^\s"']*@)?([\w.-]+)(?::(\d+))?(/[\w-]*)?`)
	ofServer = re(`(^|_)(DB|DATABASE|DATASOURCE|JDBC|PG|POSTGRES\w*|MYSQL|MONGO\w*|REDIS|KAFKA|AMQP|RABBIT\w*)_`)
	// noStub fits the settings whose servers a test has, or a program does not call.
	noStub = re(`SCHEMA_?REGISTRY|S3|MINIO|AWS_ENDPOINT|BROKER|BOOTSTRAP|PROXY|OTEL|OTLP|ZIPKIN|JAEGER|SENTRY|CORS|ORIGIN|^ASPNETCORE_|APICURIO|SWAGGER|OPENAPI`)
)

func urlsIn(text string) (all []address) {
	for _, found := range anyURL.FindAllStringSubmatch(text) {
		all = append(all, address{found[1], found[2], found[3], found[4]})
	}
	return all
}

func (p *program) urls() (all []address) {
	for _, name := range slices.Sorted(maps.Keys(p.settings)) {
		if !noStub.MatchString(name) {
			all = append(all, urlsIn(p.settings[name])...)
		}
	}
	return all
}

// otherDrivers fits the libraries of servers that a test does not provide.
var otherDrivers = [][2]string{
	{"Cassandra", `cassandra|gocql|scylla`}, {"Elasticsearch", `elasticsearch|olivere/elastic`}, {"OpenSearch", `opensearch`}, {"ClickHouse", `clickhouse`},
	{"RabbitMQ", `amqp|rabbit|\bpika\b`}, {"SQL Server", `mssql|sqlserver|sqlclient`}, {"Oracle", `ojdbc|oracledb|jdbc-oracle`}, {"Neo4j", `neo4j`},
	{"DynamoDB", `dynamodb`}, {"InfluxDB", `influxdb`}, {"Couchbase", `couchbase`},
}

// noteDrivers names those servers.
func (r *repository) noteDrivers() {
	for _, d := range otherDrivers {
		driver := re(`(?i)` + d[1])
		if users := repo.Where(r.programs, func(p *program) bool { return driver.MatchString(p.Libraries) }); users != nil {
			advice := allowOrRefuse
			if d[0] == "Elasticsearch" || d[0] == "OpenSearch" {
				advice = "It speaks HTTP, so a stub can stand in for it: add the variable with its URL to `web`."
			}
			r.Note("%s has a driver for %s, which the test cannot provide. %s", users[0].name, d[0], advice)
		}
	}
}

// noteOtherServers names the settings with the URL of a server that the test cannot provide, unless a compose file has that server.
func (r *repository) noteOtherServers(p *program) {
	for _, name := range slices.Sorted(maps.Keys(p.settings)) {
		for _, u := range urlsIn(p.settings[name]) {
			kind := serve.Find(func(k serve.Protocol) bool {
				return slices.ContainsFunc(k.Schemes, func(s string) bool { return strings.HasPrefix(u.scheme, s) })
			})
			if kind.Name != "" && kind.Flag == "" && r.services[u.host].Name == "" {
				r.Note("The test cannot provide %s, which %s names. %s", kind.Name, name, allowOrRefuse)
			}
		}
	}
}

// stubs returns the web services in the settings. It sets the ports of programs that others call, and notes other servers.
func (r *repository) stubs() (all []string) {
	for _, p := range r.programs {
		all = append(all, repo.Where(p.lacks, func(name string) bool {
			return strings.HasSuffix(name, "_URL") && !noStub.MatchString(name) && !ofServer.MatchString(name)
		})...)
		all = slices.Concat(all, r.realServices(p), r.serversInFlags(p))
		r.noteOtherServers(p)
		ofSettings := repo.Where(p.urls(), func(u address) bool { return strings.HasPrefix(u.scheme, "http") && !r.isReal(u.host) })
		for _, u := range slices.Concat(ofSettings, p.urlsOfStructTags(), r.urlsOfOtherServices(p)) {
			where := publicText(strings.TrimSuffix(u.host+":"+u.port, ":"))
			if i := slices.IndexFunc(r.programs, u.leadsTo); i >= 0 {
				if called := r.programs[i]; called != p {
					r.givePort(called, cmp.Or(u.port, "80"))
					if !p.redirect(u, called) && called.port != cmp.Or(u.port, "80") {
						r.Note("Let %s call %s:%s instead of %s, by a variable in `env`.", p.name, called.name, called.port, where)
					}
				}
			} else if s, err := web.Parse(where); err == nil {
				all = append(all, s.Name())
			}
		}
	}
	return repo.Where(repo.Unique(all), func(stub string) bool {
		return !slices.ContainsFunc(r.programs, func(p *program) bool { return stub == "localhost:"+p.port })
	})
}

func (u address) leadsTo(p *program) bool {
	if web.Local(u.host) {
		return u.port != "" && u.port == cmp.Or(p.settings["SERVER_PORT"], p.settings["PORT"])
	}
	return u.host == p.name || slices.Contains(hostNames(p.service), u.host)
}

// givePort gives a program its usual port, or the next free one. Two containers can both listen at 8080, but the programs of a test
// share their ports.
func (r *repository) givePort(p *program, usual string) {
	if p.port != "" {
		return
	}
	n, _ := strconv.Atoi(usual) // see anyURL
	for r.otherHasPort(p, strconv.Itoa(n)) {
		n++
	}
	if p.port = strconv.Itoa(n); p.port != usual {
		r.Note("Another program has port %s, so %s gets %s. It must take that from $PORT or $SERVER_PORT.", usual, p.name, p.port)
	}
}

func (r *repository) otherHasPort(p *program, port string) bool {
	return slices.ContainsFunc(r.programs, func(other *program) bool {
		return other != p && (other.port == port || other.health.Port == port)
	})
}

// redirect replaces the address of a container in variables, because in a test a program has only its name and its port. It
// reports whether a variable has the new address.
func (p *program) redirect(from address, to *program) (found bool) {
	old, port := strings.TrimSuffix(from.host+":"+from.port, ":"), ":"+to.port
	if from.port == "" && to.port == "80" {
		port = ""
	}
	for variable, value := range p.env {
		if urls := urlsIn(value); len(urls) == 1 && urls[0].host == from.host && urls[0].port == from.port && !web.Local(from.host) {
			p.env[variable] = strings.NewReplacer("//"+old, "//"+to.name+port, "@"+old, "@"+to.name+port).Replace(value)
		}
		found = found || strings.Contains(p.env[variable], to.name+port)
	}
	return found
}

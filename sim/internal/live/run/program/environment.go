package program

import (
	"cmp"
	"net"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/sim/internal/live/cluster/target"
)

// The address of a broker may follow "kafka+ssl://user:secret@", or the name of a listener, as in "PLAINTEXT://".
const (
	beforeBroker  = `(?:(?:kafka[\w+]*|(?:sasl_)?(?:ssl|plaintext)|[A-Z][A-Z_]*)://(?:[^/@\s]*@)?)?`
	brokerAddress = `(?:[\w.-]+|\[[\da-fA-F:]+\]):\d+`
	oneBroker     = `["']?` + beforeBroker + brokerAddress + `/?["']?`
)

var (
	aboutKafka = regexp.MustCompile(`(?i)^[^=]*(kafka|broker|bootstrap)[^=]*=|^[^=]*=\W*kafka[\w+]*://`)
	// brokerList also fits a list in JSON, and one with semicolons, as Faust has it.
	brokerList   = regexp.MustCompile(`^\s*\[?\s*` + oneBroker + `(?:[,;\s]+` + oneBroker + `)*\s*\]?\s*$`)
	brokerInList = regexp.MustCompile(`(` + beforeBroker + `)` + brokerAddress)
	plainList    = regexp.MustCompile(`^` + brokerAddress + `(,\s*` + brokerAddress + `)*$`)
	kafkaHost    = regexp.MustCompile(`^(\w*KAFKA_(?:BROKER_|BOOTSTRAP_|SERVER_)*)HOST=[\w.-]+$`)
)

// withBroker returns a variable with our broker if it seems to name brokers, and "" if not. Its value keeps its form.
func withBroker(variable, broker string) string {
	switch name, value, _ := strings.Cut(variable, "="); {
	case !aboutKafka.MatchString(variable) || !brokerList.MatchString(value):
		return ""
	case plainList.MatchString(value):
		return name + "=" + broker
	default:
		return name + "=" + brokerInList.ReplaceAllString(value, "${1}"+broker)
	}
}

// environment returns the environment of a program: every variable that seems to name brokers names ours, and
// the AWS SDKs find our object store. Of two values for a name, the last one counts.
func environment(own []string, broker, store string) []string {
	all := slices.Clone(own)
	for _, name := range target.BrokerVariables {
		all = append(all, name+"="+broker)
	}
	host, port, _ := net.SplitHostPort(broker)
	for _, v := range own {
		if changed := withBroker(v, broker); changed != "" {
			all = append(all, changed)
		} else if found := kafkaHost.FindStringSubmatch(v); found != nil {
			all = append(all, found[1]+"HOST="+host, found[1]+"PORT="+port)
		}
	}
	if slices.Contains(own, target.OwnStore) {
		all = append(all, "AWS_ACCESS_KEY_ID=hopcheck", "AWS_SECRET_ACCESS_KEY=hopcheck")
	}
	region := cmp.Or(os.Getenv("AWS_REGION"), "us-east-1")
	return append(all, "AWS_ENDPOINT_URL="+store, "AWS_ENDPOINT_URL_S3="+store, "AWS_REGION="+region,
		"AWS_DEFAULT_REGION="+region, "PYTHONUNBUFFERED=1",
		"AWS_ALLOW_HTTP=true",              // for Rust's object_store, as in deltalake and Polars
		"NPM_CONFIG_UPDATE_NOTIFIER=false") // or `npm start` would call its registry, and be refused
}

// noProxy returns the variables that keep a program from asking a proxy for the test's servers.
func (c Command) noProxy() []string {
	hosts := append([]string{"127.0.0.1", "localhost"}, c.NoProxy...)
	own := cmp.Or(os.Getenv("no_proxy"), os.Getenv("NO_PROXY"))
	if own != "" && !slices.ContainsFunc(c.Fronts, func(f Front) bool { return f.Protocol == WebProxy }) {
		hosts = append(hosts, own)
	}
	list := strings.ReplaceAll(strings.Join(hosts, ","), "*.", ".")
	if slices.Contains(hosts, "*") { // clients know it only alone
		list = "*"
	}
	return []string{"NO_PROXY=" + list, "no_proxy=" + list}
}

package target

import (
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/sim/internal/live/cluster/local"
	"github.com/hopcheck/hopcheck/sim/internal/util/environ"
	"github.com/hopcheck/hopcheck/sim/tap"
)

// The variables that name servers and credentials.
const (
	brokersName   = "HOPCHECK_BROKERS"
	tlsName       = "HOPCHECK_KAFKA_TLS"
	caName        = "HOPCHECK_KAFKA_CA"
	certName      = "HOPCHECK_KAFKA_CERT"
	certKeyName   = "HOPCHECK_KAFKA_KEY"
	mechanismName = "HOPCHECK_SASL_MECHANISM"
	userName      = "HOPCHECK_SASL_USER"
	passwordName  = "HOPCHECK_SASL_PASSWORD"
	endpointName  = "HOPCHECK_S3_ENDPOINT"
	bucketName    = "HOPCHECK_S3_BUCKET"
	regionName    = "AWS_REGION"
	keyName       = "AWS_ACCESS_KEY_ID"
	secretName    = "AWS_SECRET_ACCESS_KEY"
	tokenName     = "AWS_SESSION_TOKEN"
	databaseName  = "DATABASE_URL"
)

// Target is the servers of a run. As JSON it has no secrets.
type Target struct {
	Brokers []string `json:"brokers"`
	// TLS says whether brokers use TLS. CA is a PEM file with the certificates of the authorities to trust; "" for
	// those of the system.
	TLS bool   `json:"kafka_tls,omitempty"`
	CA  string `json:"kafka_ca,omitempty"`
	// Cert and CertKey are PEM files with the client's certificate and its key; "" for none.
	Cert    string `json:"kafka_cert,omitempty"`
	CertKey string `json:"kafka_key,omitempty"`
	// Mechanism is the SASL mechanism, such as "PLAIN" or "OAUTHBEARER", or "" for none. User is the user
	// that logs in.
	Mechanism string `json:"sasl_mechanism,omitempty"`
	User      string `json:"sasl_user,omitempty"`
	Endpoint  string `json:"s3_endpoint"` // "" for Amazon's own of the region
	Region    string `json:"s3_region"`
	Bucket    string `json:"s3_bucket"` // "" if there is no object store
	// DatabaseHost is the address in DATABASE_URL: host and port, or the path of a socket; several with commas
	// between them. "" if there is no database.
	DatabaseHost string `json:"database_host,omitempty"`
	// Stack is the folder of the local stack, if these are its servers, else "". Faults stop no other servers.
	Stack string `json:"stack,omitempty"`
	// Anywhere says that the user has allowed servers of other machines.
	Anywhere bool `json:"-"`
	// environment has the variables of the local stack, as "NAME=value". They override those of this process.
	environment []string
}

// Find returns the servers that the environment names or, if it names none, those of the local stack in dir.
func Find(dir string) (t Target, err error) {
	s, noStack := local.Open(dir)
	if noStack == nil {
		st, err := s.State()
		if err != nil {
			return t, err
		}
		for _, v := range st.Environment() {
			t.environment = append(t.environment, v.Name+"="+v.Value)
		}
		t.Stack = s.Dir()
	}
	file, err := configured()
	if err != nil {
		return t, err
	}
	if brokers := (Target{environment: file}).variable(brokersName); brokers != "" {
		if t.variable(brokersName) != brokers { // these are not the servers of the stack
			t.Stack = ""
		}
		t.environment = file
		return t.named()
	}
	for _, name := range []string{tlsName, caName, certName, certKeyName, mechanismName, userName} {
		if os.Getenv(name) != "" {
			return t, fmt.Errorf("%s is set, and %s is not: what it says is of "+
				"those servers alone", name, brokersName)
		}
	}
	if noStack != nil {
		return t, fmt.Errorf("no %s in the environment, and %w", brokersName, noStack)
	}
	return t.with(file...).named()
}

// WithoutKafka returns the database and the endpoint of S3 that the environment names.
func WithoutKafka() Target {
	t := Target{Endpoint: os.Getenv(endpointName)}
	t.DatabaseHost, _ = databaseHost(os.Getenv(databaseName)) // DatabaseURL returns the error
	return t
}

// with returns the target with more variables, as "NAME=value". They replace those that it has.
func (t Target) with(variables ...string) Target {
	t.environment = slices.Concat(t.environment, variables)
	return t
}

// Named returns the brokers at these addresses, with commas between them. The environment says how to log in.
func Named(brokers string) (Target, error) {
	for _, b := range strings.Split(brokers, ",") {
		if _, port, err := net.SplitHostPort(strings.TrimSpace(b)); err != nil || port == "" {
			return Target{}, fmt.Errorf("%q is no address: want host:port, several with commas", b)
		}
	}
	file, err := configured()
	if err != nil {
		return Target{}, err
	}
	t, err := Target{environment: file}.with(brokersName+"="+brokers, bucketName+"=").named()
	return t.Only(Needs{Kafka: true}), err
}

// WithStore returns the target with the object store at a URL, which takes any credentials.
func (t Target) WithStore(url string) Target {
	t.Endpoint, t.Region, t.Bucket = url, "us-east-1", "hopcheck"
	return t.with(OwnStore) // the variables of AWS stay, because the login at Kafka may need them
}

// Environment returns the variables that a process needs besides those of this one to log in, as "NAME=value".
// They have secrets.
func (t Target) Environment() []string { return t.environment }

// WithLogin returns the target with the credentials of found, which is from [Find]. It is for a target from a
// file.
func (t Target) WithLogin(found Target) Target {
	t.environment = found.environment
	return t
}

// variable returns a variable of the target's environment, else of this process's.
func (t Target) variable(name string) string {
	if value, found := environ.Lookup(t.environment, name); found {
		return value
	}
	return os.Getenv(name)
}

// named returns the target with the servers that its environment names.
func (t Target) named() (Target, error) {
	t.CA, t.Mechanism, t.User = t.variable(caName), t.variable(mechanismName), t.variable(userName)
	t.Endpoint, t.Region = t.variable(endpointName), t.variable(regionName)
	for _, b := range strings.Split(t.variable(brokersName), ",") {
		t.Brokers = append(t.Brokers, strings.TrimSpace(b))
	}
	t, err := t.withBucket(t.variable(bucketName))
	if err != nil {
		return t, err
	}
	if t.TLS, err = onOff(tlsName, t.variable(tlsName)); err != nil {
		return t, err
	}
	t.Cert, t.CertKey = t.variable(certName), t.variable(certKeyName)
	for _, file := range []*string{&t.CA, &t.Cert, &t.CertKey} {
		if *file == "" {
			continue
		}
		if *file, err = filepath.Abs(*file); err != nil { // processes may work in another folder
			return t, fmt.Errorf("looking for certificates: %w", err)
		}
	}
	if host, err := databaseHost(t.variable(databaseName)); err == nil { // DatabaseURL returns the error
		t.DatabaseHost = host
	}
	return t, t.checkKafka()
}

// Only returns the target without the servers that a run does not use. They are not checked, and may be on other
// machines.
func (t Target) Only(n Needs) Target {
	if !n.Objects {
		t.Endpoint, t.Region, t.Bucket = "", "", ""
	}
	if !n.Database {
		t.DatabaseHost = ""
	}
	return t
}

// onOff reads a variable that is on or off. The default is off.
func onOff(name, value string) (bool, error) {
	switch strings.ToLower(value) {
	case "on", "true", "1":
		return true, nil
	case "off", "false", "0", "":
		return false, nil
	}
	return false, fmt.Errorf("%s is %q: want on or off", name, value)
}

// ErrElsewhere is what [Target.Allow] returns for servers of another machine.
var ErrElsewhere = errors.New("not of this machine")

// Allow refuses servers that are not of this machine, unless the user said yes.
func (t Target) Allow(yes bool) error {
	if yes {
		return nil
	}
	if t.Endpoint == "" && t.Bucket != "" {
		return fmt.Errorf("the bucket %s at Amazon is %w: --yes to use it all the same",
			t.Bucket, ErrElsewhere)
	}
	hosts := slices.Clone(t.Brokers)
	if t.Bucket != "" {
		u, err := url.Parse(t.Endpoint)
		if err != nil || u.Host == "" {
			return fmt.Errorf("%s %q is no URL", endpointName, t.Endpoint)
		}
		hosts = append(hosts, u.Host)
	}
	if t.DatabaseHost != "" {
		hosts = append(hosts, strings.Split(t.DatabaseHost, ",")...)
	}
	for _, h := range hosts {
		if !loopback(h) {
			return fmt.Errorf("%s is %w: --yes to use it all the same", h, ErrElsewhere)
		}
	}
	return nil
}

// loopback reports whether an address, or the path of a socket, is on this machine. It does not resolve names,
// because they may have another address later.
func loopback(address string) bool {
	host := address
	if h, _, err := net.SplitHostPort(address); err == nil {
		host = h
	}
	if host == "localhost" || strings.HasPrefix(host, "/") {
		return true
	}
	ip := net.ParseIP(strings.Trim(host, "[]"))
	return ip != nil && ip.IsLoopback()
}

// Store returns the objects of the bucket whose keys begin with prefix. Without a bucket it is
// empty and refuses to store anything, with [ErrNoStore].
func (t Target) Store(prefix string) (tap.Store, error) {
	if t.Bucket == "" {
		return absent{}, nil
	}
	return t.bucket(prefix)
}

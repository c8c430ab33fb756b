package netpolicy

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/sim/internal/servers/serve"
)

func address(t *testing.T, text string) Address {
	t.Helper()
	a, err := Parse(text)
	if err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	return a
}

// newRun returns a run with --postgres, --web pay.test, --allow 203.0.113.9 and --refuse 203.0.113.8:80. Its program listens
// at port 7000. It also returns what the guard prints. No name in its rules needs a look-up, and nothing is dialed.
func newRun(t *testing.T) (*Run, *strings.Builder) {
	said := new(strings.Builder)
	g := &Guard{
		Allow: []Address{address(t, "203.0.113.9"), address(t, "*.ok.test")}, Refuse: []Address{address(t, "203.0.113.8:80")},
		Say: func(text string) { fmt.Fprintln(said, text) }, Stop: func() {},
		Dial: func(Address) (net.Conn, error) { return nil, errors.ErrUnsupported },
	}
	g.variables.Do(func() { g.named = namedIn([]string{"A=mysql://203.0.113.7:4000/shop", "B=203.0.113.6:9094"}) })
	return &Run{Guard: g, Listens: func(a Address) bool { return a.Port == 7000 }, Provides: []Provided{
		{Key: "kafka", Protocol: serve.Kafka, Usual: 9092}, {Key: "s3", Protocol: serve.S3, Usual: 9000},
		{Key: "pg", Protocol: Postgres, Usual: 5432}, {Key: "pay", Protocol: HTTP, Hosts: []Address{{"pay.test", 443}}},
	}}, said
}

func TestDecide(t *testing.T) {
	for _, c := range []struct {
		name, to string
		Connection
		do   Action
		key  string
		ends string // the test, with this text
	}{
		{name: "own port", to: "127.0.0.1:7000", do: Leave},
		{name: "that port elsewhere", to: "203.0.113.1:7000", do: Look},
		{name: "local Kafka", to: "127.0.0.1:1234", Connection: Connection{Stage: Spoke, Protocol: serve.Kafka}, do: Replace, key: "kafka"},
		{name: "allowed Kafka", to: "203.0.113.9:1", Connection: Connection{Stage: Spoke, Protocol: serve.Kafka}, do: Replace, key: "kafka"},
		{name: "allowed Kafka with TLS", to: "203.0.113.9:9093", Connection: Connection{Stage: Encrypted}, do: Look, key: "kafka"},
		{name: "Kafka in a variable", to: "203.0.113.6:9094", Connection: Connection{Stage: Silent}, do: Look, key: "kafka"},
		{name: "Kafka of a command", to: "203.0.113.1:1", Connection: Connection{Stage: Spoke, Protocol: serve.Kafka, Command: true}, do: Replace, key: "kafka"},
		{name: "unseen protocol here", to: "127.0.0.1:1234", Connection: Connection{Stage: Encrypted}, do: Look},
		{name: "that stays unseen", to: "127.0.0.1:1234", Connection: Connection{Stage: Distrusted}, ends: "--allow 127.0.0.1:1234"},
		{name: "PostgreSQL", to: "203.0.113.1:1", Connection: Connection{Stage: Spoke, Protocol: Postgres}, do: Replace, key: "pg"},
		{name: "its socket", to: "/no/such/.s.PGSQL.5432", Connection: Connection{Vacant: true}, do: Look, key: "pg"},
		{name: "allowed PostgreSQL", to: "203.0.113.9:5432", Connection: Connection{Stage: Spoke, Protocol: Postgres}, do: Pass},
		{name: "Redis", to: "203.0.113.1:1", Connection: Connection{Stage: Spoke, Protocol: Redis}, ends: "add --redis\n  if the test may change that server, add --allow 203.0.113.1:1"},
		{name: "Redis of a command", to: "203.0.113.1:1", Connection: Connection{Stage: Spoke, Protocol: Redis, Command: true, Who: "the command"}, ends: "the command connects to Redis"},
		{name: "metadata for a command", to: "169.254.169.254:80", Connection: Connection{Command: true}},
		{name: "MySQL", to: "203.0.113.7:4000", ends: "MySQL at 203.0.113.7:4000"},
		{name: "no first byte", to: "203.0.113.1:1", Connection: Connection{Stage: Unanswered}, ends: "waits for a greeting"},
		{name: "web service", to: "203.0.113.1:443", Connection: Connection{Stage: Spoke, Protocol: HTTP, Named: "pay.test"}, do: Replace, key: "pay"},
		{name: "unnamed", to: "203.0.113.1:443", Connection: Connection{Stage: Distrusted, Named: "mail.test"}, ends: "add --web mail.test\n"},
		{name: "TLS at the port of HTTPS", to: "127.0.0.1:443", Connection: Connection{Stage: Encrypted}, do: Look},
		{name: "HTTPS at a free port", to: "127.0.0.1:1234", Connection: Connection{Stage: Encrypted, Protocol: HTTP}, do: Look},
		{name: "that is S3", to: "127.0.0.1:1234", Connection: Connection{Stage: Spoke, Protocol: serve.S3}, do: Replace, key: "s3"},
		{name: "that has its own CA", to: "127.0.0.1:1234", Connection: Connection{Stage: Distrusted, Protocol: HTTP}},
		{name: "allowed HTTPS", to: "203.0.113.9:443", Connection: Connection{Stage: Encrypted, Protocol: HTTP}, do: Pass},
		{name: "SOCKS", to: "203.0.113.1:1080", Connection: Connection{Stage: Spoke, Protocol: socks}, ends: "--allow 203.0.113.1:1080"},
		{name: "allowed domain", to: "203.0.113.1:443", Connection: Connection{Stage: Encrypted, Named: "a.ok.test"}, do: Pass},
		{name: "by a local proxy", to: "127.0.0.1:3128", Connection: Connection{Stage: Spoke, Protocol: HTTP, Target: Address{"mail.test", 443}}, ends: "mail.test"},
		{name: "allowed, by a proxy", to: "203.0.113.1:3128", Connection: Connection{Stage: Spoke, Protocol: HTTP, Target: Address{"a.ok.test", 443}}, do: Pass},
		{name: "S3", to: "203.0.113.1:443", Connection: Connection{Stage: Encrypted, Protocol: HTTP, Named: "a.s3.amazonaws.com", Command: true}, do: Look, key: "s3"},
		{name: "unsigned at S3's port", to: "127.0.0.1:9000", Connection: Connection{Stage: Spoke, Protocol: HTTP}, do: Replace, key: "s3"},
		{name: "--refuse", to: "203.0.113.8:80"},
		{name: "metrics", to: "127.0.0.1:8125", Connection: Connection{Datagram: true}},
		{name: "allowed metrics", to: "203.0.113.9:8125", Connection: Connection{Datagram: true}, do: Leave},
		{name: "DNS", to: "203.0.113.1:53", Connection: Connection{Datagram: true}, do: Leave},
		{name: "D-Bus", to: "/run/user/1000/bus"},
		{name: "the journal", to: "/run/systemd/journal/stdout", Connection: Connection{Stage: Spoke}, do: Pass},
		{name: "systemd itself", to: "/run/systemd/private", Connection: Connection{Stage: Spoke}, ends: "--allow /run/systemd/private"},
		{name: "traces", to: "203.0.113.1:4317"},
		{name: "unreadable", to: "0.0.0.0", Connection: Connection{Unread: "denied"}, ends: "--isolation none"},
	} {
		t.Run(c.name, func(t *testing.T) {
			r, _ := newRun(t)
			c.To = address(t, c.to)
			d, err := r.Decide(c.Connection), r.Err()
			if d.Do != c.do || d.Do != Refuse && d.Key != c.key || (err != nil) != (c.ends != "") || !strings.Contains(fmt.Sprint(err), c.ends) {
				t.Errorf("got %+v and %v", d, err)
			}
		})
	}
}

func TestPrintedOnce(t *testing.T) {
	r, said := newRun(t)
	for _, to := range []string{"127.0.0.1:6379", "[::1]:6379", "127.0.0.1:6379"} {
		r.Decide(Connection{To: address(t, to), Stage: Passing, Protocol: Redis})
	}
	if text := said.String(); strings.Count(text, "\n") != 1 || !strings.Contains(text, "Redis at 127.0.0.1:6379") {
		t.Errorf("it printed %q", text)
	}
	if got := fmt.Sprint(r.Outside()); got != "[Redis at localhost:6379]" {
		t.Errorf("outside: %s", got)
	}
}

// TestNamesAtOneAddress has two hosts behind one ingress, of which one is allowed.
func TestNamesAtOneAddress(t *testing.T) {
	for named, want := range map[string]Action{"staging.test": Pass, "prod.test": Refuse, "": Pass} {
		r, _ := newRun(t)
		r.Allow = Addresses{{Host: "staging.test"}}
		r.lookups = map[string]lookup{"staging.test": {[]netip.Addr{netip.MustParseAddr("203.0.113.1")}, time.Now().Add(time.Hour)}}
		if d := r.Decide(Connection{To: address(t, "203.0.113.1:80"), Stage: Spoke, Protocol: HTTP, Named: named}); d.Do != want {
			t.Errorf("%q: got %+v", named, d)
		}
	}
}

func TestSaw(t *testing.T) {
	for to, stops := range map[string]bool{
		"127.0.0.1:9092": true, "203.0.113.9:9094": true, "127.0.0.1:1234": true, "127.0.0.1:5432": true, "203.0.113.1:443": true,
		"127.0.0.1:6379": true, "127.0.0.1:7000": false, "203.0.113.9:1": false,
	} {
		r, _ := newRun(t)
		if r.Saw(address(t, to)); (r.Err() != nil) != stops {
			t.Errorf("%s: %v", to, r.Err())
		}
	}
}

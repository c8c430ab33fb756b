package composed

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/hopcheck/hopcheck/sim"
)

// served is the state of the servers in one run.
type served struct {
	got      map[string][]string // by sink: the digests of all bodies
	kept     map[string]string   // by "SINK/NAME": the digest of a body
	balances map[string]int64    // by customer
	tables   tables              // of a job
}

func (s served) holds(sink string) (digests []string) {
	for _, name := range names(s.kept) {
		if strings.HasPrefix(name, sink+"/") {
			digests = append(digests, s.kept[name])
		}
	}
	return digests
}

// fakes returns the web services of a program. The judge sees only the requests to api, and the tables of db.
func (l *ledger) fakes(p program) map[string]func() sim.Fake {
	all := map[string]func() sim.Fake{"api:80": func() sim.Fake {
		l.served = served{make(map[string][]string), make(map[string]string), make(map[string]int64), make(tables)}
		return sim.Fake{Handler: http.HandlerFunc(l.store)}
	}}
	var sinks []string
	for _, s := range p.Sinks {
		if stores[s.Store].name == "table %s" {
			sinks = append(sinks, s.Name)
		}
	}
	if len(sinks) > 0 {
		all["db:80"] = func() sim.Fake {
			return sim.Fake{Handler: http.HandlerFunc(l.store), Holds: func() sim.Tables {
				held := make(sim.Tables)
				for _, name := range sinks {
					held[name] = l.rowsOf(l.served.holds(name))
				}
				return held
			}}
		}
	}
	if p.Sums {
		bank := sim.Fake{Handler: http.HandlerFunc(l.add)}
		if p.States {
			bank.Holds = func() sim.Tables { return sim.Tables{"balances": l.served.balances} }
		}
		all["bank:80"] = func() sim.Fake { return bank }
	}
	return all
}

// store keeps the body of a request as a real server does.
func (l *ledger) store(w http.ResponseWriter, r *http.Request) {
	body := digest(must(io.ReadAll(r.Body)))
	if path, moved := strings.CutPrefix(r.URL.Path, "/old"); moved {
		http.Redirect(w, r, path, http.StatusTemporaryRedirect)
		return
	}
	path, unique := strings.CutPrefix(r.URL.Path, "/unique")
	sink, name, _ := strings.Cut(path[1:], "/")
	switch {
	case r.Method == http.MethodDelete: // it leaves a tombstone
		body = digest([]byte(path))
	case unique:
		name = l.rowsOf([]string{body})[0].ID
	case r.Method == http.MethodPost:
		name = r.Header.Get("Idempotency-Key")
	}
	l.keep(sink, name, body, r.Method != http.MethodPost)
}

// keep stores the digest of a body under a name, or if that is "" under a new one.
func (l *ledger) keep(sink, name, body string, replaces bool) {
	l.Lock()
	defer l.Unlock()
	l.served.got[sink] = append(l.served.got[sink], body)
	if name == "" {
		name = fmt.Sprintf("%06d", len(l.served.got[sink]))
	}
	if name = sink + "/" + name; replaces || l.served.kept[name] == "" {
		l.served.kept[name] = body
	}
}

// add adds an amount to a balance.
func (l *ledger) add(_ http.ResponseWriter, r *http.Request) {
	var o order
	check(json.NewDecoder(r.Body).Decode(&o))
	l.Lock()
	defer l.Unlock()
	l.served.balances[o.Customer] += o.Cents
}

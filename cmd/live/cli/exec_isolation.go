package cli

import (
	"github.com/spf13/pflag"

	"github.com/hopcheck/hopcheck/cmd/live/internal/exec"
)

// addIsolationFlags adds the flags that say what a program can reach.
func addIsolationFlags(fl *pflag.FlagSet, s *exec.StartOptions) {
	fl.Var(&s.Guard.Allow, "allow", "let the program reach this server outside the test, unless it is Kafka: "+
		"`HOST[:PORT]`, *.DOMAIN or the absolute path of a socket. Can be repeated")
	fl.Var(&s.Guard.Refuse, "refuse", "refuse this server without ending the test, because the program can do "+
		"without it: `HOST[:PORT]`. Can be repeated")
	fl.Var(&s.Isolation, "isolation", "how the program is kept from other servers: network, filter or none (default: the first that works)")
}

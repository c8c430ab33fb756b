package cli

import (
	"slices"

	"github.com/spf13/pflag"

	"github.com/hopcheck/hopcheck/sim/internal/live/exec"
	"github.com/hopcheck/hopcheck/sim/internal/live/servers/web"
	"github.com/hopcheck/hopcheck/sim/internal/terminal/exit"
)

// serviceFlags are the flags for web services.
type serviceFlags struct {
	web []string
}

func (f *serviceFlags) declare(fl *pflag.FlagSet) {
	fl.StringArrayVar(&f.web, "web", nil, "stub of a web `service` that the program calls: PAYMENTS_URL, localhost:9001 or api.example.com. "+
		"The stub answers 200. Append =FILE for other responses, or =URL for your own mock")
}

// apply gives the program its services.
func (f *serviceFlags) apply(t *exec.Program) error {
	var named []web.Service
	for _, text := range f.web {
		s, err := web.Parse(text)
		if err != nil {
			return exit.Wrong("--web %s: %w", text, err)
		}
		if slices.ContainsFunc(named, func(other web.Service) bool { return other.Name() == s.Name() }) {
			return exit.Wrong("--web names %s twice", s.Name())
		}
		named = append(named, s)
	}
	t.AddWeb(named)
	return nil
}

package cli

import (
	"fmt"

	"github.com/spf13/pflag"

	"github.com/hopcheck/hopcheck/sim/internal/drive/hop"
	"github.com/hopcheck/hopcheck/sim/internal/facts/health"
	"github.com/hopcheck/hopcheck/sim/internal/util/secret"
)

func healthFlag(fl *pflag.FlagSet, probe *string) {
	fl.StringVar(probe, "health", "", "liveness `probe` that restarts the program in production: ':8088/health' for HTTP, ':8088' for TCP, "+
		"or a shell command. Settings may follow, as in ':8088/health (period=30s, grace=1m)'. "+
		"For these and for startup probes, run: live help docs/guides/programs.md")
}

// checkHealth returns an error for a probe that cannot work. takesPort says that each replica gets its own $PORT.
func checkHealth(text string, replicas int, takesPort bool) error {
	secret.Learn(text)
	probe, err := health.Parse(text)
	for _, sent := range probe.Sequence() {
		if sent.Port != "" && replicas > 1 && !takesPort {
			err = fmt.Errorf("replicas share their ports, so only one can listen at %s. Use a command that finds the port by $%s",
				sent.Port, hop.ReplicaEnv)
		}
	}
	if err != nil {
		return fmt.Errorf("health: %w", err)
	}
	return nil
}

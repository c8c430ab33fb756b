package exec

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/cmd/live/internal/host/sandbox"
	"github.com/hopcheck/hopcheck/sim/support/lazy"
)

// WithGuesses adds [Config.Guesses] to an error of the start.
func (c *Config) WithGuesses(err error) error {
	if err == nil || c.Guesses == nil {
		return err
	}
	return fmt.Errorf("%w%s", err, guessLines(c.Guesses))
}

func guessLines(guesses []string) string {
	if guesses == nil {
		return ""
	}
	return "\n`live init` has guessed these lines. Check them, and remove the comment from those that are right:\n  " + strings.Join(guesses, "\n  ")
}

// takenPortAdvice is for a program that says that its port is in use.
func (w *watch) takenPortAdvice() string {
	switch {
	case !slices.ContainsFunc(w.output, portTaken.MatchString):
		return ""
	case len(w.config.Members) > 1:
		return fmt.Sprintf("The port of %s is in use. Unlike containers, the programs of a test share their ports, so another one may have it. "+
			"Give each its own port in its `command` or `env`, or let it listen at $PORT", w.toBlame())
	case w.site.Isolation != sandbox.OwnNetwork:
		return "Its port is in use on this machine, perhaps by another copy of it. Stop that, or give the program another port"
	}
	return "Its port is in use, by its relay or by a server of the test. Give the program another port, or move that server, as by --s3-port"
}

// unknownProperty is what librdkafka says of a setting.
var unknownProperty = lazy.MustCompile(`No such configuration property: \W*(brokers|schema\.registry\.url)\b`)

// withhold is for a program that gives each variable KAFKA_* to its client, which refuses some of those that the test sets. It reports
// whether the next run lacks one more.
func (t *Program) withhold() bool {
	t.first.readOutput()
	found := unknownProperty.FindStringSubmatch(strings.Join(t.first.output, "\n"))
	if found == nil {
		return false
	}
	name := "KAFKA_" + strings.ToUpper(strings.ReplaceAll(found[1], ".", "_"))
	if _, own := os.LookupEnv(name); own || slices.Contains(t.Start.withheld, name) {
		return false
	}
	t.Start.withheld = append(t.Start.withheld, name)
	t.Start.note("the program's client refuses the variable " + name + " of the test, so it no longer gets that")
	return true
}

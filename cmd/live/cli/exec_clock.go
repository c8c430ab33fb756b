package cli

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	osexec "os/exec"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/hopcheck/hopcheck/cmd/live/internal/exec"
	"github.com/hopcheck/hopcheck/cmd/live/internal/host/clock"
	"github.com/hopcheck/hopcheck/cmd/simrun/exit"
)

// The values of --clock.
const jumpingClock, realClock = "jumping", "real"

// addClockFlagAndReexec lets exec run its own command line on the clock that jumps. If that is not possible, or turns out not to be, this
// process does the test on the real clock. It must run after the file of options is read.
func (p *program) addClockFlagAndReexec(c *cobra.Command, s *exec.StartOptions) {
	wanted := c.Flags().String("clock", "", "jumping: the time jumps forward whenever all processes wait. Or: real "+
		"(default: jumping, where that works)")
	test, variables := c.RunE, os.Environ()
	c.RunE = func(c *cobra.Command, args []string) error {
		if *wanted != "" && *wanted != jumpingClock && *wanted != realClock {
			return exit.Wrong("--clock %s: want %s or %s", *wanted, jumpingClock, realClock)
		}
		if clock.Jumps() {
			err := test(c, args)
			if p.delegated = clock.Left(); p.delegated {
				return nil
			}
			return err
		}
		if s.WhyRealClock = whyRealClock(c.Flags()); s.WhyRealClock == "" {
			// The context is without --timeout, which the other process has too.
			status, err := clock.Run(c.Root().Context(), &osexec.Cmd{
				Path: "/proc/self/exe", Args: append([]string{os.Args[0]}, p.args...), Env: variables, Stdin: os.Stdin, Stdout: p.out, Stderr: p.err,
			})
			why, unavailable := errors.AsType[clock.Unavailable](err)
			if !unavailable {
				p.delegated = err == nil
				return cmp.Or(exit.Failed(err), exit.With(status, nil))
			}
			s.WhyRealClock = string(why)
		}
		if *wanted == jumpingClock {
			return exit.Failed(fmt.Errorf("--clock %s does not work here: %s", jumpingClock, s.WhyRealClock))
		}
		return test(c, args)
	}
}

// whyRealClock returns the reason if the flags already show that the clock cannot jump, or "".
func whyRealClock(fl *pflag.FlagSet) (why string) {
	value := func(name string) string { return fl.Lookup(name).Value.String() }
	switch {
	case value("clock") == realClock:
		return "--clock real"
	case value("fast-clock") == "true":
		return "--fast-clock"
	case value("brokers") != "":
		return "the cluster of --brokers is outside the test"
	case fl.Changed("allow"):
		return "the servers of --allow are outside the test"
	}
	fl.Visit(func(f *pflag.Flag) {
		for _, word := range flagWords(f) {
			path := word[strings.LastIndex(word, "=")+1:]
			if file, err := os.Stat(path); err == nil && (file.Mode()&os.ModeNamedPipe != 0 || strings.HasPrefix(path, "/dev/fd/")) {
				why = "--" + f.Name + " is a pipe, so the test could not begin again if it had to"
			}
		}
	})
	return why
}

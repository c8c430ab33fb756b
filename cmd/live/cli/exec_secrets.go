package cli

import (
	"errors"
	"os"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/hopcheck/hopcheck/cmd/simrun/exit"
	"github.com/hopcheck/hopcheck/sim/support/secret"
)

// withSecrets makes the credentials in the flags, the arguments and the variables of a command known to package secret,
// and hides them in its error. It must run after the file of options is read.
func withSecrets(c *cobra.Command) {
	run := c.RunE
	c.RunE = func(c *cobra.Command, args []string) error {
		c.Flags().Visit(func(f *pflag.Flag) { secret.Learn(flagWords(f)...) })
		secret.Learn(args...)
		secret.LearnVariables(os.Environ())
		err := run(c, args)
		if err == nil || secret.Known(err.Error()) == err.Error() {
			return err
		}
		ended := exit.Error{Status: exit.Misused}
		errors.As(err, &ended)
		return exit.With(ended.Status, errors.New(secret.Known(err.Error())))
	}
}

package main

import (
	"github.com/spf13/cobra"

	"github.com/hopcheck/hopcheck/sim/internal/terminal/exit"
)

// launcherCommands puts into the help what cmd/simrun does itself, before it builds this program.
func launcherCommands() []*cobra.Command {
	all := []*cobra.Command{
		{Use: "init", Short: "Add Hopcheck to the Go module in this folder, and write a first test"},
		{Use: "test [ARGUMENT]...", Short: "Run go test with the patches that a simulation needs"},
		{Use: "overlay", Short: "Print the -overlay path with which a debugger can run simulations"},
	}
	for _, c := range all {
		c.RunE = func(*cobra.Command, []string) error { return exit.Wrong("%s must be the first argument", c.Name()) }
	}
	return all
}

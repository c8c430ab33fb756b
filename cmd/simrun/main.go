// Simrun is the simulator's command with the worlds of this module.
//
//	go run ./cmd/simrun              what the five hops guarantee
//	go run ./cmd/simrun help         the other commands
//	go run ./cmd/simrun help docs    the pages of the manual
//	go run ./cmd/simrun version      the version of Hopcheck
//	go run ./cmd/simrun test ARGS    go test for tests that simulate, with flags such as -coverpkg
//	go run ./cmd/simrun init         sets up go.mod and writes a first test of the program in this folder
//	                                 with --separate, go.mod stays as it is
//	go run ./cmd/simrun overlay      prints the file for go's flag -overlay, for a debugger or an editor
//
// This command is small: it builds the simulator with a changed Go (package overlay) and starts it. So nothing big
// is built twice. It carries the source of this module, so that an installed simrun needs no clone.
package main

import (
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"slices"

	"github.com/hopcheck/hopcheck/docs"
	"github.com/hopcheck/hopcheck/sim/overlay"
	"github.com/hopcheck/hopcheck/sim/support/release"
)

const notRun = 3 // the simulator's exit status if it could not run

func main() {
	if status, answered := docs.Help("simrun", os.Args[1:], os.Stdout, os.Stderr); answered {
		os.Exit(status)
	}
	err := run(os.Args[1:])
	if ended, ok := err.(*exec.ExitError); ok { // go test has printed why; other errors are wrapped
		os.Exit(ended.ExitCode())
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "simrun:", err)
		os.Exit(notRun)
	}
}

func run(args []string) error {
	if len(args) == 1 && slices.Contains([]string{"version", "--version", "-v"}, args[0]) {
		_, err := fmt.Println("simrun version", release.Describe())
		return err
	}
	if err := needGo(); err != nil {
		return err
	}
	if len(args) > 0 && args[0] == "init" {
		return initialise(args[1:])
	}
	if len(args) == 0 || args[0] != "test" && args[0] != "overlay" {
		return launch()
	}
	if args[0] == "overlay" {
		g, err := overlay.Prepare()
		if err == nil {
			fmt.Println(g.Overlay)
		}
		return err
	}
	g, variables, err := prepareTests()
	if err != nil {
		return err
	}
	test := g.Command("test", args[1:]...)
	test.Env = append(test.Env, variables...)
	test.Env = append(test.Env, overlay.LauncherVariable+"="+os.Args[0])
	test.Stdin, test.Stdout, test.Stderr = os.Stdin, os.Stdout, os.Stderr
	signal.Notify(make(chan os.Signal, 1), os.Interrupt) // Ctrl-C reaches the tests too, which still report
	return test.Run()
}

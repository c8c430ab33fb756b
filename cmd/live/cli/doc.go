// Package cli is the command live as a function: [Main]. Call it from a program of your own to use all its
// commands with your own worlds:
//
//	func main() { cli.Main(greeting) }
//
// This package is for users of Hopcheck.
//
// A world is a [sim.World]: Kafka programs and the properties that must hold. The command run runs worlds on real
// servers and kills their programs. `live help` lists all commands, and docs/guides/live.md explains them.
//
// Read main.go and the cmd_*.go files (the commands), plan.go (what a run will do) and run_line.go (its result),
// then campaign.go and exec_line.go (the report of a campaign).
// The types there are the lines of --json. The files live_*_test.go are tests on real servers.
package cli

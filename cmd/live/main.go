package main

import (
	"os"

	"github.com/hopcheck/hopcheck/cmd/live/cli"
	"github.com/hopcheck/hopcheck/docs"
)

func main() {
	if status, answered := docs.Help("live", os.Args[1:], os.Stdout, os.Stderr); answered {
		os.Exit(status)
	}
	cli.Main()
}

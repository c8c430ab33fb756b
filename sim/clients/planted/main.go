// Planted is 60 programs with one mistake each, and their corrections. Its test counts how many mistakes Hopcheck finds.
//
// Each program bills orders, with a goroutine for each partition. There are 12 kinds of mistake, and each has 5 variants
// with other clients, sinks, batches and replicas. The clients have their defaults, except for acks=all, commits by the
// program, and a start at the beginning. The programs have no Hopcheck code.
//
// CheckHop plays all of them. `live exec` plays two wrong programs of each kind, six corrections, and the samples for
// Python, Node and Java in testdata. Both have their default campaign.
//
//	.ci/more planted
//	ONLY=/sim .ci/more planted                                # one mode
//	ONLY='shared-buffer.*wrong' .ci/more planted              # some programs, in both modes
//	ONLY='python/exec' LIVE=/path/to/live .ci/more planted    # with a command that is already built
//	go test -v -timeout 0 -artifacts -run Score/shared-buffer -planted.score   # keeps logs, schedules and pictures
//
// If Hopcheck misses a mistake or accuses a correction, change Hopcheck and not the program.
//
// # Reading order
//
// mistakes.go, relays.go: each mistake beside its correction. programs.go: the kinds and their variants. process.go: what
// all programs share. score_test.go: what must be found. modes_test.go: how a program is played.
package main

import (
	"context"
	"flag"
	"log"
	"os/signal"
	"syscall"
)

func main() {
	relay := flag.Bool("relay", false, "run the relay of the program that the argument names")
	flag.Parse()
	p, err := named(flag.Arg(0))
	if err != nil {
		log.Fatal(err)
	}
	run := p.runConsumer
	if *relay {
		run = p.runRelay
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	if err := run(ctx); err != nil {
		log.Fatal(err)
	}
}

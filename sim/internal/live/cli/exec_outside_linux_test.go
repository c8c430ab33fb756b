package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/sim/internal/terminal/exit"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/effort"
)

var (
	everyRunner = []launcher{{}, {nobody: true}, {docker: true}, {nobody: true, docker: true}}
	bothLevels  = []launcher{{nobody: true}, {docker: true}}
	ownNetwork  = []launcher{{nobody: true}}
)

// TestExecOutside has a program whose settings name real servers, on this machine and on another one.
func TestExecOutside(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	for name, c := range map[string]struct {
		runners []launcher
		test    func(*site)
	}{
		"without the test":     {ownNetwork, unguarded},
		"replaced":             {everyRunner, replaced},
		"of this machine":      {everyRunner, ofThisMachine},
		"named for a sink":     {bothLevels, namedForSink},
		"refused":              {everyRunner, refused},
		"allowed":              {bothLevels, allowed},
		"commands":             {bothLevels, commands},
		"names and ports":      {ownNetwork, namesAndPorts},
		"replicas at one port": {ownNetwork, onePort},
		"no isolation":         {ownNetwork, stopped},
	} {
		for _, r := range c.runners {
			t.Run(fmt.Sprint(name, " as ", r), func(t *testing.T) {
				effort.WholeOnly(t, "refused_as_root", "of_this_machine_as_nobody", "named_for_a_sink_as_root_in_a_container")
				t.Parallel()
				c.test(o.newSite(t, r))
			})
		}
	}
}

// unguarded shows that the program can reach all these servers, and that they count it.
func unguarded(s *site) {
	command := s.remote
	command.Kafka = ""
	if cmd, _, said := s.start(s.program("command", command)); cmd.Wait() != nil {
		s.Fatal(said)
	}
	cmd, _, _ := s.start(s.program("consumer", settings{Kafka: s.remote.Kafka}))
	for began := time.Now(); s.count(s.remote.Kafka) == 0 && time.Since(began) < time.Minute; {
		time.Sleep(10 * time.Millisecond)
	}
	_, _ = cmd.Process.Kill(), cmd.Wait()
	s.reached(s.remote.Kafka, s.remote.Postgres, s.remote.Redis, s.remote.Web, s.remote.Greeter)
}

func replaced(s *site) {
	with := s.remote
	with.Greeter, with.Redis = "", s.local.Redis
	r := s.exec(0, with, "--postgres=schema.sql", "--redis", "--web="+with.Web)
	s.reached()
	level := map[bool]string{false: "network", true: "filter"}[s.docker]
	s.saidOnce(r, "Kafka at "+with.Kafka+" is replaced", "PostgreSQL at "+with.Postgres+" is replaced")
	if len(r.Sinks) != 4 || r.Isolation != level || len(r.Outside) > 0 {
		s.Errorf("want a topic, a table, keys and requests, and nothing outside: %+v", r.execLine)
	}
}

// ofThisMachine has the user's own servers on 127.0.0.1. A forwarded port of production looks the same.
func ofThisMachine(s *site) {
	with, kafka := s.local, s.local.Kafka
	s.saidOnce(s.exec(exit.NotRun, settings{Kafka: kafka, Postgres: with.Postgres}), "add --postgres", "--allow "+with.Postgres)
	s.saidOnce(s.exec(exit.NotRun, settings{Kafka: kafka, Web: with.Web}, "PAY_URL="+with.Web), "--allow "+with.Web)
	s.reached()
	with.TLS = s.nobody
	r := s.exec(0, with, "--allow="+strings.Join([]string{with.Postgres, with.Redis, with.Web, with.Greeter}, ","))
	s.reached(with.Postgres, with.Redis, with.Web, with.Greeter)
	s.saidOnce(r, "reaches PostgreSQL at "+with.Postgres, "reaches Redis at "+with.Redis, "reaches HTTP at "+with.Web, "reaches "+with.Greeter)
	if len(r.Outside) != 4 {
		s.Errorf("outside: %q", r.Outside)
	}
}

// namedForSink has a variable that names a database of another machine. Neither the program nor a command may reach it.
func namedForSink(s *site) {
	kafka, database := s.remote.Kafka, s.remote.Postgres
	variable, command := "DB=postgres://shop@"+database+"/shop", s.program("command", settings{Postgres: database})
	s.saidOnce(s.exec(exit.NotRun, settings{Kafka: kafka, Postgres: database}, variable, "--sink=true"), "the program connects to", "--allow "+database)
	for _, flag := range []string{"--sink", "--reset"} {
		s.saidOnce(s.exec(exit.NotRun, settings{Kafka: kafka}, variable, flag+"="+command), "the command of "+flag+" connects to", "--allow "+database)
	}
	s.reached()
}

func refused(s *site) {
	there, kafka := s.remote, s.remote.Kafka
	s.saidOnce(s.exec(exit.NotRun, settings{Kafka: kafka, Postgres: there.Postgres}), "PostgreSQL at "+there.Postgres, "--postgres", "--allow "+there.Postgres)
	s.saidOnce(s.exec(exit.NotRun, settings{Kafka: kafka, Redis: there.Redis}, "REDIS_URL=redis://"+there.Redis), "Redis at "+there.Redis, "--redis")
	s.saidOnce(s.exec(exit.NotRun, settings{Kafka: kafka, Web: there.Web}, "--sink=true"), "HTTP at "+there.Web, "--web "+there.Web)
	// The test waits 6 s for the first byte of this client. So it runs once at each level of isolation, not for each user.
	if s.nobody == s.docker {
		s.saidOnce(s.exec(exit.NotRun, settings{Kafka: kafka, Greeter: there.Greeter}), "waits for a greeting", "--allow "+there.Greeter)
	}
	s.reached()
}

// allowed has each way to let a server of another machine pass. None works for Kafka.
func allowed(s *site) {
	with := s.remote
	r := s.exec(0, with, "--allow="+with.Kafka+","+with.Greeter, "--allow="+with.Redis, "--redis", "--web=PAY_URL=direct", "PAY_URL="+with.Web+"/v1",
		"--allow=postgres://shop:s3cret@"+with.Postgres+"/shop", "--ignore=keys *") // the Redis of the test stays empty
	s.reached(with.Postgres, with.Redis, with.Web, with.Greeter)
	s.saidOnce(r, with.Postgres, with.Redis, with.Web, with.Greeter)
	if strings.Contains(r.said, "s3cret") {
		s.Errorf("it has printed a password:\n%s", r.said)
	}
}

// commands has a --reset with the user's Redis in its own settings, and a --sink that asks the program.
func commands(s *site) {
	const own = "127.0.0.1:7001"
	reset := s.program("reset", settings{Redis: s.local.Redis, Greeter: s.remote.Greeter}) + " && env >variables"
	sink := s.program("sink", settings{Web: "http://" + own}) + " >>asked || true"
	s.exec(0, settings{Kafka: s.local.Kafka, Listen: own}, "--redis", "--web=PAY_URL", "--reset="+reset, "--sink="+sink,
		"--allow=.,"+s.remote.Greeter, "REDIS_URL=redis://"+s.remote.Redis, "KAFKA_BROKERS="+s.remote.Kafka, "PAY_URL="+s.remote.Web)
	s.reached(s.remote.Greeter)
	variables, _ := os.ReadFile(filepath.Join(s.work, "variables"))
	for _, want := range []string{"REDIS_URL=redis://", "KAFKA_BROKERS=", "PAY_URL=http://", "AWS_ENDPOINT_URL=http://", "SCHEMA_REGISTRY_URL=http://"} {
		if !strings.Contains("\n"+string(variables), "\n"+want+"127.0.0.1:") {
			s.Errorf("--reset gets no %s of the run:\n%s", want, variables)
		}
	}
	if asked, _ := os.ReadFile(filepath.Join(s.work, "asked")); !strings.Contains(string(asked), "from the program") {
		s.Errorf("--sink has got %q from the port of the program", asked)
	}
}

// namesAndPorts has a program with the addresses of a compose file. If its runs shared its port, some would exit.
func namesAndPorts(s *site) {
	if runtime.GOMAXPROCS(0) == 1 {
		s.Skip("with one core, runs start one after the other")
	}
	with := settings{Kafka: "kafka:29092", TLS: true, Postgres: "db:5432", Redis: "cache:6379", Web: "https://pay.test", Listen: ":8080"}
	r := s.exec(0, with, "--postgres=schema.sql", "--redis", "--web=pay.test", "--kills=4", "--workers=4", "--allow=.",
		"--without=delay,down,error,outage,pause") // the program ignores errors
	s.reached()
	alive, _ := os.ReadFile(filepath.Join(s.work, "listening"))
	turns := slices.Compact(strings.Fields(string(alive)))
	if runs := slices.Compact(slices.Sorted(slices.Values(turns))); r.Runs < 4 || len(turns) == len(runs) || strings.Contains(fmt.Sprint(r.Warnings), "beside other runs") {
		s.Errorf("%d runs, of which %d took %d turns: %q", r.Runs, len(runs), len(turns), r.Warnings)
	}
}

// onePort has no verdict: in production, each replica would have a machine of its own.
func onePort(s *site) {
	s.saidOnce(s.exec(exit.NotRun, settings{Kafka: "kafka:9092", Listen: ":8080"}, "--replicas=2"), "share their ports")
}

// stopped has no isolation, so the program gets as far as the other Kafka.
func stopped(s *site) {
	for _, kafka := range []string{s.local.Kafka, s.remote.Kafka} {
		s.saidOnce(s.exec(exit.NotRun, settings{Kafka: kafka}, "--isolation=none"), "connects to "+kafka, "was stopped")
	}
}

package exec

import (
	"encoding/json"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/cluster/target"
	"github.com/hopcheck/hopcheck/cmd/live/internal/servers"
	"github.com/hopcheck/hopcheck/sim"
)

// Config is what the user has said about a test. It does not change after [Program.Open].
type Config struct {
	Command []string
	Dir     string   // where it runs, as an absolute path, or ""
	Members []Member // of a pipeline, in the place of Command: see [Config.Add]
	Hop     sim.Hop
	Sink    string           // a command that prints what the program has written, "" for none
	Reset   string           // a command that runs before each run, "" for none
	Objects string           // a folder with first objects, "" for none
	Migrate string           // a command that creates the tables, "" for none
	State   []string         // folders in which the program keeps files from one start to the next
	Out     string           // for the folders of runs
	Brokers *target.Target   // nil: each run has a broker of its own
	Servers []servers.Server // beside Kafka and S3
	// Prepared returns what the runs of the databases among them begin with, for a worker.
	Prepared func() []json.RawMessage
	// Protected are absolute paths that are treated as State where that is possible. They are from a file of options that is not used.
	Protected []string
	// NewGroup leaves the group without committed offsets. NoFlood says that the user has chosen Hop.Records.
	NewGroup, NoFlood bool
	// Relay is a shell command for Hop.Relay. Port gets the requests; "": a free one for each life.
	Relay string
	Port  string
	// Alone says that runs share something, so only one can go on at a time.
	Alone bool
	// FastClock is the library that gives the program a faster clock in runs with faults, or "".
	FastClock string
	// LongWait is for how long a program that has committed all records must write nothing before something is missing.
	LongWait time.Duration
	// Guesses are the lines of the file of options that `live init` has marked so.
	Guesses []string
	// Given reports whether the user has set a flag. It may be nil.
	Given func(flag string) bool

	stubs []string // the names of the web services
}

func (c *Config) given(flag string) bool { return c.Given != nil && c.Given(flag) }

// unlessGiven returns the advice to add a flag, or "" if the user has set it.
func (c *Config) unlessGiven(flag, advice string) string {
	if c.given(flag) {
		return ""
	}
	return advice
}

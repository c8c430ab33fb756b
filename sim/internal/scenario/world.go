package scenario

import (
	"math/rand/v2"
	"regexp"
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/rows"
	"github.com/hopcheck/hopcheck/sim/serve"
	"github.com/hopcheck/hopcheck/sim/tap"
)

// World describes a test: the topics, the programs, the input, and the properties that must hold. A run does not change it.
//
// It is sim.World with one name for each setting. That type and its parts explain the fields.
type World struct {
	Name       string
	Says       string
	Topics     []Topic
	Groups     []string
	Processes  []Process
	Input      func(rng *rand.Rand) []Input
	Asks       func(rng *rand.Rand) []Ask
	Properties []props.Property
	Sometimes  []props.Sometimes
	Drained    func(v *model.View) bool
	Rest       engine.Patience
	Outside    func() any
	Services   []serve.Service
	First      *engine.First
	Date       time.Time
	// Hop is zero in a world that a user has written.
	Hop HopSettings

	Naming
	Faults
	Servers
	Summary
}

// Naming describes records and objects for the properties. Every field may be nil.
type Naming struct {
	Identify tap.Identify
	Describe tap.Describe
	Classify tap.Classify
	Rows     *rows.Reader
}

// Faults says what may go wrong, and for how long.
type Faults struct {
	Verbs            []string
	Changes          []string
	MaxFaults        int
	Safety, Liveness time.Duration
	Without          []string
}

// Servers are the brokers and the object store of a run.
type Servers struct {
	Brokers       int
	BrokerConfigs map[string]string
	Stored        map[string][]byte
	ListPage      int
	OnServers     func(w World) World
	Closing       func(h *model.History) []model.Event
}

// Summary is what a campaign adds up over its runs.
type Summary struct {
	Measured []props.Property
	Evidence []props.Evidence
	Walked   func(h *model.History) map[string]int
}

// Topic is a topic of a world.
type Topic struct {
	Name       string
	Partitions int32
	Configs    map[string]string
}

// NameOf returns the name of a test in a form that can name its world and its files.
func NameOf(t testing.TB) string { return FileSafe(t.Name()) }

// FileSafe returns a text that can be part of the name of a file.
func FileSafe(text string) string {
	return regexp.MustCompile(`[^A-Za-z0-9._-]+`).ReplaceAllString(text, "-")
}

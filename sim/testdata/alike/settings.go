package alike

import "github.com/hopcheck/hopcheck/sim"

// SettingsEnv is the variable from which the tests of this package read their [Settings], as JSON.
const SettingsEnv = "ALIKE_SETTINGS"

// Settings are what a user would write into a [sim.Hop].
type Settings struct {
	Program           string // a name in Programs
	Claims            []sim.Claim
	Records, Replicas int
	Without           []string
	Sinks             []sim.Sink
	Postgres          string // the schema, or "" for no database
	Redis             bool
}

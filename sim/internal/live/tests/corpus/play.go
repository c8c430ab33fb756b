package corpus

import (
	"path/filepath"

	"mvdan.cc/sh/v3/shell"

	"github.com/hopcheck/hopcheck/sim/internal/util/environ"
)

// Play is one program of a case at one depth, with the lines that apply to it.
type Play struct {
	*Case
	Depth    Depth
	Role     Role
	Command  string
	Schedule string // a path, which need not exist yet

	Flags, Env, Build        []string
	Says, NeverSays, Results []string
}

// Plays returns what a depth runs. A case for all modes has none.
func (c *Case) Plays(d Depth) (all []Play) {
	roles := map[Depth][]Role{Replay: {Wrong, Correct}, Search: {Wrong}, Hold: {Correct}}[d]
	for _, role := range roles {
		if c.Commands[role] != "" {
			all = append(all, c.play(d, role))
		}
	}
	return all
}

func (c *Case) play(d Depth, role Role) Play {
	values := func(key string) (all []string) {
		for _, l := range c.scoped {
			if l.key == key && l.appliesTo(d, role) {
				all = append(all, l.Value)
			}
		}
		return all
	}
	schedules := append([]string{c.usualSchedule}, values("schedule")...)
	return Play{
		Case: c, Depth: d, Role: role, Command: c.Commands[role], Schedule: filepath.Join(c.Dir, schedules[len(schedules)-1]),
		Flags: values("flags"), Env: values("env"), Build: values("build"),
		Says: values("says"), NeverSays: values("never says"), Results: values("result"),
	}
}

// Words splits a text as a shell does, and replaces its variables with those of env. It matches no file names.
func Words(text string, env []string) ([]string, error) {
	return shell.Fields(text, Lookup(env))
}

// Lookup returns a function that gives the last value of a variable in env.
func Lookup(env []string) func(name string) string {
	return func(name string) string {
		value, _ := environ.Lookup(env, name)
		return value
	}
}

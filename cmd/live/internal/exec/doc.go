// Package exec tests a program in any language, for `live exec`.
//
// # Reading order
//
// program.go: a test from beginning to end. start.go, isolation.go and migrate.go: what is prepared before the first run.
// reference.go: the runs without faults, which watch.go observes. errors.go and advice.go: what is said if they fail.
// run.go: one run, with open.go, input.go and servers.go. seen.go: what the program has done so far. sink.go and
// reset.go: the user's commands. audit.go: what is read at the end of a run, and rules.go: the user's rules on it.
// appeal.go: how an accusation is checked, by wait.go and order.go. locate.go: how its line is found.
// course.go and reasons.go: what a run waits for. settle.go: when it need not wait.
// pipeline.go: several programs. replication.go and connect.go: a relay that reads the log of PostgreSQL.
// rounds.go, shortcuts.go and rest.go: how runs are made shorter.
package exec

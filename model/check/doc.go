// Package check is a small model checker. It visits every state that a specification can reach, once, and checks
// the properties there. It finds the shortest way to a broken property, or reports that there is none.
//
// This package is for users of Hopcheck.
//
// A specification is a [Spec] over a type of state, a small struct that can be compared with ==. Its function Next
// lists what can happen in a state: for each possible action, it gets a copy of the state from [Out.Do] and edits
// the copy.
//
//	func next(c *check.Out[State], s *State) {
//		for p := range s.Procs {
//			if s.Procs[p].Asleep {
//				n := c.Do("wake", p)
//				n.Procs[p].Asleep = false
//			}
//			n := c.Fault("crash", p)
//			n.Procs[p] = Proc{Asleep: true}
//		}
//	}
//
// [Check] explores it and returns a [Result]: a verdict, counts, and the counterexample as a list of [Step].
//
// # What can be checked
//
// A Spec has two properties. Always must hold in every state. Quiescent must hold in every quiescent state: no
// action of [Out.Do] changes it, and only faults can still happen. Put "all input has arrived" there.
//
// Cycles are not checked: a protocol that repeats the same steps for ever is never quiescent, and breaks nothing.
// [Result].Quiescent counts the quiescent states. If it is 0, the function Quiescent was never called.
//
// # What a state may hold
//
// Integers, bools, and arrays and structs of them. No pointers, slices, maps, strings, interfaces or floats,
// because states are hashed and compared as bytes. States are packed, so a field that is larger than needed costs
// little memory.
//
// The number of states must be finite: stop an action that counts up (an epoch, a restart) at a limit.
//
// # Reading order
//
//   - spec.go: the specification and its steps
//   - options.go, result.go: the options and the result of a search
//   - check.go: Check, and how it builds the counterexample
//   - search.go: the search, level by level; worker.go: what one worker does in a level, where the time goes
//   - layout.go, table.go: states as bytes, and the table of known states
//   - format.go, store.go: how states are packed and stored
//   - graph.go: all states and steps of a small specification, for other programs
package check

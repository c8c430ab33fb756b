// Package hop makes a world of a [Hop], of which the user may have stated only the program. Discovery runs the program without
// faults, to find out what it reads and writes. Start at discover.go. Its four steps play their runs by discovery_runs.go:
//
//  1. step_input.go runs the program without records, and finds where it takes its input.
//  2. step_end.go runs it with records, and finds when it is done with them.
//  3. step_output.go plays the baseline runs, and finds the sinks.
//  4. step_shapes.go adds the input that only a campaign has, such as a flood.
//
// Where a change goes:
//
//	a field of Hop, or its default                  hop.go, and sim/hop.go
//	the check of its value                          check.go
//	how the program is started                      program.go, health.go for its liveness probe, fakes.go for its servers
//	which records it gets                           input.go, samples.go, generator.go, flood.go, with.go for unusual ones
//	how their IDs are found in its output           ids.go
//	what exists before it starts                    first_data.go, and missing_rows.go if that is too little
//	input by HTTP requests                          producer.go, requests.go, sequences.go
//	which topics and groups it has                  topics.go, reading.go, streams.go for several, groups.go for a new group at each start
//	when it is done with its input                  drained.go by its commits, rest.go without commits
//	several programs                                pipeline.go
//	programs that flush slowly                      timing.go, and timing_notes.go for what the user is told
//	programs that depend on times in their input    windows.go, future.go
//	a reason why it cannot be tested                testable.go, missing_sinks.go, and explain.go for what the error adds
//	rules                                           rules.go
//	a world for a saved history                     history.go
//
// The command `live run ./pkg` starts the Go test to describe the hop (see live_describe.go and live_description.go), to run its
// program (see live_process.go and live_network.go), and to check its rules (see live_serve.go). live_refuse.go has what cannot work on
// real servers.
package hop

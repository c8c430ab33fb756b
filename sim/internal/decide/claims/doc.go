// Package claims knows what a hop guarantees. It reads histories, and plays no runs.
//
// It has three types, in the order in which a test needs them:
//
//   - A [Behaviour], in behaviour.go, is what the program does in its baseline runs, which have no faults. Package hop finds it out.
//   - A [Judge], in judge.go, keeps the behaviour for all runs of one world.
//   - A [Tally], in tally.go, collects what these runs show, and gives an [Answer] for each guarantee.
//
// Where a change goes:
//
//	a new claim                               claim.go, its property in guarantees.go, its answer in answers.go,
//	                                          and kindsOf in questions.go
//	which sinks a claim covers                sinks.go
//	what a rule replaces                      protection.go
//	a reason why a claim was not judged       unjudged.go
//	the review of a run, which is kept        review.go
//	which questions leave a claim unknown     questions.go, and replicas.go for replicas without a group
//	the text of a question, or of advice      advice.go
//	a warning or a note beside the verdict    notes.go, and commits.go for wrong commits
//	the line of a topic                       topics.go
//	a topic without input, an empty store     missing_data.go
//	a record that a server always refuses     poison.go
//	what one program of a pipeline has done   pipeline.go, and flow.go for the table of all programs
//
// The properties themselves are in package props.
package claims

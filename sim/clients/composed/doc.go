// Package composed tests the judge against a count that does not depend on it.
//
// The test composes consumers from parts, and runs each under faults. Each part says which rows it should write.
// When a program encodes rows, the test notes them under the digest of the bytes. So after a run it knows what the
// sinks hold, without the judge's decoding. The judge must name the same lost and repeated records.
//
// Other programs have a job whose result has no row for each record: balances, deletes, an outbox with a slow relay, results
// that depend on order, or a log topic beside the results. Each job has a count in Go and a rule in SQL. Without the rule, the
// judge may ask a question, but it must not contradict the count. With the rule, its verdict must be that of the count.
//
// A flow has other input, or several programs: HTTP requests that may fail and be sent again, the events of entities, a join
// of two topics, or a pipeline. Its count follows the manual. The judge must find the same lost, repeated and partial IDs, break
// the same properties, and blame the same program.
//
//	go test -v # short
//	go test -v -timeout 0 -composed.programs 500 -composed.jobs 180 -composed.runs 40 -composed.wrong 8 -composed.correct 400
//
// With -composed.shard 1/2 and 2/2, two processes share the programs. A disagreement prints the flags that repeat it.
//
// campaign_test.go tests the campaign with the same parts: a program with one mistake must be caught with every seed,
// and the same program without it must hold.
//
// # Reading order
//
// agree_test.go: the test. program_test.go: what a program consists of. count_test.go: what lost and repeated mean.
// process_test.go: how a program runs. faults_test.go: its schedules. To add a part, add a row to a table in
// stores_test.go, encodings_test.go or ../internal/client.
//
// verdicts_test.go: the tests of jobs. jobs_test.go: what a job consists of. guards_test.go and databases_test.go: its other
// parts. To add a job, add a file such as job_balances_test.go. Both tests play their runs by trial_test.go, and read them
// by outcome_test.go.
//
// flows_agree_test.go: the test of flows. flows_test.go: their kinds and parts. flows_count_test.go: their count.
package composed

// Package sim tests what a Kafka program guarantees when it is killed. It runs the program unchanged, in virtual
// time, against Kafka brokers and an object store in memory.
//
// This package is for users of Hopcheck.
//
// # Test a consumer
//
// [CheckHop] tests a program that reads a topic and does something with each record:
//
//	func TestBill(t *testing.T) { sim.CheckHop(t, sim.Hop{Run: Bill, Strict: true}) }
//
// Bill is the program, a func(context.Context) error. It can use franz-go, IBM/sarama or segmentio/kafka-go, with
// any broker address: every Kafka connection leads to the brokers in memory.
//
// The test aims each kind of fault at each kind of write and commit, which fills a table. Then it runs random
// schedules. A schedule is a list of faults, such as a crash after the second commit. If a record is lost, the test
// fails with the smallest schedule that shows it, and saves that schedule in testdata/schedules. Commit the file: later
// tests run it first.
//
// [Hop] has fields for other records, producers, databases, web services further guarantees, and rules of your own.
//
// # Test anything else
//
// [Check] tests a [World], which you describe yourself: topics, processes, input, and the properties that must
// hold. Use it for several programs together, and for properties of your own. Package props has
// the usual ones. [Explore] runs every schedule of one or two faults instead of random ones.
//
// At each start, a process gets an [Env]: its name, an object store and more. In a Hop, [EnvOf] returns it.
//
// # Without a test
//
// [Run] runs one schedule, [Replay] also compares the run with a saved one, and [Campaign] runs many. They need a
// *testing.T, which [WithFrame] gives to programs that are not tests. Package cmd/simrun/cli is a complete
// command for your worlds.
//
// # A changed Go
//
// A test that imports this package builds itself again when it starts, with a few lines of Go's standard library
// changed. So the machine that runs the test needs the go command and the source code, in CI too. See package
// overlay.
//
// # From CheckHop to the report
//
// hop.go and world.go have what users write. A test then goes through these files:
//
//  1. hop_find.go runs the program without faults, and finds out what it reads and writes. hop_claims.go turns its
//     claims into properties. The result is a World, and hop_world.go has what the hop adds to it.
//  2. check.go reads options and flags, and starts a Campaign.
//  3. campaign.go plays the saved schedules (campaign_saved.go), the table (campaign_table.go) and random schedules
//     (campaign_draw.go). It plays them by a [Runner], so live mode uses the same code.
//  4. run.go plays one schedule. Package sim/internal/run makes the history, and judge.go checks it. For a hop,
//     hop_referee.go first learns what the same input gives without faults, hop_rules.go adds the results of rules, and
//     hop_confirm.go does the checks by which package sim/support/confirm confirms a failure.
//  5. campaign_count.go adds each run to the [Report], and to the [Tally] of a hop. shrink.go makes a failure small.
//  6. conclusion.go collects the facts, and package sim/internal/verdict decides: held, broken or not tested.
//  7. check.go prints the [Conclusion], with hop_verdict.go or failure.go. check_interrupt.go does so after Ctrl-C too.
package sim

// Package sim tests what a Kafka program guarantees when it is killed. It runs the program unchanged, in virtual
// time, against Kafka brokers and an object store in memory.
//
// This package is for users of Hopcheck.
//
// # Test a consumer
//
// [CheckHop] tests a program that reads a topic and does something with each record:
//
//	func TestBill(t *testing.T) { sim.CheckHop(t, sim.Hop{Run: Bill}) }
//
// Bill is the program, a func(context.Context) error. It can use franz-go, IBM/sarama or segmentio/kafka-go, with
// any broker address: every Kafka connection leads to the brokers in memory.
//
// The test runs Bill under 100 random schedules. A schedule is a list of faults, such as a crash after the second
// commit. If a record is lost, the test fails with the smallest schedule that shows it, and saves that schedule
// in testdata/schedules. Commit the file: later tests run it first.
//
// [Hop] has fields for other records, web services and further guarantees.
//
// # Test anything else
//
// [Check] tests a [World], which you describe yourself: topics, processes, input, and the properties that must
// hold. Use it for producers, for programs with a database, and for several programs together. Package props has
// the properties. [Explore] runs every schedule of one or two faults instead of random ones.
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
// # Reading order
//
// world.go and hop.go: what users write. run.go: play is one run from beginning to end. gate.go: which request
// passes when. strike.go: faults. supervisor.go: start and end of processes. correct.go: where the brokers in
// memory are made to answer as Apache Kafka does. audit.go: what is read at the end. campaign.go, replay.go and
// check.go: many runs. failure.go: what is printed. For a hop: hop_find.go finds out what the program does,
// hop_reference.go runs it without faults, and hop_claims.go and hop_verdict.go say what is judged and what held.
package sim

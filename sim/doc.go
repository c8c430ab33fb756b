// Package sim tests what a Kafka program guarantees under crashes and faults. It runs the program unchanged, in virtual
// time, against Kafka brokers (kfake) and an object store in memory.
//
// This package is for users of Hopcheck. Most tests need only these names:
//
//   - [CheckHop] tests a program, and fails with the smallest schedule of faults that breaks a claim.
//   - [Hop] describes the program. Only its field Run is needed.
//   - [Claim] is what it must guarantee, such as [AtLeastOnce] or [ExactlyOnce].
//   - [Samples] make its input from real records: Topic, File, Value, ID, Key, Headers, Lookup, Entity.
//   - [Input] is one record, if a function or a generator of rapid makes them instead.
//   - [Sink] says what is right in a place where it writes: Name, Role, Rows, Latest, Varying, Key, Link, Expires.
//
// Names whose comment says "For Hopcheck's commands" are not needed in tests.
//
// # Test a consumer
//
//	func TestBill(t *testing.T) { sim.CheckHop(t, sim.Hop{Run: Bill, Strict: true}) }
//
// Bill is the program, a func(context.Context) error. It can use franz-go, IBM/sarama or segmentio/kafka-go, with
// any broker address: every Kafka connection leads to the brokers in memory. The examples of [CheckHop] add a
// database, S3 and a generator.
//
// The test aims each kind of fault at each kind of write and commit, which fills a table. Then rapid draws random
// schedules. A schedule is a list of faults, such as a crash after the second commit. The flags -rapid.seed,
// -rapid.checks and -short work. To draw the schedules in your own rapid.Check, use [SimulateHop].
//
// # Repeat a failure
//
// A failure prints two commands: one finds it again by its seed, and one replays its schedule, which is saved in
// testdata/schedules. Commit that file: later tests run it first. [Replay] does the same in code.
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
// changed. So the machine that runs the test needs the go command and the source code, in CI too. `simrun test` builds
// it in that way at once, and so compiles each package only once.
//
// # From CheckHop to the report
//
// hop.go and world.go have what users write. A test then goes through these files:
//
//  1. hop_find.go runs the program without faults, and finds out what it reads and writes. hop_claims.go turns its
//     claims into properties. The result is a World, and hop_world.go has what the hop adds to it. hop_timing.go
//     measures when the program flushes, with package sim/support/probe.
//  2. check.go reads options, check_flags.go the flags, and they start a Campaign.
//  3. campaign.go calls the steps of a campaign: see below. They play schedules by a [Runner], so live mode uses the same code.
//  4. run.go plays one schedule. Package sim/internal/run makes the history, and judge.go checks it. For a hop, package
//     sim/support/policy chooses the baseline runs and confirms a failure, as it does in live mode. hop_referee.go gives it
//     the profile of the program, hop_backend.go simulates the runs that it asks for, and hop_rules.go checks the rules.
//  5. conclusion.go collects the facts, and package sim/internal/verdict decides: held, broken or not tested.
//  6. check.go prints the [Conclusion], with hop_verdict.go or failure.go. check_interrupt.go does so after Ctrl-C too.
//
// # The steps of a campaign
//
// Read runSteps and finish in campaign.go first. Each step returns its result and its error:
//
//  1. campaign_saved.go plays the saved schedules, and search.go similar ones.
//  2. campaign_baseline.go runs the world without faults, to see its requests. From these, campaign_plan.go and
//     campaign_records.go plan the table, with package sim/internal/faultplan.
//  3. campaign_table.go fills the table. campaign_first.go begins with the cells that failed last time, and
//     campaign_problems.go groups the failures of a campaign that keeps going.
//  4. campaign_random.go plays random schedules. In a long campaign, campaign_batches.go shares them among processes.
//  5. campaign_choose.go looks for a more common fault with the same failure, such as one from package sim/internal/everyday.
//  6. shrink.go and shrink_values.go make it small, with package sim/internal/shrink.
//  7. campaign_failure.go reports the failure. bound.go finds how long its fault must last, with package sim/internal/bound.
//  8. campaign_explain.go tells its story, and campaign_others.go names further problems.
//  9. campaign_omissions.go lists all that was not tested. The conclusion follows.
//
// The steps share four types, which explore.go and simulation.go use too. campaign_player.go plays a schedule, and
// campaign_allowed.go says which faults it may have. campaign_finding.go carries a broken property from step to step.
// campaign_report.go adds each run to the [Report], and to the [Tally] of a hop. Its parts are campaign_seen.go for the bounds,
// campaign_progress.go for callbacks and the time limit, and campaign_interrupt.go for a campaign that ends early.
package sim

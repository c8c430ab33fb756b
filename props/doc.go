// Package props has properties of Kafka programs: what must hold in every run, whatever fails. For example, [Lost]
// requires that a consumer loses no record.
//
// This package is for users of Hopcheck.
//
// # Use a property
//
// For a consumer, begin with [Lost], [Duplicate] and [Stuck]. A [Delivery] names its topic and group. Put the
// properties into a World of package sim:
//
//	billing := props.Delivery{Topic: "orders", Group: "billing"}
//	world.Properties = []props.Property{props.Lost(billing), props.Duplicate(billing), props.Stuck(billing)}
//
// The comment of each function says what the property requires, and what it cannot conclude. A property can hold
// only because nothing happened: see [Sometimes].
//
// # Terms
//
// World, Process and Env are types of package sim.
//
//   - ID: World.Identify returns the ID of a record. What a program makes from a record has the same ID. Without
//     Identify, the ID is a digest of the value.
//   - Origin: the position of the record that a record was made from. World.Identify returns it too, for example
//     for a dead letter.
//   - Object: an object in a store such as S3. World.Describe returns the records in it.
//   - Process: one replica of a program under test.
//   - Application: it sends requests to a process, for example to store an event. World.Asks returns the requests,
//     and the process answers them with Env.Inbox.
//
// The history shows what a Kafka client sent, and what was acknowledged, only if the client has the options
// Env.Kafka.
//
// # Judge a history
//
// [Judge] checks properties against a [model.History] and uses nothing else. So a run in a simulation, a run on
// real servers and a saved file are judged in the same way. Each [Broken] has a sentence that says what was seen,
// and the events that show it.
//
// # Write a property
//
// Fill in a [Property]. Its Check collects what it finds in [Findings]. Package model has functions that read a
// history. Test the property with one small history that holds and one that breaks it.
//
// # From a history to a verdict
//
// props.go has the types. The properties of a [Delivery] are in delivery.go, order.go and same_state.go, and share these steps:
//
//  1. ledger*.go read a history into input records and rows. sink_names.go, mentions.go and links.go say to which sink and which
//     record a row belongs.
//  2. learn.go finds what runs without faults agree on: the [Reference]. guesses.go lists what it assumes.
//  3. account.go counts the rows of each record, and differences.go compares values. entities.go does so for events that share an
//     ID, and http_*.go for requests.
//  4. loss.go decides whether a missing row is lost. dead_letters.go, elsewhere.go and expired.go have what may excuse it.
//  5. question.go asks where only a guess would do that, and pipeline_hops.go names the program at fault.
//
// testdata/recorded has runs that test all steps without a program. The properties in stored.go, exactly_once.go, commits.go,
// producers.go, transactions.go and visible.go need none of them.
package props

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
// The properties of a [Delivery] share five stages. Each is a package in internal, and imports only those before it. A sink is a
// place where the program writes, and a row is one thing that it writes there. The example is a transfer that has written only its debit.
//
//  1. observe reads the history into facts: "orders/0@7 is input; a committed INSERT has written a row with its ID".
//  2. baseline says what should be there, from each [Sink] of the user and from runs without faults: "that row is in table entries,
//     which holds results; there the record must have a debit and a credit, and may have no more".
//  3. diff compares the rows with these bounds: "the credit is missing". It also compares values and order.
//  4. excuse decides by one ordered table whether that is broken, excused or a [Question]: "the offset is committed, and there is no
//     dead letter: lost". Beside it, copies reads why a record was written twice.
//  5. explain has the words, the advice and the program at fault: "orders/0@7 has 1 of 2 rows in table entries".
//
// This package only converts between their types and those for users. [Guesses] lists what they assume. testdata/recorded has runs
// that test all stages without a program. The other properties, such as [NoLoss], compare offsets and need no stage.
package props

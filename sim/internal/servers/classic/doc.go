// Package classic coordinates classic consumer groups as Apache Kafka does: it decides on members, the leader, the
// generation, and which member may commit. Its caller stores the offsets.
//
// kfake, the simulated broker, has such groups too. But it can name several leaders, miscounts members that wait,
// and keeps members that are gone (docs/decisions/broker.md).
//
// Read coordinator.go for the requests, then group.go for the states of a group. The protocol is
// described in Kafka's documentation and in KIP-62, KIP-134, KIP-345, KIP-394 and KIP-814.
package classic

// Package program runs a program in any language as a process of a world: see [Command].
//
// The program has its own clients, but its connections must pass the tap. So the process that starts the program
// also listens for it: as Kafka brokers, as an S3 server for the run's object store, and as the database in its
// environment. The program gets these addresses.
// With isolation, connections to all other addresses arrive here too: see access.go.
//
// Kafka requests and responses are changed on the way. They get the addresses of this process instead of the
// brokers', and names of topics, groups and transactional IDs get the run's prefix. So an unchanged program can
// use a cluster that others use, too.
//
// A test fails for each field of the protocol that is not yet classified as a name or as something else. So an update of kmsg cannot
// let a name through without its prefix.
package program

// Package servers has the servers beside Kafka and S3 that each run in real time gets anew.
//
// # Reading order
//
// servers.go: what a run needs of a server. Each other file has one kind.
package servers

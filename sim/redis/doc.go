// Package redis gives a program under test a Redis server:
//
//	sim.Hop{Run: Bill, Services: []sim.Service{redis.New()}}
//
// This package is for users of Hopcheck.
//
// The server is miniredis, in the process of the test. Each command is a call at which faults can strike, and keys
// are sinks.
//
// It has two halves, which live mode runs in different processes. [Proxy] turns the commands of one connection into
// calls: proxy.go, command.go, keys.go. [Server] carries them out one at a time and notes what they change: server.go,
// session.go, blocking.go, journal.go, versions.go, show.go. wire.go has what they send to each other.
package redis

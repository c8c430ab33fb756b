// Package proxy stands between a program and a real MongoDB. Each command is a call, such as "mongo-insert", which can
// meet faults. For the protocol, see https://www.mongodb.com/docs/manual/reference/mongodb-wire-protocol/.
//
// # Reading order
//
// conn.go makes the calls, and commands.go and transactions.go name them.
// hello.go shows the program a replica set that accepts any user.
// databases.go gives it those of its run. refuse.go has the errors for faults. writes.go notes which call has written
// what. wire.go and document.go read messages.
package proxy

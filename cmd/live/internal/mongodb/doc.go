// Package mongodb gives each run of `live exec --mongodb` its own databases on one private MongoDB. Import it to add that
// flag.
//
// # Reading order
//
// kind.go: the campaign and its runs. server.go starts the server. state.go saves and restores a database, and files.go
// reads its first state. changes.go follows the committed documents, and update.go applies an update to one.
// variables.go leads the program there. Package proxy makes the calls.
package mongodb

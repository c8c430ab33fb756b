// Package gotest runs the program of a Go test on real servers, for `live run PACKAGE`.
//
// # Reading order
//
// gotest.go: the test is built, describes its program, and is started for each run. services.go: its databases.
package gotest

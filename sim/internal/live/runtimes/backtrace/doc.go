// Package backtrace finds the line of an unchanged program that waits for a request. A failure is played once more, the
// request is held back, and Python, Node, Go or the JVM is asked for the stacks of its threads.
//
// Read request.go (which request is held), probe.go (when the program is asked) and source.go (what its stacks show).
// scripts.go, golang.go and java.go ask the runtimes, and clients.go knows the functions in which client libraries wait.
// java_classes.go tells the user's classes from those of libraries.
//
// Go gets SIGABRT, and prints its stacks to standard error. Only lines of the main module count. The JVM gets SIGQUIT, and prints to
// standard output. Only classes whose package begins like that of the main class count, or with a framework's launcher those in class
// folders and in Quarkus' app. Both need Linux. In Node, the call must return a promise, or be a query that is awaited.
package backtrace

// Package promise has only tests. They check what a release promises: a program that follows the user docs of 0.8.0 keeps
// working, and saved shards keep opening. They use Hopcheck as a user does, from another module and through its commands.
//
// testdata/README.md describes the frozen files.
package promise

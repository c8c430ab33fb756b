// Package server starts a PostgreSQL for tests. The server has no TCP port, no other user of the machine can
// connect to it, and it disappears with its files when the process ends, in whatever way. It needs Linux or macOS.
//
// Its parent is a shell that reads a pipe from the test, and cleans up when the pipe closes. Linux's parent-death signal would not
// remove the folder, and macOS does not have it.
//
// Read server.go first. find.go looks for an installed PostgreSQL, and download.go gets one otherwise.
// cluster.go caches the result of initdb. A new version to download needs four checksums, which `.ci/more databases` checks.
package server

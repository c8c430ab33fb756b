// Package script changes the shell scripts of a user, so that no failure inside them goes unnoticed. The sh of Debian has no pipefail,
// and that option would also fail `yes | head` and `grep x file | sort`.
//
// The program's own command and --relay stay as typed, because they must run as in production. Within a pipe, a script cannot
// use the descriptors 8 and 9.
//
// pipes.go is for the commands of a test, such as --sink and rules. strict.go is for a build. Both use parse.go and edits.go.
package script

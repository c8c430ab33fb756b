// Package survey proposes a hopcheck.yaml from the files of a repository. It runs nothing, writes nothing, and does not
// read the variables of this process.
//
// Read repository.go first, and then programs.go, which finds the programs with compose.go and settings.go. proposal.go
// makes the file from command.go, databases.go and hosts.go. secrets.go decides which values it may have.
package survey

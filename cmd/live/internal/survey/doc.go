// Package survey proposes a hopcheck.yaml from the files of a repository. It runs nothing, writes nothing, and does not
// read the variables of this process.
//
// Read repository.go first, and then programs.go, which finds the programs with compose.go, variables.go and settings.go.
// proposal.go makes the file from command.go, databases.go and hosts.go. secrets.go and address.go decide which values it
// may have. limits.go refuses files that grow while they are read.
package survey

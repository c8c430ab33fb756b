// Package projectscan proposes a hopcheck.yaml from the files of a repository. It runs nothing, writes nothing, and does not
// read the variables of this process. The comment of a line names the file that it is from, or marks it as a guess.
//
// Package repo reads the files, and package toolchains finds the programs in them. services.go gives each program its container,
// from compose.go and container.go. programs.go finds those that use Kafka, with code.go, variables.go and settings.go, and choice.go
// keeps those that it is sure of. placeholders.go and configfiles.go find what their settings lack, and otherservices.go the
// services that they call, with flagdefaults.go. Package deployment and deployed.go find their containers in Kubernetes. From those,
// manifests.go takes variables and replicas, and health.go with healthlocal.go the health checks.
// proposal.go makes the file from input.go, command.go, databases.go and hosts.go. secrets.go and address.go decide which values it
// may have, and realhosts.go with hostnames.go replaces real servers in them. limits.go refuses files that grow while they are read.
package projectscan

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
//
// # What the proposal has
//
//   - Tools, examples and jobs are only comments. Of more than five programs that no compose file starts, only one is enabled.
//   - File watchers such as nodemon are removed from a command, because they hide crashes. Fixed ports become ${PORT:-0}, because all
//     programs run on one machine.
//   - A health check from a compose file or a Dockerfile is a guess, because plain Docker does not restart an unhealthy container.
//   - A value of a manifest replaces that of other files, except for addresses and secrets. Manifests whose paths name production win.
//   - From manifests, .env and env_file, it has only switches, numbers below 100, addresses without their secret parts, and values
//     whose names say that they are ports, times, sizes, hosts, modes or names.
//   - A host is real unless it is this machine, a program of the repository, or a service of its compose files.
//
// A file that is invalid or larger than 1 MiB is skipped, and named. A YAML file may have 50,000 values and 16 MiB with its aliases
// expanded. One line may refer to variables 200 times, and grow by 1 MiB that way. A compose file may need 128 MiB of memory.
package projectscan

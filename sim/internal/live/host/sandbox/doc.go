// Package sandbox starts a process so that each connection of it and its children is decided before the first byte. It
// needs Linux, but no root. It knows no protocol: package netpolicy makes the decisions.
//
// There are two parts:
//   - A seccomp filter stops each call of connect, and an [Admit] answers it. The answer can connect the socket to this
//     process, whatever the address was. The filter also stops each call that may change a file: see [Change].
//   - A [Network] is a set of namespaces. It has no way out, its ports are its own, and every name resolves. It can have
//     private [Layers] over folders. A Go program cannot enter a user namespace, so a second process, the [Keeper], stays
//     inside. It opens sockets and starts programs for the processes outside.
//
// The filter also works without a network of its own. So does a keeper: [KeepPrograms] starts one that only ends the
// descendants of its programs. [Best] says what this machine allows.
//
// This guards against mistakes. A hostile program can get around it: for example, one of its threads can change the
// address after it was read.
//
// The filter does not check 32-bit programs, or Unix sockets for packets. A server at a Unix socket sees the process ID of Hopcheck,
// and not that of the program. In a [Network], DNS lookups of SRV and TXT records still reach the machine's resolver.
//
// # Reading order
//
// level.go, process.go, network.go and layers.go have the API. filter_linux.go installs the filter, connects_linux.go answers its
// notifications, and socket_linux.go or detour_linux.go connects the socket of another process. datagrams_linux.go drops datagrams.
// changes_linux.go reads which files a call would change. keeper_linux.go starts the keeper, inside_linux.go is its program, orphans_linux.go ends what it has
// started, mount_linux.go gives a program its own folders, layers_linux.go hides what all of them write, and names.go resolves names.
package sandbox

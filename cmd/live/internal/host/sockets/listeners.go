package sockets

import (
	"fmt"
	"slices"
)

// Listeners are the sockets that listen at one port or path, by their inodes.
type Listeners []string

// AtPort returns the listeners at a TCP port, in the network of a process.
func AtPort(pid int, port uint16) (all Listeners) {
	for s := range sockets(netOf(pid), fmt.Sprintf(":%04X ", port)) {
		if s.state == listening && s.local.Port() == port {
			all = append(all, s.inode)
		}
	}
	return all
}

// HeldBy reports whether one of some processes, or a descendant, has one of the listeners.
func (l Listeners) HeldBy(pids []int) bool {
	return len(l) > 0 && slices.ContainsFunc(pids, func(pid int) bool {
		return slices.ContainsFunc(inodes(Family(pid)), func(inode string) bool { return slices.Contains(l, inode) })
	})
}

// Package sockets lists the TCP sockets of the processes that another one has started. It reads /proc, and finds
// nothing on a system without that. [Accept] serves a listener.
package sockets

// Package lockstep makes a real PostgreSQL a part of a simulation.
//
// Only the goroutine that drives the run talks to the server, by blocking system calls, while all others wait. So
// virtual time stands still meanwhile. Only one backend works at a time: one that waits for a lock is stopped by a
// signal, and continued when the lock is its own. So a run repeats exactly.
//
// Deadlocks and timeouts are detected in virtual time, and the server's functions for time and UUIDs are replaced. Between runs, the
// tables that were written are truncated and filled again. A new copy of the database would be slower, and after DELETE, new rows
// would come in another order.
package lockstep

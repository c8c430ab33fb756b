// Package pool gives each simulation of a command its own process, because a schedule repeats exactly only if its process runs nothing else
// at the same time. The command itself never simulates.
//
// Such a process runs one campaign, or replays some schedules. A campaign that lasts starts further workers, in the same way as in a Go test:
// see workers.go in package campaign.
//
// pool.go starts a process and reads its messages. search.go asks it for a campaign. worker.go and frame.go run in it.
package pool

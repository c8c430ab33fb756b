// Package campaign runs a [sim.Campaign] in real time, with processes of the operating system.
//
// # Reading order
//
// campaign.go: the campaign and its outcome. runner.go: which results count. pool.go: several runs at once, and
// workers.go: how many. run.go: one run. hand.go: which faults
// have tested something. Then what is tested: program*.go for `live exec`, gotest.go for `live run PACKAGE`.
package campaign

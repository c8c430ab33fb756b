// Package growth chooses schedules that extend earlier runs by a fault. So they meet the requests that only an error or a restart causes,
// and find mistakes that need more faults than the table has. It reads only what runs have shown, so all modes share it.
//
// A parent is a run that has held. Its child keeps its seed and the faults before some request, so it repeats the parent up to there. An
// aimed child strikes soon after a mark that few runs have reached. A blind one strikes anywhere after the last fault of any parent.
//
// # Reading order
//
// search.go: the turns, and blind children. aim.go: aimed ones, with targets.go and repeat.go. chains.go: sequences of failures of one
// request. seeds.go: deploys with other seeds.
// parent.go: what is kept of a run, with marks.go. moves.go: the faults that a child can get; a new one is a row there.
package growth

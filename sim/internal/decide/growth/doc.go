// Package growth chooses schedules that extend earlier runs by a fault. So they meet the requests that only an error or a restart causes,
// and find mistakes that need more faults than the table has. It reads only what runs have shown, so all modes share it.
//
// A parent is a run that has held. Its child keeps its seed and the faults before some request, so it repeats the parent up to there. An
// aimed child strikes soon after a mark that few runs have reached. A blind one strikes anywhere after the last fault of any parent.
//
// Of five runs, two are aimed. One is a chain, which gives the tries of one request each sequence of up to three faults. One is fresh: it
// has other records, and up to four faults. One repeats a kill, a stop or a rebalance with another seed, and is blind when none is left.
// A child has at most six different faults. A run with a flood, or with a fault of more than ten minutes, is no parent. Each shard grows
// its runs from its own part of the table.
//
// # Reading order
//
// search.go: the turns, and blind children. aim.go: aimed ones, with targets.go and repeat.go. chains.go: sequences of failures of one
// request. seeds.go: single faults with other seeds.
// parent.go: what is kept of a run, with marks.go. moves.go: the faults that a child can get; a new one is a row there.
package growth

package overlay

func init() { changes = append(changes, stallChanges...) }

// stallChanges let virtual time go on beside a loop over a closed channel, and let a watchdog see other stalls.
var stallChanges = []change{
	{
		file: "runtime/chan.go",
		why: "A closed client or an ended context makes a loop spin, and each turn receives from a closed " +
			"channel. A goroutine counts these receives: without a result,",
		find:    "\n	chanrecv(c, elem, true)\n",
		instead: "\n	countClosed(chanrecv(c, elem, true))\n",
	},
	{
		file:    "runtime/chan.go",
		why:     "... with one,",
		find:    "_, received = chanrecv(c, elem, true)",
		instead: "_, received = countClosed(chanrecv(c, elem, true))",
	},
	{
		file:    "runtime/chan.go",
		why:     "... in a select with one case,",
		find:    "return chanrecv(c, elem, false)",
		instead: "return countClosed(chanrecv(c, elem, false))",
	},
	{
		file:  "runtime/select.go",
		why:   "... and in any other.",
		find:  "	// read at end of closed channel\n	selunlock(scases, lockorder)",
		after: "; countClosed(true, false)",
	},
	{
		file:  "runtime/synctest.go",
		why:   "A bubble counts how often its goroutines were interrupted",
		find:  "	running int // non-blocked goroutines\n",
		after: "	interrupts int\n",
	},
	{
		file:  "runtime/synctest.go",
		why:   "... since its time last moved.",
		find:  "		bubble.now = next\n",
		after: "		bubble.interrupts = 0\n",
	},
	{
		file:    "runtime/traceback.go",
		why:     "A dump can leave out the goroutines of earlier bubbles.",
		find:    "tracebacksomeothers(me, func(*g) bool { return true })",
		instead: "tracebacksomeothers(me, dumped)",
	},
	{
		file:   "runtime/traceback.go",
		why:    "It says which goroutines belong to a process.",
		find:   "		print(\", synctest bubble \", bubble.id)\n",
		before: "		if dumping && gp.owner != 0 {\n			print(\", of a process\")\n		}\n",
	},
}

package model

// Background is the Source of a request that a thread of a client has sent while no line of the program waited for it.
const Background = "a background thread"

// CalledFrom stands in a Source between a line of code and the line that has called it: "app.py:14 < app.py:24".
const CalledFrom = " < "

// Locate sets the Source of an event. It is the only change that an event may get after the audit: lines of code are looked up
// only after a run has failed, and they do not change [History.Digest].
func (h *History) Locate(seq int64, source string) { h.events[seq-1].Source = source }

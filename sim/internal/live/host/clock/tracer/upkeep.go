//go:build linux && (amd64 || arm64)

package tracer

import (
	"strings"
	"time"
)

// Some threads of a JVM wake several times a second, only to look after the JVM or a consumer's session. They run no code of the
// program, and count no sleeps. They would need most jumps of an idle Spring service, so their waits are longer.

// upkeepEvery has their names, of which Linux keeps 15 bytes. A wait ends with the first jump after that time, or at twice that time.
var upkeepEvery = map[string]time.Duration{
	// The JVM wakes these when it needs them.
	"G1 Service": longUpkeep, "G1 Young RemSet": longUpkeep, "G1 Refine#0": longUpkeep, "Monitor Deflati": longUpkeep,
	"VM Periodic Tas": longUpkeep, "VM Thread": longUpkeep,
	// It looks every 100 ms whether a heartbeat is due. A session lasts at least 6 s.
	"kafka-coordinat": 400 * time.Millisecond,
}

// A wait below shortestUpkeep is a part of other work, and keeps its length.
const shortestUpkeep, longUpkeep = 50 * time.Millisecond, 10 * time.Second

type upkeep struct {
	named bool
	every time.Duration // 0 for any other thread
}

// upkeepFor takes the timeout of a wait that begins. It returns for how long that may last instead, or 0.
func (th *thread) upkeepFor(timeout time.Duration) time.Duration {
	if timeout < shortestUpkeep-time.Millisecond || timeout > longUpkeep { // a deadline is a little nearer when the call begins
		return 0
	}
	if !th.named {
		th.named, th.every = true, upkeepEvery[strings.TrimSpace(th.text("task/", th.id, "/comm"))]
	}
	if timeout > th.every {
		return 0
	}
	return th.every
}

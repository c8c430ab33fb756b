package clock

import (
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/host/clock/tracer"
)

// MostBusy is how much processor time a process may use between two jumps, although it has no work. A JVM compiles for some
// seconds after its start. It is a variable for tests.
var MostBusy = 10 * time.Second

// Stall finds the process that keeps the clock from jumping. The zero value is ready to use.
type Stall struct {
	// Jumped says that the clock has jumped since the first call of Busy.
	Jumped bool

	ahead  time.Duration
	looked time.Time
	before map[string]time.Duration // the processor time of each process, soon after the last jump
}

// Busy returns the name of a process that has run for MostBusy since the last jump, or "". Call it again and again.
func (s *Stall) Busy(pids func() []string) string {
	const shortestJump = time.Millisecond // Ahead is not exact
	if ahead := Ahead(); s.looked.IsZero() || ahead > s.ahead+shortestJump {
		*s = Stall{Jumped: !s.looked.IsZero(), ahead: ahead, looked: time.Now()}
	}
	if time.Since(s.looked) < time.Second/2 {
		return ""
	}
	if s.looked = time.Now(); s.before == nil {
		s.before = make(map[string]time.Duration)
	}
	for _, pid := range pids() {
		name, used := cpuTime(pid)
		if before, known := s.before[pid]; !known {
			s.before[pid] = used
		} else if used-before >= MostBusy {
			return name
		}
	}
	return ""
}

// cpuTime includes the children that have ended: see proc_pid_stat(5). It is 0 if the process has ended.
func cpuTime(pid string) (name string, used time.Duration) {
	const tick, first, last = 10 * time.Millisecond, 11, 14 // fields after the name
	text, _ := os.ReadFile("/proc/" + pid + "/stat")
	_, stat, _ := strings.Cut(string(text), "(")
	end := strings.LastIndexByte(stat, ')')
	if end < 0 {
		return "", 0
	}
	for _, field := range strings.Fields(stat[end+1:])[first : last+1] {
		ticks, _ := strconv.Atoi(field)
		used += time.Duration(ticks) * tick
	}
	words, _ := os.ReadFile("/proc/" + pid + "/cmdline")
	return tracer.Name(string(words), stat[:end]), used
}

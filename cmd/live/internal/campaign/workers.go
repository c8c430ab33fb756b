package campaign

import (
	"math"
	"os"
	"runtime"
	"strconv"
	"strings"

	"github.com/hopcheck/hopcheck/cmd/live/internal/clock"
)

// How many runs go on at once for each core. They mostly wait. On a cluster there are fewer, because others use it too.
const (
	perCore, mostWorkers            = 12, 32
	perCoreOnCluster, mostOnCluster = 4, 16
	// On a clock that jumps they do not wait, but each one that works holds up the time of all others.
	perCoreIfJumping = 3
)

// WorkersFor returns how many runs can go on at once, if each needs so many bytes of memory. 0: that is not known.
func WorkersFor(bytes int64, cluster bool) int {
	n := min(runtime.GOMAXPROCS(0)*perCore, mostWorkers)
	if cluster || bytes == 0 {
		n = min(runtime.GOMAXPROCS(0)*perCoreOnCluster, mostOnCluster)
	}
	if clock.Jumps() {
		n = min(runtime.GOMAXPROCS(0)*perCoreIfJumping, n)
	}
	return int(max(min(int64(n), freeMemory()/2/max(bytes, 1)), 1))
}

// freeMemory returns the bytes that new processes can get, also in a container.
func freeMemory() int64 {
	free := int64(math.MaxInt64)
	if kB, ok := numberIn("/proc/meminfo", "MemAvailable:"); ok {
		free = kB << 10
	}
	for _, path := range []string{"/sys/fs/cgroup/memory.max", "/sys/fs/cgroup/memory/memory.limit_in_bytes"} {
		if limit, ok := numberIn(path, ""); ok {
			free = min(free, limit)
		}
	}
	return free
}

// MemoryOf returns the bytes that a process has in memory, or 0 if that is not known.
func MemoryOf(pid string) int64 {
	kB, _ := numberIn("/proc/"+pid+"/status", "VmRSS:")
	return kB << 10
}

// numberIn returns the number after a label in a file.
func numberIn(path, label string) (int64, bool) {
	text, _ := os.ReadFile(path)
	_, after, _ := strings.Cut(string(text), label)
	for word := range strings.FieldsSeq(after) {
		n, err := strconv.ParseInt(word, 10, 64)
		return n, err == nil
	}
	return 0, false
}

// Command account runs a command line of `live exec` on Linux, and says where its time has gone.
//
// It prints one line to standard error: the seconds, the peak memory in MB, and then the account in words. It samples the processes, so
// the last moments of each one count as "unseen". The command's own standard error goes to the file "log". The file "columns" gets
// the account by column of the fault table, and "threads" that by the name of a thread.
package main

import (
	"bytes"
	"fmt"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"
)

const tick = 10 * time.Millisecond

// account has the last sample of each process.
type account struct {
	live    string
	owner   map[string]string
	used    map[string]time.Duration
	threads map[string]thread // by their IDs
	peak    int               // kB
	// alone is the last sample before the first worker. More cores do not shorten that time.
	alone  time.Time
	shared bool
}

func read(pid, name string) []byte {
	text, _ := os.ReadFile("/proc/" + pid + "/" + name) // it may have ended
	return text
}

// sample looks at a process and its descendants. Their memory and their threads cost more, so these are optional.
func (a *account) sample(first string, inDetail bool) {
	const parent, userTime, systemTime = 1, 11, 12 // after the name, as in proc_pid_stat(5)
	children, stats := make(map[string][]string), make(map[string][]string)
	all, _ := filepath.Glob("/proc/[0-9]*") // the pattern is valid
	for _, dir := range all {
		pid := filepath.Base(dir)
		stat := read(pid, "stat")
		if fields := strings.Fields(string(stat[bytes.LastIndexByte(stat, ')')+1:])); len(fields) > systemTime {
			stats[pid], children[fields[parent]] = fields, append(children[fields[parent]], pid)
		}
	}
	kB := 0
	for left := []string{first}; len(left) > 0 && stats[first] != nil; left = append(left[1:], children[left[0]]...) {
		pid := left[0]
		if owner := a.ownerOf(pid); owner != "" {
			user, _ := strconv.Atoi(stats[pid][userTime])
			system, _ := strconv.Atoi(stats[pid][systemTime])
			a.owner[pid], a.used[pid] = owner, time.Duration(user+system)*tick
			if inDetail {
				a.sampleThreads(pid, owner)
			}
		}
		if own := 0; inDetail {
			_, after, _ := strings.Cut(string(read(pid, "smaps_rollup")), "Pss:")
			_, _ = fmt.Sscan(after, &own)
			kB += own
		}
	}
	a.peak = max(a.peak, kB)
}

func (a *account) ownerOf(pid string) string {
	args := read(pid, "cmdline")
	switch file, _ := os.Readlink("/proc/" + pid + "/exe"); {
	case file == "":
		return ""
	case slices.Contains([]string{"postgres", "mariadbd", "mysqld", "mongod"}, filepath.Base(file)):
		return "databases"
	case file != a.live:
		return "program"
	case bytes.HasPrefix(args, []byte("hopcheck-clock")):
		a.shared = a.shared || bytes.Contains(args, []byte(`"Copy":true`))
		return "clock"
	case bytes.Contains(args, []byte("\x00--life\x00")):
		return "proxies"
	}
	return "test"
}

// idle returns for how long the cores of this process have had no work. They must be the first ones of the machine.
func idle() (sum time.Duration) {
	for _, line := range strings.Split(string(read("", "stat")), "\n")[1 : 1+runtime.NumCPU()] {
		var core, user, nice, system, idle, waiting time.Duration
		if _, err := fmt.Sscanf(line, "cpu%d %d %d %d %d %d", &core, &user, &nice, &system, &idle, &waiting); err != nil {
			log.Fatal(err)
		}
		sum += (idle + waiting) * tick
	}
	return sum
}

func main() {
	if len(os.Args) < 2 {
		log.Fatal("usage: account LIVE exec ARGUMENT...")
	}
	said, err := os.Create("log")
	if err != nil {
		log.Fatal(err)
	}
	test, began, idleBefore := exec.Command(os.Args[1], os.Args[2:]...), time.Now(), idle()
	test.Stdout, test.Stderr = os.Stdout, said
	if err := test.Start(); err != nil {
		log.Fatal(err)
	}
	pid, ended := strconv.Itoa(test.Process.Pid), make(chan error, 1)
	a := account{owner: make(map[string]string), used: make(map[string]time.Duration), threads: make(map[string]thread)}
	a.live, _ = os.Readlink("/proc/" + pid + "/exe")
	go func() { ended <- test.Wait() }() // the caller checks the verdict
	for i := 0; len(ended) == 0; i++ {
		if a.sample(pid, i%20 == 10); !a.shared {
			a.alone = time.Now()
		}
		time.Sleep(250 * time.Millisecond)
	}
	a.print(time.Since(began), a.alone.Sub(began), idle()-idleBefore)
	for name, table := range map[string]string{"columns": byColumn("exec/details.log"), "threads": a.byThread()} {
		if err := os.WriteFile(name, []byte(table), 0o666); err != nil {
			log.Fatal(err)
		}
	}
}

func (a *account) print(took, alone, idle time.Duration) {
	all, starts := took*time.Duration(runtime.NumCPU()), 0
	sums := map[string]time.Duration{"idle": idle, "unseen": all - idle}
	for pid, owner := range a.owner {
		sums[owner] += a.used[pid]
		if sums["unseen"] -= a.used[pid]; owner == "proxies" {
			starts++
		}
	}
	line := fmt.Sprintf("%.1f %d %d starts, %.1f s before the first worker", took.Seconds(), a.peak>>10, starts, alone.Seconds())
	for _, name := range []string{"program", "databases", "test", "proxies", "clock", "unseen", "idle"} {
		line += fmt.Sprintf(", %s %d%%", name, 100*sums[name]/all)
	}
	fmt.Fprintln(os.Stderr, line)
}

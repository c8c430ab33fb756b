// Package classes makes a class archive of a program on the JVM. With it, the JVM need not parse and verify the same
// classes again at each of the many starts in a test.
//
// classes.go has all of it: [Look] at a running JVM, start the next one with [Record], let it [JVM.Dump], and give later
// ones [Use].
package classes

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"time"
)

// Record has the options with which a JVM can dump its classes.
const Record = records + quiet

const (
	records = "-XX:+RecordDynamicDumpInfo" // since JDK 17
	quiet   = " -Xlog:cds*=off"            // keeps the JVM's remarks on the archive out of the program's log
)

// Use returns the options for an archive that exists. A JVM with another class path ignores it.
func Use(file string) string { return `-XX:SharedArchiveFile="` + file + `"` + quiet }

// within bounds each command.
const within = time.Minute

// JVM is the folder with the commands java and jcmd.
type JVM string

// conflicts matches options with which a JVM may refuse ours, or die of the signal that jcmd sends. A file of options
// (@file) may have any of them.
var conflicts = regexp.MustCompile(`-Xshare|-Xrs|-XX:[+-]?\w*(Shared[AC]|Archive|AOT|Attach|Signal|Compressed|Compact|ZGC|OptionsFile)|` +
	`-(java)?agent(lib|path)?:|--(patch|upgrade|limit)-module|\x00@`)

// Look returns the JVM of a process, or "" if its options do not allow an archive. ok is false if the process is no JVM.
func Look(pid string) (j JVM, ok bool) {
	dir := "/proc/" + pid
	args, _ := os.ReadFile(dir + "/cmdline") // if the process has ended, so has its link
	variables, _ := os.ReadFile(dir + "/environ")
	java, _ := os.Readlink(dir + "/exe")
	if ok = filepath.Base(java) == "java"; !ok || conflicts.Match(args) || conflicts.Match(variables) {
		return "", ok
	}
	return JVM(filepath.Dir(java)), true
}

// CanDump reports whether the JVM starts with [Record], and has jcmd.
func (j JVM) CanDump(ctx context.Context) bool {
	_, err := os.Stat(filepath.Join(string(j), "jcmd"))
	return j != "" && err == nil && j.run(ctx, "java", records, "-version") == nil
}

// Dump lets a process write its classes to a file. The process may not survive that. JDK 17 writes none if a class has
// come from a folder and not from a jar.
func (j JVM) Dump(ctx context.Context, pid, file string) error {
	if err := j.run(ctx, "jcmd", pid, "VM.cds", "dynamic_dump", `"`+file+`"`); err != nil {
		return err
	}
	_, err := os.Stat(file) // jcmd has status 0 even if the JVM has refused
	return err
}

func (j JVM) run(ctx context.Context, name string, args ...string) error {
	ctx, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	if out, err := exec.CommandContext(ctx, filepath.Join(string(j), name), args...).CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w: %s", name, err, out)
	}
	return nil
}

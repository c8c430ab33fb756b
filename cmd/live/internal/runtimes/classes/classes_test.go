package classes

import (
	"bufio"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/cmd/internal/effort"
)

const waits = `class Waits { public static void main(String[] a) throws Exception { System.out.println("ready"); System.in.read(); } }`

// start returns the ID of a JVM that waits, and what it has printed.
func start(t *testing.T, options, classPath string) (pid, printed string) {
	t.Helper()
	java := exec.CommandContext(t.Context(), "java", "-cp", classPath, "Waits")
	java.Env = append(os.Environ(), "JAVA_TOOL_OPTIONS="+options)
	_, inErr := java.StdinPipe()
	out, outErr := java.StdoutPipe()
	if err := java.Start(); err != nil || inErr != nil || outErr != nil {
		t.Fatal(err, inErr, outErr)
	}
	t.Cleanup(func() { _ = java.Wait() }) // it is killed
	for lines := bufio.NewScanner(out); lines.Scan(); printed += lines.Text() + "\n" {
		if strings.HasPrefix(lines.Text(), "ready") {
			return strconv.Itoa(java.Process.Pid), printed
		}
	}
	t.Fatalf("with %s, the JVM has ended:\n%s", options, printed)
	return "", ""
}

func TestArchive(t *testing.T) {
	effort.WholeOnly(t)
	if _, err := exec.LookPath("javac"); err != nil || runtime.GOOS != "linux" {
		t.Skip("it needs Linux and a JDK")
	}
	dir := t.TempDir()
	t.Chdir(dir)
	build := exec.CommandContext(t.Context(), "sh", "-c", `echo "$0" >Waits.java && javac Waits.java && jar cf waits.jar Waits.class`, waits)
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	pid, _ := start(t, "-Xrs", "waits.jar")
	if jvm, ok := Look(pid); jvm != "" || !ok {
		t.Errorf("jcmd would end a JVM with -Xrs: got %q, %v", jvm, ok)
	}
	pid, _ = start(t, "", "waits.jar")
	jvm, _ := Look(pid)
	if jvm != "" && !jvm.CanDump(t.Context()) {
		t.Skip("it needs JDK 17")
	}
	file := filepath.Join(dir, "with blank.jsa")
	if jvm.Dump(t.Context(), pid, file) == nil {
		t.Error("a JVM that has not recorded its classes has dumped them")
	}
	pid, _ = start(t, Record, "waits.jar")
	if err := jvm.Dump(t.Context(), pid, file); err != nil {
		t.Fatal(err)
	}
	if _, printed := start(t, Use(file)+" -Xlog:class+load", "waits.jar"); !strings.Contains(printed, "Waits source: shared objects file") {
		t.Error("the class is not from the archive")
	}
	if _, printed := start(t, Use(file), "."); printed != "" {
		t.Errorf("a JVM with another class path prints %q", printed)
	}
}

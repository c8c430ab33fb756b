// Package classes lets a program on the JVM start sooner. With a class archive, the JVM need not parse and verify the same
// classes again at each of the many starts in a test.
//
// classes.go finds the [JVM] of a command or a process. boot.go extracts the jar of Spring Boot, because an archive cannot have
// the classes of a jar in a jar. archive.go makes the archive, and manifest.go reads what a jar says of itself. beside.go finds
// programs that use the folder of their jar.
package classes

import (
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/sim/internal/live/host/procfs"
	"github.com/hopcheck/hopcheck/sim/internal/util/environ"
)

// JVM is a command that starts one.
type JVM struct {
	Java      string // the path of that program, without links
	Dir       string
	Args, Env []string
}

// Of returns the JVM of a command, if its first word is one. dir is "" for the working directory.
func Of(args []string, dir string, env []string) (j JVM, ok bool) {
	if len(args) == 0 || filepath.Base(args[0]) != "java" {
		return j, false
	}
	j = JVM{Args: args, Env: env}
	j.Dir, _ = filepath.Abs(dir) // after an error, the program cannot start either
	j.Dir, _ = filepath.EvalSymlinks(j.Dir)
	if j.Java = j.path(args[0]); args[0] == "java" {
		j.Java, _ = exec.LookPath("java")
	}
	j.Java, _ = filepath.EvalSymlinks(j.Java)
	return j, args[0] != "java" || j.Variable("PATH") == os.Getenv("PATH")
}

// Look returns the JVM of a process, if it is one.
func Look(pid string) (j JVM, ok bool) {
	if j.Java = procfs.Link(pid, "exe"); filepath.Base(j.Java) != "java" {
		return j, false
	}
	args, variables := procfs.Text(pid, "cmdline"), procfs.Text(pid, "environ")
	j.Args, j.Env, j.Dir = strings.Split(args, "\x00"), strings.Split(variables, "\x00"), procfs.Link(pid, "cwd")
	return j, j.Dir != "" && args != "" && variables != ""
}

// Variable returns the value of one in its environment.
func (j JVM) Variable(name string) string {
	value, _ := environ.Lookup(j.Env, name)
	return value
}

// conflicts matches options with which a JVM may refuse ours. A file of options (@file) may have any of them.
var conflicts = regexp.MustCompile(`-Xshare|-XX:[+-]?\w*(Shared[AC]|Archive|AOT|Compressed|Compact|ZGC|OptionsFile)|` +
	`-(java)?agent(lib|path)?:|--(patch|upgrade|limit)-module|\x00@`)

var since11 = regexp.MustCompile(`JAVA_VERSION="(1[1-9]|[2-9]\d)`)

// Allows reports whether its version and its options allow an archive.
func (j JVM) Allows() bool {
	release, _ := os.ReadFile(j.release()) // without it, the version is unknown
	return since11.Match(release) && !conflicts.MatchString(strings.Join(slices.Concat(j.Args, j.Env), "\x00"))
}

func (j JVM) release() string { return filepath.Join(j.Java, "../../release") }

func (j JVM) path(name string) string {
	if filepath.IsAbs(name) {
		return name
	}
	return filepath.Join(j.Dir, name)
}

// withValue are the options whose value is the next word.
var withValue = regexp.MustCompile(`^(-jar|-cp|-classpath|-p|--(class|module)-path|--add-[a-z]+|--enable-native-access)$`)

// valueAt returns the index of the value of an option, or 0. The arguments of the program do not count.
func (j JVM) valueAt(names ...string) (at int) {
	for i := 1; i+1 < len(j.Args) && strings.HasPrefix(j.Args[i], "-"); i++ {
		if slices.Contains(names, j.Args[i]) {
			at = i + 1
		}
		if j.Args[i] == "-jar" {
			break
		} else if withValue.MatchString(j.Args[i]) {
			i++
		}
	}
	return at
}

func (j JVM) classPath() []string {
	if at := cmp.Or(j.valueAt("-jar"), j.valueAt("-cp", "-classpath", "--class-path")); at > 0 {
		return filepath.SplitList(j.Args[at])
	}
	return filepath.SplitList(j.Variable("CLASSPATH"))
}

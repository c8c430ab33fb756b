package backtrace

import (
	"archive/zip"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// askJava returns the threads of each JVM in the process group of this process, and whether each one has answered. After
// SIGQUIT, a JVM prints them to its standard output, which is the log.
func askJava(log string, until time.Time) (all []thread, answered bool) {
	for _, pid := range siblings() {
		if executable(pid) != "java" {
			continue
		}
		dir := "/proc/" + strconv.Itoa(pid)
		if !catchesQuit(dir) {
			return nil, false
		}
		dump, ok := dumpOf(pid, syscall.SIGQUIT, log, "Full thread dump", afterThreads, until)
		if !ok {
			return nil, false
		}
		args, _ := os.ReadFile(dir + "/cmdline") // without it, no class is the user's
		all = append(all, parseDump(dump, mainClass(strings.Split(string(args), "\x00")[1:], dir+"/cwd"))...)
	}
	return all, true
}

var (
	afterThreads  = regexp.MustCompile("JNI global ref")
	caughtSignals = regexp.MustCompile(`SigCgt:\s*(\w+)`)
)

// catchesQuit reports whether SIGQUIT leaves a process alive. It would end a JVM with the option -Xrs.
func catchesQuit(dir string) bool {
	status, _ := os.ReadFile(dir + "/status")
	found := caughtSignals.FindSubmatch(status)
	if found == nil {
		return false
	}
	mask, _ := strconv.ParseUint(string(found[1]), 16, 64)
	return mask&(1<<(syscall.SIGQUIT-1)) != 0
}

// javaFrame has a method with its class, and perhaps a file and a line after the name of a module.
var javaFrame = regexp.MustCompile(`(?m)^\tat ([^\s(]+)\((?:.*/)?(?:([\w$-]+\.\w+:\d+)|.*)\)`)

// springProxy has a class and a method that Spring has wrapped. With @Transactional, the last statements are sent after
// that method has returned, so they have no line.
var springProxy = regexp.MustCompile(`(\w+)\$\$\w*SpringCGLIB\$\$\w+(\.\w+)$`)

func parseDump(dump, main string) (all []thread) {
	for text := range strings.SplitSeq(dump, "\n\"") {
		var t thread
		for _, found := range javaFrame.FindAllStringSubmatch(text, -1) {
			method, line := found[1], found[2]
			if proxy := springProxy.FindStringSubmatch(method); proxy != nil && t.lines() == "" {
				line = proxy[1] + proxy[2] + "()"
			}
			if line != "" && ofUser(main, method, line) {
				t = append(t, frame{Line: line})
			} else {
				t = append(t, frame{Library: method})
			}
		}
		all = append(all, t)
	}
	return all
}

var (
	// owner matches the part of a package that names its owner: "com.shop.", "io.github.ann.", or "billing.".
	owner = regexp.MustCompile(`^((?:(?:io|com)\.git(?:hub|lab)|[a-z]{2}\.(?:co|com|org|ac|gov)|[a-z]{2,3})\.)?[a-z]\w*\.`)
	// frameworks have main classes that start the user's code.
	frameworks = regexp.MustCompile(`^(org\.(apache|springframework|codehaus|gradle|jboss|eclipse)|` +
		`io\.(quarkus|micronaut|vertx|ktor|helidon|confluent|debezium)|kafka|clojure|scala|play|jdk)\.`)
)

// ofUser reports whether a method belongs to the user's code: its package has the same owner as that of the main class. A
// dump does not say which jar a class is from.
func ofUser(main, method, line string) bool {
	if strings.HasSuffix(main, ".java") {
		return strings.HasPrefix(line, filepath.Base(main)+":")
	}
	return main != "" && !frameworks.MatchString(main) && owner.FindString(main) == owner.FindString(method)
}

// withValue are the options of a JVM whose value is the next argument.
var withValue = []string{
	"-cp", "-classpath", "--class-path", "-p", "--module-path", "--add-opens", "--add-exports", "--add-modules", "--add-reads", "--source",
}

// mainClass returns the class or the source file that the arguments of a JVM start, or "". dir is where it runs.
func mainClass(args []string, dir string) string {
	for i, arg := range args {
		switch {
		case strings.HasPrefix(arg, "-"), strings.HasPrefix(arg, "@"), i > 0 && slices.Contains(withValue, args[i-1]):
		case !slices.Contains(args[:i], "-jar"):
			return arg[strings.LastIndex(arg, "/")+1:] // a module may come before it
		case filepath.IsAbs(arg):
			return mainOfJar(arg)
		default:
			return mainOfJar(dir + "/" + arg)
		}
	}
	return ""
}

func mainOfJar(path string) string {
	jar, err := zip.OpenReader(path)
	if err != nil {
		return ""
	}
	defer jar.Close()
	manifest, _ := fs.ReadFile(jar, "META-INF/MANIFEST.MF") // the JVM has read it
	text := strings.NewReplacer("\r\n ", "", "\n ", "", "\r", "").Replace("\n" + string(manifest))
	for _, name := range []string{"\nStart-Class: ", "\nMain-Class: "} { // the first one is of Spring Boot
		if _, rest, found := strings.Cut(text, name); found {
			class, _, _ := strings.Cut(rest, "\n")
			return class
		}
	}
	return ""
}

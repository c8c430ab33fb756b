package overlay

func init() { changes = append(changes, fileChanges...) }

// fileChanges keep a process from closing the test's output, and from stopping virtual time by a watched file. They add
// no lines, so the stacks of panics stay the same.
var fileChanges = []change{
	{
		file:  "os/file_windows.go",
		why:   "Some files of a simulated process need more state",
		find:  "type file struct {",
		after: " simulated *simulatedFile",
	},
	{
		file:  "os/file_unix.go",
		why:   "(the same on Unix):",
		find:  "type file struct {",
		after: " simulated *simulatedFile",
	},
	{
		file:    "os/file.go",
		why:     "... a watcher of files,",
		find:    "return newFileFromNewFile(fd, name)",
		instead: "return newSimulatedFile(fd, name)",
	},
	{
		file:  "os/pipe2_unix.go",
		why:   "... and a pipe, which may replace standard output.",
		find:  "func Pipe() (r *File, w *File, err error) {",
		after: " defer func() { simulatePipe(r, w) }();",
	},
	{
		file:    "os/file.go",
		why:     "Their readers wait in virtual time.",
		find:    "n, e := f.read(b)",
		instead: "n, e := f.simulatedRead(b)",
	},
	{
		file:    "os/file_posix.go",
		why:     "Standard output stays open: a logger may close it before it exits.",
		find:    "return f.file.close()",
		instead: "return f.simulatedClose()",
	},
}

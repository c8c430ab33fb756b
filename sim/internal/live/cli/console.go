package cli

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime/debug"
	"strings"
	"sync"
	"time"

	"github.com/hopcheck/hopcheck/sim/internal/explain/report"
	"github.com/hopcheck/hopcheck/sim/internal/live/host/clock"
	"github.com/hopcheck/hopcheck/sim/internal/terminal/screen"
	"github.com/hopcheck/hopcheck/sim/internal/util/secret"
)

// logFile is the log of `live exec`, in the folder of --out. logMark begins each log of a test.
const logFile, logMark = "details.log", "Hopcheck's log"

// forgetLog removes the log of an earlier test. Any other file stays.
func forgetLog(path string) { forgetOwnFile(path, logMark) }

// forgetOwnFile removes the file at [ownPath], if it has the mark.
func forgetOwnFile(path, mark string) {
	if path = ownPath(path, mark); hasMark(path, mark) {
		_ = os.Remove(path) // if that fails, so does the writing of a new one
	}
}

// console is where a campaign talks. The screen has one line of progress and what the user can act on, and the log has all.
// It is safe for concurrent use.
type console struct {
	*program
	gauge *screen.Gauge
	plain func(line func() string) // shows progress without a terminal
	began time.Time
	path  string // of the log
	// waits returns a few words for what the runs wait for, or "".
	waits func() string

	mu      sync.Mutex
	phase   string    // "" while no progress is shown
	end     time.Time // as estimated; zero: not known
	noted   time.Time // the progress, in the log
	stop    func()    // the next drawing
	printed int       // lines, without those of progress
	file    *os.File
	unsaved []byte // until the folder of the log exists
}

// openConsole returns the console of the command. Its log will be at a path, unless a file of the user is there.
func (p *program) openConsole(log string, waits func() string) *console {
	p.console = &console{
		program: p, gauge: screen.NewGauge(p.err), plain: p.progressLog(), began: clock.Real(), noted: clock.Real(), path: ownPath(log, logMark), waits: waits,
		stop: func() {}, unsaved: fmt.Appendf(nil, "%s of %s, from %s\n", logMark, shell(secret.Command(p.args...)...), clock.Real().Format(time.DateTime)),
	}
	return p.console
}

// continueLog opens the console on the log that another process of this test has begun, if there is one.
func (p *program) continueLog(log string) {
	c := p.openConsole(log, func() string { return "" })
	if c.file, _ = os.OpenFile(c.path, os.O_APPEND|os.O_WRONLY, 0); c.file != nil {
		c.unsaved = nil
	}
}

// ownPath returns a path, or one beside it if a file is there that has no mark near its beginning.
func ownPath(path, mark string) string {
	if _, err := os.Lstat(path); err != nil || hasMark(path, mark) {
		return path
	}
	return filepath.Join(filepath.Dir(path), "hopcheck-"+filepath.Base(path))
}

func hasMark(path, mark string) bool {
	const near = 1024 // bytes
	if info, err := os.Lstat(path); err != nil || !info.Mode().IsRegular() {
		return false
	}
	f, err := os.Open(path)
	if err != nil {
		return false
	}
	defer f.Close()
	head, _ := io.ReadAll(io.LimitReader(f, near))
	return bytes.Contains(head, []byte(mark))
}

// tell shows what is being done, until the next call or [console.clear].
func (c *console) tell(phase string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.phase = secret.Hide(phase)
	c.draw()
}

// expect sets the time left, or 0 if that is not known.
func (c *console) expect(left time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.end = clock.Real().Add(left); left <= 0 {
		c.end = time.Time{}
	}
}

// announce adds news to the log. Without a terminal it prints them too, as progress, because the next such line may be 30 s away.
func (c *console) announce(text string) {
	if c.note(text); c.printsProgress() {
		c.mu.Lock()
		defer c.mu.Unlock()
		fmt.Fprintln(c.err, report.Progress{Phase: secret.Hide(text), Took: clock.RealSince(c.began)})
	}
}

// clear removes the line of progress.
func (c *console) clear() { c.tell("") }

// draw shows the line of progress now, and again in a second.
func (c *console) draw() {
	const noteEvery = 5 * time.Second
	if c.stop(); c.phase == "" {
		c.gauge.Clear()
		return
	}
	so, waits := report.Progress{Phase: c.phase, Took: clock.RealSince(c.began)}, c.waits()
	if !c.end.IsZero() {
		so.Left = c.end.Sub(clock.Real())
	} else if waits != "" && strings.HasPrefix(c.phase, firstRuns) { // later, many runs wait for many things
		so.Phase += ", waiting for " + waits
	}
	c.gauge.Say(so.String())
	if c.plain(so.String); clock.RealSince(c.noted) >= noteEvery {
		c.noted = clock.Real()
		c.log(strings.TrimSuffix(so.String()+"; longest wait: "+waits, "; longest wait: "))
	}
	c.stop = clock.RealAfterFunc(time.Second, func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.draw()
	})
}

// firstRuns is the phase before the first fault.
const firstRuns = "first runs, without faults"

// warn prints what the user should know now.
func (c *console) warn(text string) {
	if !clock.Left() { // or the test begins again, and says it then
		c.print(c.err, "live: "+text)
	}
}

// print writes some lines above the line of progress.
func (c *console) print(to io.Writer, text string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.gauge.Clear()
	c.log(text)
	c.printed += strings.Count(text, "\n") + 1
	fmt.Fprintln(to, text)
}

// note adds to the log alone.
func (c *console) note(text string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.log(text)
}

// saveOutput adds the output of a failed start to the log. It returns a line that says so, after a newline, or "" if none is saved.
func (c *console) saveOutput(output string) string {
	if output == "" {
		return ""
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.log("the output of the program:\n" + output)
	if c.file == nil {
		return ""
	}
	return "\nIts whole output: " + c.path
}

// log makes no folder, because a mistake in the flags must leave none behind. A log that cannot be written changes no result.
func (c *console) log(text string) {
	c.unsaved = fmt.Appendf(c.unsaved, "%7.1fs  %s\n", clock.RealSince(c.began).Seconds(), strings.ReplaceAll(text, "\n", "\n          "))
	c.save()
}

func (c *console) save() {
	if c.file == nil {
		if c.file, _ = os.Create(c.path); c.file != nil {
			_ = debug.SetCrashOutput(c.file, debug.CrashOptions{}) // else only standard error has the stack of a panic
		}
	}
	if c.file != nil {
		_, _ = c.file.WriteString(secret.Hide(string(c.unsaved)))
		c.unsaved = nil
	}
}

// finish ends the log with the whole result, and returns how many lines the screen has.
func (c *console) finish(result string) (printed int) {
	c.clear()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.unsaved = append(c.unsaved, "\n"+result+"\n"...)
	if c.save(); c.file != nil {
		_ = c.file.Close()
	}
	return c.printed
}

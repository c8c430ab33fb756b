package clock

import (
	"fmt"
	"io"
	"net"
	"os/exec"
	"path/filepath"
	"testing"
	"time"
)

func init() {
	// The copy sleeps for a minute while the first process is busy.
	roles["copies"] = func(args []string) {
		began := time.Now()
		Start()
		if time.Sleep(time.Minute); IsCopy() {
			fmt.Println(began.UnixNano(), Ahead() > time.Second)
			return
		}
		busy := exec.Command("sh", "-c", "while :; do :; done")
		check(busy.Start())
		l, asked, ahead := must(net.Listen("unix", filepath.Join(args[0], "s"))), time.Now(), Ahead()
		Copy(l.Addr().String())
		var itsStart int64
		var jumped bool
		must(fmt.Sscan(string(must(io.ReadAll(must(l.Accept())))), &itsStart, &jumped))
		fmt.Println("continues:", itsStart >= asked.UnixNano(), "copy jumps:", jumped, "first jumps:", Ahead() > ahead+time.Millisecond)
		check(busy.Process.Kill())
	}
	roles["stops"] = func([]string) { jumpsDuring(func() { Stop(); time.Sleep(200 * time.Millisecond) }) }
	roles["ignores"] = func([]string) {
		jumpsDuring(func() {
			busy := exec.Command("sh", "-c", "while :; do :; done")
			check(busy.Start())
			Ignore(busy.Process.Pid)
			time.Sleep(10 * time.Second)
			check(busy.Process.Kill())
		})
	}
}

func TestCopy(t *testing.T) {
	if got := onClock(t, "copies", t.TempDir()); got != "continues: true copy jumps: true first jumps: false" {
		t.Error(got)
	}
}

package nodetimers

import (
	"os/exec"
	"slices"
	"testing"
)

func TestEnvironment(t *testing.T) {
	own := []string{"NODE_OPTIONS=--old", "NODE_OPTIONS=--enable-source-maps"}
	got := Script("/a b/timers.cjs").Environment([]string{"/usr/bin/node", "main.js"}, own)
	if want := append(own, `NODE_OPTIONS=--require "/a b/timers.cjs" --enable-source-maps`); !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
	if got := Script("timers.cjs").Environment([]string{"sh", "start.sh"}, own); !slices.Equal(got, own) {
		t.Errorf("a shell gets %q", got)
	}
}

func TestOnlyIdleTimersWaitLonger(t *testing.T) {
	if _, err := exec.LookPath("node"); err != nil {
		t.Skip("it needs Node")
	}
	script, err := Install(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	node := exec.Command("node", "-e", `
		const check = () => { this.throttleCheckTimeoutId = null }, expire = (request) => request.timeoutRequest(), own = () => {};
		const timers = [setTimeout(check, -5), setInterval(expire, 100), setTimeout(check, 10), setTimeout(own, -5), setInterval(own, 100)];
		const delays = timers.map((timer) => timer._idleTimeout).join(' ');
		timers.forEach(clearTimeout);
		require('util').promisify(setTimeout)(1, delays).then(console.log);`)
	node.Env = script.Environment(node.Args, node.Environ())
	if out, err := node.Output(); err != nil || string(out) != "1000 1000 10 1 100\n" {
		t.Errorf("the delays are %q, error %v", out, err)
	}
}

package health

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/hopcheck/hopcheck/model"
)

func TestParse(t *testing.T) {
	for text, want := range map[string]Probe{
		"":                                    {},
		":8088":                               {Port: "8088"},
		"localhost:8088/":                     {Port: "8088", URL: "http://localhost:8088/"},
		":8088/health?full=1":                 {Port: "8088", URL: "http://localhost:8088/health?full=1"},
		"https://127.0.0.1:8443":              {Port: "8443", URL: "https://localhost:8443"},
		"curl -f http://localhost:80":         {Command: "curl -f http://localhost:80"},
		":8088/up (period=30s, threshold=10)": {Port: "8088", URL: "http://localhost:8088/up", Times: Times{Period: 30 * time.Second, Threshold: 10}},
		":8088(grace = 1m,delay=0s)":          {Port: "8088", Times: Times{Grace: time.Minute}},
		"check; (timeout=20s)":                {Command: "check;", Times: Times{Timeout: 20 * time.Second}},
		"check timeout=20s":                   {Command: "check timeout=20s"},
		"cd a && (timeout 5 check)":           {Command: "cd a && (timeout 5 check)"},
		"test -f $(cat name)":                 {Command: "test -f $(cat name)"},
		"(check)":                             {Command: "(check)"},
		"(grace=15s)":                         {Times: Times{Grace: 15 * time.Second}},
		"./startup.sh; startup-check":         {Command: "./startup.sh; startup-check"},
		":1; startup (threshold=30)":          {Port: "1", Startup: &Probe{Port: "1", Times: Times{Threshold: 30}}},
		"a; b (grace=1m); startup :2":         {Command: "a; b", Times: Times{Grace: time.Minute}, Startup: &Probe{Port: "2"}},
		"startup test -f loaded":              {Startup: &Probe{Command: "test -f loaded"}},
		"/app/check":                          {Command: "/app/check"},
	} {
		if got, err := Parse(text); !cmp.Equal(got, want) || err != nil {
			t.Errorf("%q: %+v, %v", text, got, err)
		}
	}
	for _, text := range []string{
		"8088", "8088/health", ":http/health", ":0", ":70000", "billing:8088/health", "grpc://:9000", "GET /health",
		"(period=30s)", ":8088/up period=30s", ":8088/up (period=30s", ":8088 ()", ":8088 (period=30)", ":8088 (period=0s)", ":8088 (grace=-1s)",
		":8088 (period=1s, period=2s)", ":8088 (threshold=0)", ":8088 (period=25h)", "check (interval=30s)", "check (period 30s)",
		"startup", "(grace=1m); startup (threshold=3)", ":1; startup (grace=1m)", ":1; startup billing:8088", "(grace=1m, delay=1m)",
	} {
		if got, err := Parse(text); err == nil {
			t.Errorf("%q: want an error, got %+v", text, got)
		}
	}
}

func TestHTTPProbe(t *testing.T) {
	routes := http.NewServeMux()
	routes.HandleFunc("/ok", func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusNoContent) })
	routes.Handle("/moved", http.RedirectHandler("/missing", http.StatusFound))
	routes.Handle("/login", http.RedirectHandler("https://login.invalid/", http.StatusFound))
	routes.Handle("/loop", http.RedirectHandler("/loop", http.StatusFound))
	for path, want := range map[string]string{"/ok": "<nil>", "/moved": "status 404", "/login": "<nil>", "/loop": "too many redirects"} {
		server := httptest.NewTLSServer(routes)
		target := Target{Dial: func(string) (net.Conn, error) { return net.Dial("tcp", server.Listener.Addr().String()) }}
		probe, _ := Parse("https://localhost:8443" + path)
		if err := probe.get(t.Context(), target); fmt.Sprint(err) != want {
			t.Errorf("%s: %v, want %s", path, err, want)
		}
		server.Close()
	}
}

func TestTimeOfRestart(t *testing.T) {
	const never = time.Hour
	for _, c := range []struct {
		name    string
		results string // "+" passes, "-" fails, "h" hangs. The last one repeats
		joined  bool
		want    time.Duration
		times   Times
	}{
		{"three failures in a row", "+-", false, 40 * time.Second, Times{}},
		{"a pass begins the count again", "+--+--+", false, never, Times{}},
		{"no response", "+h", false, 41 * time.Second, Times{}},
		{"a slow start", "--------+", false, never, Times{}},
		{"a start that never ends", "-", false, 140 * time.Second, Times{}},
		{"it has joined its group", "-", true, 30 * time.Second, Times{}},
		{"a period and a threshold", "+-", false, 330 * time.Second, Times{Period: 30 * time.Second, Threshold: 10}},
		{"a timeout", "+h", false, 45 * time.Second, Times{Timeout: 5 * time.Second}},
		{"a delay", "+-", false, 320 * time.Second, Times{Delay: 5 * time.Minute}},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), never)
			defer cancel()
			began, got, joined := time.Now(), never, make(chan struct{})
			if c.joined {
				close(joined)
			}
			probe := Probe{Port: "1", Times: c.times}
			dial := func(string) (net.Conn, error) {
				switch c.results[min(int(time.Since(began)/probe.UsedTimes().Period), len(c.results))-1] {
				case '+':
					conn, _ := net.Pipe()
					return conn, nil
				case 'h':
					<-ctx.Done()
				}
				return nil, net.ErrClosed
			}
			w := Watcher{Probe: probe, Target: Target{Dial: dial}, Report: func(string, []model.Count, string) {}}
			w.Run(WithSupervisor(ctx, Supervisor{Joined: joined, Restart: func() { got = time.Since(began) - phase }}))
			if got != c.want {
				t.Errorf("%s: a restart after %v, want %v", c.name, got, c.want)
			}
		})
	}
}

func TestStartupProbe(t *testing.T) {
	const never = time.Hour
	for name, c := range map[string]struct {
		probe string
		// Port 1 answers from loaded to dies, and port 2 only from loaded on.
		loaded, dies, restart time.Duration
	}{
		"without one, a slow start is a failure": {":1", 50 * time.Second, never, 30 * time.Second},
		"a slow start":                           {":1; startup (threshold=30)", 50 * time.Second, never, never},
		"a start that never ends":                {":1; startup (period=5s, threshold=12)", never, never, time.Minute},
		"a delay adds to its time":               {":1; startup (delay=1m)", never, never, 80 * time.Second},
		"the liveness probe follows at once":     {":1; startup :2 (threshold=30)", 50 * time.Second, 0, 70 * time.Second},
		"it is not sent again":                   {"startup :1 (threshold=30)", 50 * time.Second, time.Minute, never},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), never)
			defer cancel()
			began, got, joined := time.Now(), never, make(chan struct{})
			close(joined)
			dial := func(port string) (net.Conn, error) {
				if now := time.Since(began); now < c.loaded || now > c.dies && port == "1" {
					return nil, net.ErrClosed
				}
				conn, _ := net.Pipe()
				return conn, nil
			}
			probe, err := Parse(c.probe)
			w := Watcher{Probe: probe, Target: Target{Dial: dial}, Report: func(string, []model.Count, string) {}}
			w.Run(WithSupervisor(ctx, Supervisor{Joined: joined, Restart: func() { got = time.Since(began).Truncate(time.Second) }}))
			if got != c.restart || err != nil {
				t.Errorf("%s: a restart after %v, want %v. %v", name, got, c.restart, err)
			}
		})
	}
}

func TestTimesCanBeReadBack(t *testing.T) {
	want := Times{Period: 90 * time.Second, Threshold: 7, Timeout: 1500 * time.Millisecond, Grace: 10 * time.Minute, Delay: time.Hour}
	if got, err := Parse(":8088" + want.String()); got.Times != want || err != nil {
		t.Errorf("%v: %v, %v", want, got.Times, err)
	}
}

func TestPatienceOutlastsTheRestart(t *testing.T) {
	for text, want := range map[string]time.Duration{
		":1":                            time.Minute,
		"check":                         time.Minute,
		":1 (period=1s, grace=1s)":      time.Minute,
		":1 (period=30s, threshold=10)": time.Minute + 270*time.Second,
		":1 (grace=2m, delay=1m)":       time.Minute + 150*time.Second,
		"(grace=2m)":                    time.Minute + 90*time.Second,
		":1; startup (threshold=30)":    time.Minute + 301*time.Second,
		":1 (timeout=21s)":              time.Minute + 53*time.Second,
	} {
		probe, _ := Parse(text)
		checks := Checks{"quick": {Port: "2"}, "program": probe}
		if got := checks.Patience(time.Minute); got != want || checks.Patience(0) < probe.UntilSIGTERM() {
			t.Errorf("%s: %v, want %v. At least %v", text, got, want, checks.Patience(0))
		}
	}
	if got := Checks(nil).Patience(time.Second); got != time.Second {
		t.Errorf("without a probe: %v", got)
	}
}

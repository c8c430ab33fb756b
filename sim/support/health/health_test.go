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

	"github.com/hopcheck/hopcheck/model"
)

func TestParse(t *testing.T) {
	for text, want := range map[string]Probe{
		"":                            {},
		":8088":                       {Port: "8088"},
		"localhost:8088/":             {Port: "8088", URL: "http://localhost:8088/"},
		":8088/health?full=1":         {Port: "8088", URL: "http://localhost:8088/health?full=1"},
		"https://127.0.0.1:8443":      {Port: "8443", URL: "https://localhost:8443"},
		"curl -f http://localhost:80": {Command: "curl -f http://localhost:80"},
		"/app/check":                  {Command: "/app/check"},
	} {
		if got, err := Parse(text); got != want || err != nil {
			t.Errorf("%q: %+v, %v", text, got, err)
		}
	}
	for _, text := range []string{"8088", "8088/health", ":http/health", ":0", ":70000", "billing:8088/health", "grpc://:9000", "GET /health"} {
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
	}{
		{"three failures in a row", "+-", false, 40 * time.Second},
		{"a pass begins the count again", "+--+--+", false, never},
		{"no response", "+h", false, 41 * time.Second},
		{"a slow start", "--------+", false, never},
		{"a start that never ends", "-", false, 140 * time.Second},
		{"it has joined its group", "-", true, 30 * time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), never)
			defer cancel()
			began, got, joined := time.Now(), never, make(chan struct{})
			if c.joined {
				close(joined)
			}
			dial := func(string) (net.Conn, error) {
				switch c.results[min(int(time.Since(began)/Period), len(c.results))-1] {
				case '+':
					conn, _ := net.Pipe()
					return conn, nil
				case 'h':
					<-ctx.Done()
				}
				return nil, net.ErrClosed
			}
			w := Watcher{Probe: Probe{Port: "1"}, Target: Target{Dial: dial}, Report: func(string, []model.Count, string) {}}
			w.Run(WithSupervisor(ctx, Supervisor{Joined: joined, Restart: func() { got = time.Since(began) - phase }}))
			if got != c.want {
				t.Errorf("%s: a restart after %v, want %v", c.name, got, c.want)
			}
		})
	}
}

// Package health restarts a process that fails its startup or liveness probe, as the kubelet of Kubernetes does, and knows its grace
// period. All modes use it.
//
// probe.go reads and sends one probe, and times.go has its times. watch.go decides when a process is restarted, and checks.go for how
// long a run waits for that.
//
// A test shares its cores, so a start may be slower than in production. Therefore no failed probe counts until one has passed, the
// program has joined its consumer group, or twice the --start-timeout is over.
package health

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

const (
	maxRedirects = 10
	maxBodyBytes = 10 << 10
)

// Probe is a liveness probe. It has either Port or Command. With neither, it is never sent, but may have Startup and a grace period.
type Probe struct {
	Port string
	// URL is for a GET at Port. If it is "", the probe only opens a TCP connection.
	URL string
	// Command is for a shell.
	Command string
	// Times are those that are stated: see [Probe.UsedTimes].
	Times Times
	// Startup must pass once before this probe is sent. It may be nil.
	Startup *Probe `json:",omitempty"`
}

// IsSent reports whether the probe has a port or a command.
func (p Probe) IsSent() bool { return p.Port != "" || p.Command != "" }

// Sequence returns the probes that a process gets, one after the other.
func (p Probe) Sequence() (all []Probe) {
	if p.Startup != nil {
		all = append(all, *p.Startup)
	}
	if p.IsSent() {
		all = append(all, p)
	}
	return all
}

// looksLikeAddress also fits the usual mistakes, so that they get an error and do not run as a command.
var looksLikeAddress = regexp.MustCompile(`^(:|[0-9]+(/|$)|[\w.-]+:[0-9]|\w+://|GET\s)`)

var hasLooseTime = regexp.MustCompile(`[\s(]\w+=`)

var localHosts = []string{"", "localhost", "127.0.0.1", "0.0.0.0", "::1"}

// withStartup has the liveness probe and the startup probe of a text in its groups.
var withStartup = regexp.MustCompile(`(?s)^(?:(.*);)?\s*startup\b([\s(].*)?$`)

// Parse reads ":8088/health", "https://localhost:8443/health", ":8088", a shell command, or "". [Times] may follow in parentheses.
// A startup probe comes last, as in ":8088/health; startup :8088/loaded (threshold=30)". If it has only times, it goes where the
// liveness probe goes.
func Parse(text string) (Probe, error) {
	var startupText string
	parts := withStartup.FindStringSubmatch(text)
	if parts != nil {
		text, startupText = parts[1], parts[2]
	}
	p, err := parseOne(text)
	if err != nil {
		return Probe{}, err
	}
	if !p.IsSent() && p.Times != (Times{Grace: p.Times.Grace}) {
		return Probe{}, fmt.Errorf("%s has no probe before it. Want such as %s", strings.TrimSpace(text), exampleWithTimes)
	}
	if parts == nil {
		return p, nil
	}
	startup, err := parseOne(startupText)
	if !startup.IsSent() {
		startup.Port, startup.URL, startup.Command = p.Port, p.URL, p.Command
	}
	switch {
	case err != nil:
		return Probe{}, fmt.Errorf("startup: %w", err)
	case !startup.IsSent():
		return Probe{}, errors.New(`startup has no probe. Want such as "startup :8088/loaded (threshold=30)"`)
	case startup.Times.Grace != 0:
		return Probe{}, errors.New(`grace is for each SIGTERM, so put it before startup, as in ":8088/health (grace=1m); startup (threshold=30)"`)
	}
	p.Startup = &startup
	return p, nil
}

func parseOne(text string) (Probe, error) {
	text, times, err := cutTimes(strings.TrimSpace(text))
	if err != nil {
		return Probe{}, err
	}
	if !looksLikeAddress.MatchString(text) {
		return Probe{Command: text, Times: times}, nil
	}
	if hasLooseTime.MatchString(text) {
		return Probe{}, fmt.Errorf("put the times of a probe in parentheses at its end, as in %s", exampleWithTimes)
	}
	errForm := errors.New(`want ":8088/health" for HTTP, ":8088" for TCP, or a command`)
	hasScheme := strings.HasPrefix(text, "http://") || strings.HasPrefix(text, "https://")
	if !hasScheme {
		text = "http://" + text
	}
	u, err := url.Parse(text)
	if err != nil {
		return Probe{}, errForm
	}
	port, err := strconv.ParseUint(u.Port(), 10, 16)
	if err != nil || port == 0 {
		return Probe{}, errForm
	}
	if !slices.Contains(localHosts, u.Hostname()) {
		return Probe{}, fmt.Errorf("a probe goes to the program itself, so leave out the host %s", u.Hostname())
	}
	p := Probe{Port: fmt.Sprint(port), Times: times}
	if hasScheme || u.Path != "" || u.RawQuery != "" {
		u.Host = "localhost:" + p.Port
		p.URL = u.String()
	}
	return p, nil
}

// Target is how a probe reaches one process.
type Target struct {
	Dial       func(port string) (net.Conn, error)
	RunCommand func(ctx context.Context, command string) error
}

var errNotListening = errors.New("nothing listens at its port")

// Check sends the probe once, and returns why it has failed.
func (p Probe) Check(ctx context.Context, t Target) (err error) {
	timeout := p.UsedTimes().Timeout
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	switch {
	case p.Command != "":
		err = t.RunCommand(ctx, p.Command)
	case p.URL != "":
		err = p.get(ctx, t)
	default:
		err = p.connect(ctx, t)
	}
	if err != nil && ctx.Err() != nil {
		return fmt.Errorf("no response within %v", timeout)
	}
	return err
}

// connect does not wait for Dial beyond ctx: that blocks if a process listens but no longer accepts.
func (p Probe) connect(ctx context.Context, t Target) error {
	result := make(chan error, 1)
	go func() {
		conn, err := t.Dial(p.Port)
		if err != nil {
			result <- errNotListening
			return
		}
		_ = conn.Close() // nothing was sent
		result <- nil
	}()
	select {
	case err := <-result:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// get does what the kubelet does: it accepts any certificate, follows redirects on the same server, and takes 200 to 399 as success.
func (p Probe) get(ctx context.Context, t Target) error {
	client := http.Client{
		Transport: &http.Transport{
			DialContext: func(context.Context, string, string) (net.Conn, error) {
				conn, err := t.Dial(p.Port)
				if err != nil {
					return nil, errNotListening
				}
				return conn, nil
			},
			TLSClientConfig:   &tls.Config{InsecureSkipVerify: true},
			DisableKeepAlives: true,
		},
		CheckRedirect: func(next *http.Request, earlier []*http.Request) error {
			if next.URL.Host != earlier[0].URL.Host {
				return http.ErrUseLastResponse
			}
			if len(earlier) >= maxRedirects {
				return errors.New("too many redirects")
			}
			return nil
		},
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, p.URL, nil)
	if err != nil {
		return err
	}
	request.Header.Set("Accept", "*/*")
	request.Header.Set("User-Agent", "kube-probe/hopcheck") // programs leave such requests out of their logs
	response, err := client.Do(request)
	if err != nil {
		return errors.Unwrap(err) // without the URL
	}
	defer response.Body.Close()
	_, _ = io.CopyN(io.Discard, response.Body, maxBodyBytes) // or the program would log a broken pipe
	if response.StatusCode < http.StatusOK || response.StatusCode >= http.StatusBadRequest {
		return fmt.Errorf("status %d", response.StatusCode)
	}
	return nil
}

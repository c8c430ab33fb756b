package request

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/input"
)

// Dial connects to the program under test. Its error is [ErrNotListening] as long as it may help to wait.
type Dial func() (net.Conn, error)

// ErrNotListening is an error of a [Dial].
var ErrNotListening = errors.New("the program does not listen")

const (
	timeout    = 30 * time.Second // until a caller closes its connection
	shownBytes = 200              // of the body of a refusal
)

// Send sends the request with the ID and the headers of a, once and on a new connection. Its Value is the body, unless
// the template has one.
//
// The outcome is [model.Done] for 2xx. Any other response does not say how much was done, so it is [model.Unknown].
// status is such as "202 Accepted", for a refusal with the beginning of its body, and "" if no response came.
func (t Template) Send(dial Dial, a engine.Ask) (o model.Outcome, status string) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	req, err := t.fill(ctx, a)
	if err != nil {
		return model.NotDone, "nothing: " + err.Error()
	}
	conn, err := dial()
	if err != nil {
		return model.NotDone, "nothing: " + err.Error()
	}
	defer conn.Close()
	once := &http.Transport{
		DisableKeepAlives: true,
		DialContext:       func(context.Context, string, string) (net.Conn, error) { return conn, nil },
	}
	resp, err := once.RoundTrip(req)
	if err != nil {
		return model.Unknown, ""
	}
	defer resp.Body.Close()
	// The status counts even if the body breaks off. To close the connection before its end would cancel the handler.
	start, _ := io.ReadAll(io.LimitReader(resp.Body, shownBytes))
	_, _ = io.Copy(io.Discard, resp.Body)
	if status = strings.TrimSpace(resp.Status); resp.StatusCode/100 == 2 {
		return model.Done, status
	}
	if strings.Contains(resp.Header.Get("Content-Type"), "html") {
		start = nil
	}
	if why := cmp.Or(resp.Header.Get("Location"), strings.Join(strings.Fields(string(start)), " ")); why != "" {
		status += " (" + strings.ToValidUTF8(why, "") + ")"
	}
	return model.Unknown, status
}

// Key returns what the request with an ID has for the mark {n}, or else the key of its record if that is its body.
// marked tells these apart.
func (t Template) Key(id string, ofRecord []byte) (key []byte, marked bool) {
	const mark = "{n}"
	switch {
	case strings.Contains(fmt.Sprint(t.Path, t.Header, t.Body), mark):
		return []byte(fillFor(id, mark)), true
	case t.takesRecord():
		return ofRecord, false
	}
	return nil, false
}

func fillFor(id, text string) string {
	n, _ := strconv.Atoi(id[max(len(id)-2, 0):]) // only these digits are the same in all live runs
	return input.Fill(text, id, n)
}

func (t Template) fill(ctx context.Context, a engine.Ask) (*http.Request, error) {
	with, body := func(text string) string { return fillFor(a.ID, text) }, a.Value
	if !t.takesRecord() {
		body = []byte(with(t.Body))
	}
	req, err := http.NewRequestWithContext(ctx, t.Method, "http://"+t.Host+with(t.Path), bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	for name, values := range t.Header {
		for _, value := range values {
			req.Header.Add(name, with(value))
		}
	}
	for _, h := range a.Headers {
		req.Header.Add(h.Key, string(h.Value))
	}
	if req.Header.Get("Content-Type") == "" && json.Valid(body) {
		req.Header.Set("Content-Type", "application/json")
	}
	req.Host = cmp.Or(req.Header.Get("Host"), req.Host)
	return req, nil
}

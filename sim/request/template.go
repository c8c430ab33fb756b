package request

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/hopcheck/hopcheck/sim/input"
	"github.com/hopcheck/hopcheck/sim/rows"
	"github.com/hopcheck/hopcheck/sim/support/secret"
)

// Template describes requests. Path, Header and Body may have the marks of [input.Fill].
type Template struct {
	Method string
	// Host is only sent as a header. Requests always go to the program under test, at Port, which may be "".
	Host, Port string
	Path       string // with the query
	Header     http.Header
	Body       string // "": the value of a record
}

var (
	firstLine  = regexp.MustCompile(`^([A-Za-z]+)\s+(?:(\w+)://)?([^/\s]*)(/\S*)?(?:\s+HTTP/[\d.]+)?$`)
	headerLine = regexp.MustCompile(`^([\w.-]+):\s*([^\x00-\x1f]*)$`)
	variable   = regexp.MustCompile(`\{\{\s*[\w$.-]+\s*\}\}`)
	// afterBody fits what editors do with the response: a script, a file to save it in, or a link to an earlier one.
	afterBody = regexp.MustCompile(`^(>\s*\{%|> +\S+\.js$|>>!? +\S+\.\w+$|<> +\S+$|\?\? +(status|header|body|js|duration) )`)
	// elsewhere fits a script that prepares the request, and a body that is in another file.
	elsewhere = regexp.MustCompile(`^<(\s*\{%|(@\w*)? +[^<>]*[./][^<>]*$)`)
)

// Parse reads one request in the form of an .http file: a line such as "POST /orders" or "POST :8080/orders", headers,
// an empty line, and the body. Only the first line is needed. Comments before the body begin with # or //. A script
// that handles the response is left out.
func Parse(text string) (t Template, err error) {
	if !utf8.ValidString(text) || strings.Contains(text, "\x00") {
		return t, errors.New("the text is not UTF-8")
	}
	lines := strings.Split(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(strings.TrimPrefix(text, "\ufeff")), "\n")
	var body []string
	ended, handles := false, false
	for i, whole := range lines {
		switch line := strings.TrimSpace(whole); {
		case t.Method != "" && strings.HasPrefix(line, "###"):
			ended = true
		case body == nil && (strings.HasPrefix(line, "#") || strings.HasPrefix(line, "//")), line == "" && t.Method == "":
		case ended && line != "":
			err = errors.New("a second request: keep only one")
		case handles, t.Method != "" && afterBody.MatchString(line):
			handles = true
		case elsewhere.MatchString(line):
			err = errors.New("scripts and other files are not read: write the whole request here")
		case variable.MatchString(line):
			err = fmt.Errorf("%s has no value: write the value, or {id} for the ID", variable.FindString(line))
		case t.Method == "":
			err = t.readFirst(line)
		case body != nil || line == "":
			body = append(body, whole)
		default:
			err = t.readHeader(line)
		}
		if err != nil {
			return t, fmt.Errorf("line %d: %w", i+1, err)
		}
	}
	t.Body = bodyOf(body, t.Header.Get("Content-Type"))
	switch {
	case t.Method == "":
		return t, t.readFirst("")
	case !t.takesRecord() && !t.hasID():
		return t, errors.New("the request has no {id}, {uuid} or {int} where its ID belongs")
	}
	return t, nil
}

var formBreak = regexp.MustCompile(`\s*\n\s*&\s*|\s*&\s*\n\s*`)

// bodyOf joins lines as their content type needs it, whatever line ends the file has.
func bodyOf(lines []string, contentType string) string {
	switch body, kind := strings.TrimSpace(strings.Join(lines, "\n")), strings.ToLower(contentType); {
	case body == "":
		return ""
	case strings.HasPrefix(kind, "multipart/"):
		return strings.ReplaceAll(body+"\n", "\n", "\r\n")
	case strings.Contains(kind, "x-www-form-urlencoded"):
		return formBreak.ReplaceAllString(body, "&")
	case strings.Contains(kind, "ndjson"):
		return body + "\n"
	default:
		return body
	}
}

func (t *Template) readFirst(line string) error {
	m := firstLine.FindStringSubmatch(line)
	if m == nil || m[4] == "" && !strings.Contains(m[3], ":") {
		return fmt.Errorf(`want a method and a path, such as "POST /orders" or "POST :8080/orders", not %.60q`, line)
	}
	if m[2] != "" && m[2] != "http" {
		return fmt.Errorf("requests are sent by http, not by %s", m[2])
	}
	u, err := url.Parse("http://" + m[3] + m[4])
	if err != nil {
		return errors.Unwrap(err)
	}
	if port, err := strconv.ParseUint(u.Port(), 10, 16); u.Port() != "" && (err != nil || port == 0) {
		return fmt.Errorf("there is no port %s", u.Port())
	}
	if u.User != nil {
		return errors.New("put the login into a header Authorization")
	}
	*t = Template{Method: strings.ToUpper(m[1]), Host: u.Host, Port: u.Port(), Path: m[4], Header: http.Header{}}
	if u.Hostname() == "" {
		t.Host = "localhost" + t.Host
	}
	return nil
}

func (t *Template) readHeader(line string) error {
	m := headerLine.FindStringSubmatch(line)
	if m == nil {
		return errors.New(`want a header, such as "Accept: */*", or an empty line before the body`)
	}
	t.Header.Add(m[1], m[2])
	return nil
}

func (t Template) hasID() bool {
	text := fmt.Sprint(t.Path, t.Header, t.Body)
	return input.Fill(text, rows.ID(0), 0) != input.Fill(text, rows.ID(1), 0)
}

// takesRecord reports whether the body is the value of a record.
func (t Template) takesRecord() bool {
	return t.Body == "" && t.Method != http.MethodGet && t.Method != http.MethodHead
}

// String returns the method and the path. It leaves out the query, which may have a secret.
func (t Template) String() string {
	path, _, _ := strings.Cut(t.Path, "?")
	return t.Method + " /" + secret.Known(strings.TrimPrefix(path, "/"))
}

package registry

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strings"

	"github.com/twmb/franz-go/pkg/sr"
	"github.com/twmb/franz-go/pkg/sr/srfake"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
)

// server is the registry of one run. It adds to srfake what Confluent's clients need.
type server struct{ fake *srfake.Registry }

func newServer() server { return server{srfake.NewRegistry()} }

// register adds a file under the subject of each of Confluent's naming strategies, and its imports under their names.
func (s server) register(f file) (id int, err error) {
	versions := make(map[string]int)
	for i, p := range f.parts {
		schema, subjects := sr.Schema{Type: f.kind, Schema: p.text}, []string{p.name}
		for _, name := range p.imports {
			schema.References = append(schema.References, sr.SchemaReference{Name: name, Subject: name, Version: versions[name]})
		}
		if i == len(f.parts)-1 {
			subjects = f.subjects()
		}
		for _, subject := range subjects {
			if id, versions[p.name], err = s.fake.RegisterSchema(subject, schema); err != nil {
				return 0, err
			}
		}
	}
	return id, nil
}

func (f file) subjects() []string {
	switch {
	case f.Topic == "":
		return []string{f.name}
	case f.Key:
		return []string{f.name, f.Topic + "-" + f.name, f.Topic + "-key"}
	}
	return []string{f.name, f.Topic + "-" + f.name, f.Topic + "-value"}
}

// decoder returns one that needs no network.
func (s server) decoder() *Decoder {
	return &Decoder{options: []sr.ClientOpt{sr.HTTPClient(&http.Client{Transport: s})}}
}

// RoundTrip answers as srfake does.
func (s server) RoundTrip(req *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	s.fake.Handler().ServeHTTP(w, req)
	return w.Result(), nil
}

var (
	// basePath is that of a registry behind a gateway, or of Apicurio's: /apis/ccompat/v7.
	basePath = regexp.MustCompile(`^(.*?)/(subjects|schemas|config|mode|contexts|compatibility|associations)(/|$)`)
	lookup   = regexp.MustCompile(`^/subjects/[^/]+$`)
	versions = regexp.MustCompile(`^/subjects/[^/]+/versions$`)
)

func (s server) ServeHTTP(w http.ResponseWriter, req *http.Request) {
	if base := basePath.FindStringSubmatch(req.URL.Path); base != nil {
		req.URL.Path, req.URL.RawPath = req.URL.Path[len(base[1]):], strings.TrimPrefix(req.URL.RawPath, base[1])
	}
	if req.Method == http.MethodPost && lookup.MatchString(req.URL.EscapedPath()) {
		s.admit(req)
	}
	answer := httptest.NewRecorder()
	s.fake.Handler().ServeHTTP(answer, req)
	status, body := answer.Code, answer.Body.Bytes()
	switch {
	case req.URL.Path == "/":
		status, body = http.StatusOK, []byte("{}")
	case status == http.StatusNotFound && !json.Valid(body): // newer clients ask for more, and read this answer
		body = []byte(`{"error_code":404,"message":"HTTP 404 Not Found"}`)
	case req.Method == http.MethodPost && status == http.StatusOK && versions.MatchString(req.URL.EscapedPath()):
		body = s.registered(strings.TrimSuffix(strings.TrimPrefix(req.URL.Path, "/subjects/"), "/versions"), body)
	case req.URL.Query().Get("format") == "serialized":
		body = s.serialized(req, body)
	}
	w.Header().Set("Content-Type", "application/vnd.schemaregistry.v1+json")
	w.WriteHeader(status)
	_, _ = w.Write(body) // the program may be dead
}

// registered adds the GUID to the ID of a new schema, as Confluent's registry does since version 8. A serializer needs it
// to name the schema in a header.
func (s server) registered(subject string, body []byte) []byte {
	var schema struct {
		ID   int    `json:"id"`
		GUID string `json:"guid,omitempty"`
	}
	_ = json.Unmarshal(body, &schema) // srfake has written both
	found := httptest.NewRecorder()
	path := fmt.Sprintf("/schemas/ids/%d?subject=%s", schema.ID, url.QueryEscape(subject))
	s.fake.Handler().ServeHTTP(found, httptest.NewRequest(http.MethodGet, path, nil))
	_ = json.Unmarshal(found.Body.Bytes(), &schema)
	body, _ = json.Marshal(schema)
	return body
}

// admit registers the schema that a request looks up. A program with auto.register.schemas=false expects that its
// deployment has done so.
func (s server) admit(req *http.Request) {
	body, _ := io.ReadAll(req.Body) // srfake refuses what is left of it
	req.Body = io.NopCloser(bytes.NewReader(body))
	var schema sr.Schema
	if json.Unmarshal(body, &schema) == nil {
		_, _, _ = s.fake.RegisterSchema(strings.TrimPrefix(req.URL.Path, "/subjects/"), schema) // or the lookup fails
	}
}

// serialized turns the .proto file in a response into a descriptor in base64. Any other response stays as it is.
func (s server) serialized(req *http.Request, body []byte) []byte {
	var schema sr.Schema
	var fields map[string]any
	client, err := sr.NewClient(s.decoder().options...)
	if err != nil || json.Unmarshal(body, &schema) != nil || json.Unmarshal(body, &fields) != nil {
		return body
	}
	c, err := compileFrom(req.Context(), client, schema)
	compiled, ok := c.(protobufCodec)
	if err != nil || !ok || len(compiled.guessed) > 0 {
		return body
	}
	data, err := proto.Marshal(protodesc.ToFileDescriptorProto(compiled.file))
	if err == nil {
		fields["schema"] = base64.StdEncoding.EncodeToString(data)
		body, _ = json.Marshal(fields) // they came from JSON
	}
	return body
}

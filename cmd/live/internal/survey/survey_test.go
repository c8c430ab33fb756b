package survey

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/sirupsen/logrus"
	"go.yaml.in/yaml/v3"

	"github.com/hopcheck/hopcheck/model"
)

func TestMain(m *testing.M) {
	logrus.SetOutput(io.Discard) // as live init does
	m.Run()
}

// Each file of testdata is a repository, with "-- PATH" before each of its files. The last is the proposal.
func TestPropose(t *testing.T) {
	t.Setenv("FROM_SHELL", "hunter2")
	cases, _ := filepath.Glob("testdata/*.txt")
	for _, name := range cases {
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		files, want, _ := strings.Cut(string(text), "\n-- hopcheck.yaml\n")
		for _, form := range []struct{ start, end string }{{"", "\n"}, {"\ufeff", "\r\n"}} {
			texts := make(map[string]string)
			for _, file := range strings.Split(files, "\n-- ")[1:] {
				path, text, _ := strings.Cut(file, "\n")
				texts[path] = form.start + strings.ReplaceAll(text+"\n", "\n", form.end)
			}
			root := writeRepository(t, texts)
			got, err := Propose(t.Context(), root, nil, noAnswer)
			if diff := cmp.Diff(want, got.Text); err != nil || diff != "" || strings.Contains(got.Text, "hunter2") {
				t.Errorf("%s with %q: %v\n%s", name, form, err, diff)
			}
		}
	}
}

func noAnswer(string) string { return "" }

// writeRepository returns a new folder with some files.
func writeRepository(t *testing.T, files map[string]string) string {
	t.Helper()
	root := filepath.Join(t.TempDir(), "shop")
	for name, text := range files {
		path := filepath.Join(root, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(text), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	return root
}

// TestOddNames has a control character in each text that reaches a note, a question or a comment.
func TestOddNames(t *testing.T) {
	const odd, inYAML, escaped = "\x1b[31m\n::x\u202e", `\e[31m\n::x\u202e`, `\x1b[31m\n::x\u202e`
	root := writeRepository(t, map[string]string{
		"compose.yaml": `services:
  a: {build: a, command: [python, "` + inYAML + `"], environment: {TOPIC: "` + inYAML + `", "EMPTY` + inYAML + `": ""}}
  b: {build: b}
  other: {image: "cassandra` + inYAML + `"}`,
		"a/main.py": "from kafka import KafkaConsumer", "b/main.py": "from kafka import KafkaConsumer",
		"a" + odd + ".avsc": "", "b.avsc": "", odd + "/compose.yaml": "[",
	})
	var said []string
	got, err := Propose(t.Context(), root, nil, func(question string) string { said = append(said, question); return "" })
	all := strings.Join(append(said, got.Notes...), " ")
	if err != nil || model.Printable(all) != all || strings.Count(all, escaped) != 5 {
		t.Errorf("want each of five names escaped once: %q, %v", all, err)
	}
	var read struct {
		Programs map[string]struct{ Env map[string]string }
	}
	if err := yaml.Unmarshal([]byte(got.Text), &read); err != nil || read.Programs["a"].Env["TOPIC"] != odd {
		t.Errorf("%v, %+v in\n%s", err, read, got.Text)
	}
}

package survey

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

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
			root := filepath.Join(t.TempDir(), "shop")
			for _, file := range strings.Split(files, "\n-- ")[1:] {
				path, text, _ := strings.Cut(file, "\n")
				path = filepath.Join(root, path)
				_ = os.MkdirAll(filepath.Dir(path), 0o700)
				if err := os.WriteFile(path, []byte(form.start+strings.ReplaceAll(text+"\n", "\n", form.end)), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			got, err := Propose(t.Context(), root, nil, func(string) string { return "" })
			if diff := cmp.Diff(want, got.Text); err != nil || diff != "" || strings.Contains(got.Text, "hunter2") {
				t.Errorf("%s with %q: %v\n%s", name, form, err, diff)
			}
		}
	}
}

func TestWithoutSecret(t *testing.T) {
	for given, want := range map[string]string{
		"DB_PASS=a": "dummy", "stripe.key=a": "dummy", "JWT_SECRET_2=a": "dummy", "A=-----BEGIN X": "dummy",
		"A=9f86d081884c7d659a2f": "dummy", "A=123e4567-e89b-12d3-a456-426614174000": "dummy",
		"PASSWORD_DB=a": "dummy", "TOPIC_API_KEY=a": "dummy", "DB_PASSWORD_USER=a": "dummy", "KAFKA_SECRET_BROKER=a": "dummy",

		"A=postgres://ann:p@s/s#@db/x?sslmode=disable": "postgres://ann:dummy@db/x?sslmode=disable",
		"A=jdbc:mysql://db/x?password=a&b=c":           "jdbc:mysql://db/x?password=dummy&b=c",
		"A=ann:a@tcp(db)/x":                            "ann:dummy@tcp(db)/x",
		"A=Host=db;Password=a;":                        "Host=db;Password=dummy;",
		`A=Plain required password="a b";`:             `Plain required password="dummy";`,
		"A=https://a@example.com/1?appid=a":            "https://dummy@example.com/1",
		"A=https://hooks.example.com/a/b":              "https://hooks.example.com/dummy",
		"=node app.js --token a":                       "node app.js --token dummy",

		"AUTH_URL=http://auth:81/v1": "", "AUTH_ENABLED=false": "", "TOKEN_TOPIC=tokens": "", "PASSENGER_LIMIT=4": "",
		"KEY_SERIALIZER=a.ByteArraySerializer": "", "PASSWORD_RESET_TOPIC=resets": "",
	} {
		name, value, _ := strings.Cut(given, "=")
		if want == "" {
			want = value
		}
		if got := withoutSecret(name, value); got != want {
			t.Errorf("%s becomes %s, want %s", given, got, want)
		}
	}
}

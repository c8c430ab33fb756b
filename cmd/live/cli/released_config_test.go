package cli

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/hopcheck/hopcheck/cmd/live/internal/cluster/target"
)

// TestReleasedConfig reads the files in testdata/released/config/RELEASE, which together have each key of that release.
// NAME.yaml must mean the same as NAME.args, which has a word on each line: variables, flags, "--" and the program.
// init.yaml is the hopcheck.yaml that `live init` of that release wrote.
func TestReleasedConfig(t *testing.T) {
	releases, _ := filepath.Glob("testdata/released/config/*")
	if len(releases) == 0 {
		t.Fatal("no release has files")
	}
	for _, dir := range releases {
		keys := map[string]bool{"help": true, "help-all": true, "config": true, "only": true} // these mean nothing in a file
		files, _ := filepath.Glob(filepath.Join(dir, "*.yaml"))
		for _, path := range files {
			for key := range meansItsArgs(t, path) {
				keys[key] = true
			}
		}
		facts := textOf(t, filepath.Join("testdata/released", filepath.Base(dir)+".facts"))
		for _, flag := range regexp.MustCompile(`(?m)^flag exec --(\S+)`).FindAllStringSubmatch(facts, -1) {
			if !keys[flag[1]] {
				t.Errorf("no file in %s sets %s", dir, flag[1])
			}
		}
	}
}

// TestReleasedPrograms reads a file with each key that a program can have under `programs:`.
func TestReleasedPrograms(t *testing.T) {
	for _, r := range []struct{ release, build, health string }{
		{"146d2420", "", ""},
		{"83f92f2b", " --build=npm ci", ""},
		{"edbc4de2", " --build=npm ci", ""},
		{"a46f9e86", " --build=npm ci", " --health=test -e ready"},
	} {
		t.Run(r.release, func(t *testing.T) { readsPrograms(t, r.release, r.build, r.health) })
	}
}

func readsPrograms(t *testing.T, release, build, health string) {
	var read pipeline
	if _, err := readConfig(execWith(t, nil), "testdata/released/config/"+release+"/programs/hopcheck.yaml", nil, &read); err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, m := range read.members {
		words := slices.Concat([]string{m.Name + ":"}, m.Env, m.Args)
		m.flags.Visit(func(f *pflag.Flag) { words = append(words, flagWords(f)...) })
		got = append(got, strings.Join(words, " "))
	}
	above, _ := filepath.Abs("..")
	want := []string{
		"orders: LOG_LEVEL=debug python orders.py --migrate=alembic upgrade head --port=8080 --postgres=schema.sql --postgres=migrations " +
			"--postgres-port=15432 --redis=true --redis-port=16379 --request=POST /orders",
		"billing: node billing.js" + build + " --claim=at-least-once --dir=" + above +
			" --from=orders" + health + " --mongodb=empty --mongodb-port=17017 --mysql=empty " +
			`--mysql-port=13306 --record={"order":"{id}"} --replicas=2`,
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

// meansItsArgs compares a file with its command line, and returns the flags that it sets.
func meansItsArgs(t *testing.T, path string) map[string]string {
	words := strings.Split(strings.TrimSpace(textOf(t, strings.TrimSuffix(path, ".yaml")+".args")), "\n")
	first := slices.IndexFunc(words, func(word string) bool { return word[0] == '-' })
	variables := words[:first]
	for _, v := range variables {
		name, _, _ := strings.Cut(v, "=")
		t.Setenv(name, "")
	}
	typed := execWith(t, words[first:])
	want := flagsOf(typed)
	read := execWith(t, nil)
	command, err := readConfig(read, path, nil, new(pipeline))
	if err != nil {
		t.Fatal(err)
	}
	got := flagsOf(read)
	if diff := cmp.Diff(want, got) + cmp.Diff(typed.Flags().Args(), command); diff != "" {
		t.Errorf("%s (-command line +file):\n%s", path, diff)
	}
	for _, v := range variables {
		if !slices.Contains(os.Environ(), v) {
			t.Errorf("%s does not set %s", path, v)
		}
	}
	return got
}

func execWith(t *testing.T, args []string) *cobra.Command {
	t.Setenv(target.ConfigName, "")
	c, _, err := new(program).root().Find([]string{"exec"})
	if err == nil {
		err = c.ParseFlags(args)
	}
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// flagsOf returns the values of the flags that are set.
func flagsOf(c *cobra.Command) map[string]string {
	values := make(map[string]string)
	c.Flags().Visit(func(f *pflag.Flag) {
		if values[f.Name] = f.Value.String(); f.Name == "command-config" {
			values[f.Name] = os.Getenv(target.ConfigName)
		}
	})
	return values
}

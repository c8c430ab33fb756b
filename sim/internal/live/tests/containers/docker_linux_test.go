package containers

import (
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"github.com/hopcheck/hopcheck/sim/internal/live/host/sandbox/sealtest"
)

const root = "../../../../.."

// built is the folder of the programs that TestMain builds.
var built string

func TestMain(m *testing.M) {
	if os.Getenv("HOPCHECK_CONTAINERS") != "" {
		built = must(os.MkdirTemp("", "containers"))
		defer os.RemoveAll(built)
		build("live", root+"/cmd/live", "CGO_ENABLED=0")
		build("billing-static", "./testdata/billing", "CGO_ENABLED=0")
		build("billing-musl", "./testdata/billing", "CGO_ENABLED=1", "CC=musl-gcc")
	}
	m.Run()
}

func build(name, from string, env ...string) {
	cmd := exec.Command("go", "build", "-ldflags=-s", "-o", filepath.Join(built, name), from)
	cmd.Env, cmd.Stderr = append(os.Environ(), env...), os.Stderr
	check(cmd.Run())
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func text(path string) string { return string(must(os.ReadFile(path))) }

// inGuide returns the block of code in some language.
func inGuide(language string) string {
	return regexp.MustCompile("(?s)```" + language + "\n(.*?)```").FindStringSubmatch(text(root + "/docs/guides/containers.md"))[1]
}

// project returns a folder with `live` and some files. Only root can write there.
func project(t *testing.T, files map[string]string) string {
	if built == "" {
		t.Skip("`.ci/more containers` runs this")
	}
	dir := t.TempDir()
	check(os.Chmod(dir, 0o755))
	check(os.Link(filepath.Join(built, "live"), filepath.Join(dir, "live")))
	for name, text := range files {
		check(os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644))
	}
	return dir
}

// dockerRun returns the command of the guide for an image, as it runs in a folder. more are further flags of `docker run`.
func dockerRun(t *testing.T, dir string, c sealtest.Container, more ...string) *exec.Cmd {
	shell := exec.Command("sh", "-c", `docker() { shift && printf '%s\n' "$@"; }; `+inGuide("sh"))
	shell.Dir = dir
	words := strings.Split(strings.TrimSpace(string(must(shell.Output()))), "\n")

	fl := pflag.NewFlagSet("docker run", pflag.ContinueOnError)
	fl.SetInterspersed(false)
	fl.Bool("rm", false, "")
	fl.IntVar(&c.User, "user", 0, "")
	fl.StringVarP(&c.Dir, "workdir", "w", "/", "")
	volume, entry, host := fl.StringP("volume", "v", "", ""), fl.String("entrypoint", "", ""), fl.String("add-host", "", "")
	check(fl.Parse(append(more, words...)))

	outside, inside, _ := strings.Cut(*volume, ":")
	name, address, _ := strings.Cut(*host, ":")
	c.Volumes, c.Args = map[string]string{inside: outside}, append([]string{*entry}, fl.Args()[1:]...)
	files := map[string]string{"/etc/hosts": "127.0.0.1 localhost\n" + address + " " + name + "\n", "/etc/resolv.conf": "nameserver 127.0.0.1\n"}
	maps.Copy(files, c.Files)
	c.Files, c.Env = files, append([]string{"HOME=/"}, c.Env...)
	return c.Command(t)
}

// debian has the programs of this machine, its Python with some drivers, and a program in /app.
func debian(app map[string]string) sealtest.Container {
	python := os.Getenv("VIRTUAL_ENV")
	c := sealtest.Container{
		Image: map[string]string{python: python}, Tmp: true, Env: []string{"PATH=" + python + "/bin:/usr/bin:/bin:/opt/mongodb/bin"},
		Files: map[string]string{"/etc/passwd": "root:x:0:0::/:/bin/sh\napp:x:1000:1000::/:/bin/sh\nnobody:x:65534:65534::/:/bin/false\n"},
	}
	for _, dir := range []string{"/usr", "/bin", "/lib", "/lib64", home(python + "/bin/python"), linkedHome(python + "/bin/python3")} {
		if _, err := os.Stat(dir); err == nil {
			c.Image[dir] = dir
		}
	}
	c.Image["/opt/mongodb"] = home("mongod")
	for name, text := range app {
		c.Files["/app/"+name] = text
	}
	return c
}

// linkedHome is like home for the target of a link, whose path may have further links.
func linkedHome(link string) string { return filepath.Dir(filepath.Dir(must(os.Readlink(link)))) }

// home returns the folder above the bin of a program.
func home(program string) string {
	return filepath.Dir(filepath.Dir(must(filepath.EvalSymlinks(must(exec.LookPath(program))))))
}

// scratch has only a static program: no shell, no users and no /tmp.
func scratch() sealtest.Container {
	return sealtest.Container{Image: map[string]string{"/billing": filepath.Join(built, "billing-static")}, Env: []string{"PATH=/bin"}}
}

// likeAlpine has musl, a program that is linked with it, and BusyBox as its shell.
func likeAlpine() sealtest.Container {
	musl, busybox := must(filepath.Glob("/lib/ld-musl-*.so.1"))[0], must(exec.LookPath("busybox"))
	return sealtest.Container{Tmp: true, Env: []string{"PATH=/bin"}, Image: map[string]string{
		"/billing": filepath.Join(built, "billing-musl"), musl: musl, "/bin/sh": busybox, "/bin/sleep": busybox,
	}}
}

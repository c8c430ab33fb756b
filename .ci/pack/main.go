// Command pack puts the program live into a wheel and an npm package, for .ci/dist:
//
//	pack OS/ARCH VERSION FROM INTO
//
// The folder FROM has the program and its licences. Both packages install the program itself, with no launcher: see
// docs/decisions/installation.md.
package main

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

const summary, license = "Tells what a Kafka program guarantees under faults", "Apache-2.0"

// platform is a target of Go, as npm and pip name it.
type platform struct{ os, cpu, wheelTags string }

// On Linux, the program needs no C library. Go 1.27 needs macOS 13.
var platforms = map[string]platform{
	"linux/amd64":  {"linux", "x64", "manylinux2014_x86_64.musllinux_1_1_x86_64"},
	"linux/arm64":  {"linux", "arm64", "manylinux2014_aarch64.musllinux_1_1_aarch64"},
	"darwin/amd64": {"darwin", "x64", "macosx_13_0_x86_64"},
	"darwin/arm64": {"darwin", "arm64", "macosx_13_0_arm64"},
}

type file struct {
	name string
	mode fs.FileMode
	data []byte
}

// release is what both packages carry.
type release struct {
	platform
	version  string
	program  []byte
	licenses []file
}

func main() {
	if len(os.Args) != 5 {
		fmt.Fprintln(os.Stderr, "usage: pack OS/ARCH VERSION FROM INTO")
		os.Exit(2)
	}
	if err := pack(os.Args[1], os.Args[2], os.Args[3], os.Args[4]); err != nil {
		fmt.Fprintln(os.Stderr, "pack:", err)
		os.Exit(1)
	}
}

func pack(target, version, from, into string) error {
	r := release{platform: platforms[target], version: version}
	if r.os == "" {
		fmt.Printf("%s gets no wheel and no npm package\n", target)
		return nil
	}
	if err := r.read(os.DirFS(from)); err != nil {
		return fmt.Errorf("%s: %w", from, err)
	}
	for _, build := range []func() (file, error){r.wheel, r.npm} {
		f, err := build()
		if err == nil {
			err = os.WriteFile(filepath.Join(into, f.name), f.data, f.mode)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (r *release) read(from fs.FS) (err error) {
	if r.program, err = fs.ReadFile(from, "live"); err != nil {
		return err
	}
	return fs.WalkDir(from, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || name != "LICENSE" && !strings.HasPrefix(name, "licenses/") {
			return err
		}
		data, err := fs.ReadFile(from, name)
		r.licenses = append(r.licenses, file{name, 0o644, data})
		return err
	})
}

package pythonlines

import (
	_ "embed"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/sim/internal/util/environ"
)

var (
	//go:embed sitecustomize.py
	sitecustomize []byte
	//go:embed hopcheck_probe.py
	probeScript []byte
)

// Probe is what all runs of a test load into Python. The zero value observes nothing.
type Probe struct {
	// Scripts is the folder for PYTHONPATH.
	Scripts string `json:"scripts"`
	// Project has the absolute paths of the folders with the user's code.
	Project []string `json:"project"`
}

// Install writes the scripts into a new folder, whose path is absolute.
func Install(dir string, project []string) (Probe, error) {
	err := errors.Join(
		os.Mkdir(dir, 0o700),
		os.WriteFile(filepath.Join(dir, "sitecustomize.py"), sitecustomize, 0o600),
		os.WriteFile(filepath.Join(dir, "hopcheck_probe.py"), probeScript, 0o600),
	)
	if err != nil {
		return Probe{}, fmt.Errorf("writing the probe for Python: %w", err)
	}
	return Probe{Scripts: dir, Project: project}, nil
}

// IsOn reports whether it observes programs.
func (p Probe) IsOn() bool { return p.Scripts != "" }

// Environment returns the variables of a program, with those that make each of its Python processes append to a record.
func (p Probe) Environment(own []string, to Record) []string {
	const separator = string(os.PathListSeparator)
	path := environ.Prepend(own, "PYTHONPATH", p.Scripts, separator)
	project := strings.Join(p.Project, separator)
	return slices.Concat(own, []string{path, "HOPCHECK_LINES=" + string(to), "HOPCHECK_PROJECT=" + project})
}

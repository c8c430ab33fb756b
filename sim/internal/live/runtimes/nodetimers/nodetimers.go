// Package nodetimers lets the idle timers of KafkaJS wait longer. Each timer needs a jump of the clock, and these two would need
// twenty for each second. The clock would also take the program for one that polls, and stretch its own sleeps.
//
// A request then times out up to a second late, and one that a broker has throttled may wait that much longer.
package nodetimers

import (
	_ "embed"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/hopcheck/hopcheck/sim/internal/util/environ"
)

//go:embed timers.js
var source []byte

// Script is the path of the file that Node loads. The zero value changes nothing.
type Script string

// Install writes the script into a folder.
func Install(dir string) (Script, error) {
	path := filepath.Join(dir, "timers.cjs")
	if err := os.WriteFile(path, source, 0o600); err != nil {
		return "", fmt.Errorf("writing the script for Node: %w", err)
	}
	return Script(path), nil
}

// launchers are the commands that get the script. A shell does not, because its script may rely on an empty NODE_OPTIONS.
var launchers = []string{"node", "nodejs", "npm", "pnpm", "yarn"}

// Environment returns that of a command, with the script if it starts Node.
func (s Script) Environment(command, own []string) []string {
	if s == "" || !slices.Contains(launchers, filepath.Base(command[0])) {
		return own
	}
	return append(slices.Clip(own), environ.Prepend(own, "NODE_OPTIONS", fmt.Sprintf("--require %q", s), " "))
}

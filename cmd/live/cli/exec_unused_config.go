package cli

import (
	"cmp"
	"fmt"
	"os"
	"slices"

	"github.com/hopcheck/hopcheck/cmd/live/internal/config/options"
	"github.com/hopcheck/hopcheck/cmd/live/internal/host/place"
)

// unusedConfig returns the warning for a hopcheck.yaml that a command has turned off, and the existing folders of its `state`.
// The command is most likely the same program, and would change the user's files there.
func unusedConfig() (warning string, state []string) {
	warning = fmt.Sprintf("%s is not used, because the command line names a program. To use its claims and settings, add --config %[1]s. "+
		"To ignore it without this warning, add --config ''", usualConfig)
	state, err := stateOfConfig(usualConfig)
	if err != nil {
		warning += fmt.Sprintf(". If it has `state`, those folders are not protected: %v", err)
	}
	return warning, slices.DeleteFunc(state, func(path string) bool {
		_, missing := os.Stat(path)
		return missing != nil
	})
}

// stateOfConfig returns the places of `state` in a file. It sets no flag of this test, and no variable.
func stateOfConfig(path string) (all []string, _ error) {
	other := new(program)
	fl := other.execCommand().Flags()
	fl.AddFlagSet(other.root().PersistentFlags())
	file, err := options.Read(path, fl, "command-config")
	var several pipeline
	if err = cmp.Or(err, several.read(path)); err != nil || !fl.Changed("state") {
		return nil, err
	}
	var programs []place.From
	for _, m := range several.members {
		programs = append(programs, place.From{Dir: m.Dir, Env: append(file.Variables(), m.Env...)})
	}
	if programs == nil {
		programs = []place.From{{Dir: fl.Lookup("dir").Value.String(), Env: file.Variables()}}
	}
	for i, from := range programs {
		if programs[i].Dir, err = place.Of(from.Dir, place.From{Env: from.Env}); err != nil {
			return nil, fmt.Errorf("dir %s: %w", from.Dir, err)
		}
	}
	state, _ := fl.GetStringArray("state") // it has that type
	for _, typed := range state {
		places, err := place.OfPrograms(typed, programs)
		if err != nil {
			return nil, fmt.Errorf("state %s: %w", typed, err)
		}
		all = append(all, places...)
	}
	return all, nil
}

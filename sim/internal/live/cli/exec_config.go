package cli

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/hopcheck/hopcheck/sim/internal/drive/campaign"
	"github.com/hopcheck/hopcheck/sim/internal/explain/cover"
	"github.com/hopcheck/hopcheck/sim/internal/live/config/options"
	"github.com/hopcheck/hopcheck/sim/internal/live/exec"
	programs "github.com/hopcheck/hopcheck/sim/internal/live/run/program"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/runner"
	"github.com/hopcheck/hopcheck/sim/internal/terminal/exit"
)

// Where a repository has the options of `live exec`, and its saved schedules.
const usualConfig, usualSaved = "hopcheck.yaml", "testdata/schedules"

func addProgramStartFlags(fl *pflag.FlagSet, s *exec.StartOptions) {
	fl.DurationVar(&s.Timeout, "start-timeout", exec.StartTimeout, "how long the program may need until it takes input")
	fl.Uint16Var(&s.Ports.Kafka, "kafka-port", programs.UsualPorts.Kafka, "port of localhost at which the program expects Kafka, 0 for none")
	fl.Uint16Var(&s.Ports.S3, "s3-port", programs.UsualPorts.S3, "port of localhost at which the program expects S3, 0 for none")
	fl.StringVar(&s.CAFile, "ca-file", "", "where to write the CA of the test's servers, if the program uses TLS and reads a CA from a file")
}

// withConfig lets exec take its flags, its program and saved schedules from files.
func (p *program) withConfig(c *cobra.Command, t *exec.Program, o *runner.Options, several *pipeline) {
	fl, run := c.Flags(), c.RunE
	path := fl.String("config", "", "YAML file with flags, the command and its env (default: "+usualConfig+", if no program is named)")
	fl.StringVar(&several.only, "only", "", "test only this `program` of the file's pipeline")
	fl.StringVar(&several.dir, "dir", "", "`folder` in which the command, the build and the migrations run")
	saved := fl.String("saved", usualSaved, "folder with schedules that run first")
	_ = fl.SetAnnotation("claim", options.Commas, nil) // these flags exist
	_ = fl.SetAnnotation("with", options.Commas, nil)
	// The other paths wait for the variables of the file.
	c.PersistentPreRunE = func(*cobra.Command, []string) error { return placeFlag(fl, fl.Lookup("config"), nil) }
	c.RunE = func(c *cobra.Command, args []string) (err error) {
		if _, err := os.Stat(usualConfig); err == nil && len(args) == 0 {
			_ = fl.Set("config", cmp.Or(*path, usualConfig))
		} else if err == nil && !fl.Changed("config") {
			several.omissions = []cover.Omission{{
				What: "the claims and settings of " + usualConfig, Why: "--config " + usualConfig, Kind: cover.NeedsSetting,
			}}
		}
		if p.commandIsInFile = len(args) == 0; *path != "" {
			if args, err = readConfig(c, *path, args, several); err != nil {
				return exit.Wrong("%w", err)
			}
		} else if err := unused(fl, "without a file that has `programs:`", "only"); err != nil {
			return err
		}
		if err := cmp.Or(placeFlags(fl), several.findDir()); err != nil {
			return exit.Wrong("%w", err)
		}
		if len(args) == 0 && !several.whole() {
			return exit.Wrong("no program: live exec -- python billing.py, or `command:` in %s", cmp.Or(*path, usualConfig))
		}
		if *saved != "" && !fl.Changed("schedule") {
			o.Saved, err = campaign.LoadSaved(*saved, programs.World)
			if err != nil && (fl.Changed("saved") || !errors.Is(err, fs.ErrNotExist)) {
				return exit.Wrong("saved schedules: %w", err)
			}
		}
		return run(c, args)
	}
}

// replacing are flags of the command line, and the keys of a file that they replace beside their own.
var replacing = map[string][]string{
	"schedule": ofCampaign, "kills": {"for"}, "for": {"kills"}, "record": {"input", "id"}, "input": {"record"},
}

// readConfig sets the flags and the variables of a file, and returns the program. The command line wins.
func readConfig(c *cobra.Command, path string, args []string, several *pipeline) (_ []string, err error) {
	var ignored []string
	alone := new(member)
	if err = several.read(path); err == nil && several.only != "" {
		alone, ignored, err = several.alone(c.Flags())
	}
	if err != nil {
		return nil, err
	}
	c.Flags().Visit(func(f *pflag.Flag) { ignored = slices.Concat(ignored, replacing[f.Name]) })
	file, err := options.Read(path, c.Flags(), ignored...)
	if err != nil {
		return nil, err
	}
	several.warnings, several.guesses = append(file.Warnings, several.warnings...), file.Guesses
	if several.members != nil && c.Flags().Changed("dir") {
		return nil, fmt.Errorf("%s has `programs:`, so give each one its dir there", path)
	}
	if options.Has(c.Flags().Lookup("only"), options.FromFile) {
		return nil, fmt.Errorf("%s: give --only on the command line", path)
	}
	if several.members != nil && file.Command != nil || several.whole() && (len(args) > 0 || c.Flags().Changed("replicas")) {
		return nil, fmt.Errorf("%s has `programs:`, so give each one its command and its replicas there", path)
	}
	for _, v := range alone.Env {
		name, value, _ := strings.Cut(v, "=")
		file.Env[name] = value
	}
	for name, value := range file.Env { // not in the manifest of a run, because they may be secrets
		if err := os.Setenv(name, value); err != nil {
			return nil, err
		}
	}
	if len(args) == 0 {
		args = slices.Concat(file.Command, alone.Args)
	}
	return args, cmp.Or(several.placeMembers(), c.ValidateFlagGroups())
}

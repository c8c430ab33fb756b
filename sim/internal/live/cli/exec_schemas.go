package cli

import (
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/pflag"

	"github.com/hopcheck/hopcheck/sim/internal/live/exec"
	"github.com/hopcheck/hopcheck/sim/internal/terminal/exit"
	"github.com/hopcheck/hopcheck/sim/registry"
)

// schemaFlags are those of the schema registry of `live exec`.
type schemaFlags struct {
	values, keys []string
	bare         bool
	port         string
}

const usualRegistry = "8081"

func (f *schemaFlags) add(fl *pflag.FlagSet) {
	fl.StringArrayVar(&f.values, "schema", nil, "`[TOPIC=]FILE` with the schema of the values, by which JSON input is encoded: "+
		"order.avsc, shop.proto#Order, or a JSON Schema")
	fl.StringArrayVar(&f.keys, "key-schema", nil, "`[TOPIC=]FILE` with the schema of the keys")
	fl.BoolVar(&f.bare, "bare", false, "with --schema or --key-schema: the records do not begin with a schema's ID")
	fl.StringVar(&f.port, "registry", "", "`PORT` at which the program expects its schema registry if it ignores "+
		"SCHEMA_REGISTRY_URL (default "+usualRegistry+" with --schema). off: no registry")
}

// fileAndMessage splits shop.proto#Order.
func fileAndMessage(text string) (file, message string) {
	if file, message, found := strings.Cut(text, ".proto#"); found {
		return file + ".proto", message
	}
	return text, ""
}

func (f *schemaFlags) setOn(t *exec.Program) error {
	var all []registry.Schema
	for i, text := range slices.Concat(f.values, f.keys) {
		s := registry.Schema{Key: i >= len(f.values), Bare: f.bare}
		text, s.Message = fileAndMessage(text)
		s.Topic, s.File = topicAndFile(text)
		all = append(all, s)
	}
	port := f.port
	switch number, err := strconv.ParseUint(port, 10, 16); {
	case f.bare && all == nil:
		return exit.Wrong("--bare needs --schema or --key-schema")
	case port == "off" && all == nil:
		return nil
	case port != "" && (err != nil || number == 0):
		return exit.Wrong("--registry: want a port such as %s or, without --schema, off", usualRegistry)
	case port == "" && all != nil && !f.bare:
		port = usualRegistry
	}
	t.AddRegistry(all, port)
	return nil
}

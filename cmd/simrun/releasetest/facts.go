package releasetest

import (
	"cmp"
	"encoding"
	"encoding/json"
	"fmt"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/cmd/simrun/exit"
)

// facts is a set of statements on which a script may rely, such as "flag run --seed VALUE".
type facts map[string]bool

var (
	commandList = regexp.MustCompile(`(?s)Available Commands:\n(.*?)\n\n`)
	flagLine    = regexp.MustCompile(`(?m)^  (?:(-\w), |    )(--[\w-]+)( \S)?`)
)

// help adds the flags and subcommands that the help of a command lists. So a deprecated one must stay listed.
func (f facts) help(g Guard, command []string) {
	text, _ := g.Run(append(slices.Clone(command), "--help")...)
	if strings.Contains(text, "  --help-all ") {
		text, _ = g.Run(append(slices.Clone(command), "--help-all")...)
	}
	for _, m := range flagLine.FindAllStringSubmatch(text, -1) {
		for _, spelling := range strings.Fields(m[1] + " " + m[2]) {
			if m[3] != "" {
				spelling += " VALUE"
			}
			f["flag "+strings.Join(append(slices.Clone(command), spelling), " ")] = true
		}
	}
	if m := commandList.FindStringSubmatch(text); m != nil && command == nil {
		for line := range strings.Lines(m[1]) {
			sub := strings.Fields(line)[0]
			f["command "+sub] = true
			f.help(g, []string{sub})
		}
	}
}

// call runs a line of calls.txt, "NAME: ARGUMENTS" or "NAME: ARGUMENTS > FILE", and adds its status and fields.
// That a call is refused is a fact only if its name begins with "bad-": a later release may accept the others.
func (f facts) call(g Guard, line string) error {
	name, rest, _ := strings.Cut(line, ": ")
	words, file, _ := strings.Cut(rest, " > ")
	args := strings.Fields(words)
	out, status := g.Run(args...)
	if status == exit.Misused && !strings.HasPrefix(name, "bad-") {
		return nil
	}
	f[fmt.Sprintf("call %s: status %d", name, status)] = true
	if slices.Contains(args, "--json") {
		for one := range strings.Lines(out) {
			if err := f.printed("call "+name+": ", one, true); err != nil {
				return err
			}
		}
	}
	if file == "" {
		return nil
	}
	return os.WriteFile(file, []byte(out), 0o600)
}

// printed adds the fields of a line of JSON and, if values is set, its name and verdict.
func (f facts) printed(prefix, line string, values bool) error {
	var object map[string]any
	if err := json.Unmarshal([]byte(line), &object); err != nil {
		return fmt.Errorf("%s%q: %w", prefix, line, err)
	}
	prefix += fmt.Sprint(object["kind"])
	f.value(prefix, object)
	for _, field := range []string{"name", "verdict"} {
		if v, ok := object[field]; ok && values {
			f[fmt.Sprintf("%s.%s = %v", prefix, field, v)] = true
		}
	}
	return nil
}

// keyed matches the objects whose keys are data, not fields.
var keyed = regexp.MustCompile(`\.(killed_at|seen|evidence|measured|where|env|set)$`)

func (f facts) value(path string, v any) {
	if v == nil {
		return
	}
	f[path+" "+jsonType(reflect.TypeOf(v))] = true
	switch v := v.(type) {
	case []any:
		for _, element := range v {
			f.value(path+"[]", element)
		}
	case map[string]any:
		if !keyed.MatchString(path) {
			for key, field := range v {
				f.value(path+"."+key, field)
			}
		}
	}
}

// declared adds the fields that values of a type can have in JSON.
func (f facts) declared(path string, t reflect.Type) {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	kind := jsonType(t)
	f[path+" "+kind] = true
	if kind == "array" {
		f.declared(path+"[]", t.Elem())
	}
	if kind != "object" || t.Kind() != reflect.Struct {
		return
	}
	for _, field := range reflect.VisibleFields(t) {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		if !field.Anonymous && field.IsExported() && name != "-" {
			f.declared(path+"."+cmp.Or(name, field.Name), field.Type)
		}
	}
}

func jsonType(t reflect.Type) string {
	switch k := t.Kind(); {
	case k == reflect.String, t.Implements(reflect.TypeFor[encoding.TextMarshaler]()):
		return "string"
	case k == reflect.Bool:
		return "boolean"
	case k == reflect.Slice, k == reflect.Array:
		return "array"
	case k == reflect.Struct, k == reflect.Map:
		return "object"
	}
	return "number"
}

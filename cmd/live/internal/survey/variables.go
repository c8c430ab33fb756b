package survey

import (
	"cmp"
	"errors"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/dotenv"
)

// dotenv returns the variables of the .env of a folder.
func (r *repository) dotenv(dir string) map[string]string {
	return r.envFile(path.Join(dir, ".env"))
}

// envFile returns the variables of a private file and of its examples, without secrets.
func (r *repository) envFile(file string) map[string]string {
	all := make(map[string]string)
	dir, base := path.Split(file)
	for _, word := range []string{"dist", "template", "sample", "example"} {
		for _, example := range []string{base + "." + word, base + "-" + word, word + base, strings.TrimPrefix(base, ".") + "." + word} {
			for name, value := range r.variables(dir+example, public) {
				all[name], _ = public.shown(name, value)
			}
		}
	}
	var omitted, changed []string
	for name, value := range r.variables(file, private) {
		text, ok := private.shown(name, value)
		switch example, known := all[name]; {
		case known && example == value:
		case !known && !isVariable.MatchString(name):
			omitted = append(omitted, "a line without a usual name")
		case !ok:
			omitted = append(omitted, name)
		default:
			if all[name] = text; text != value && text != standIn {
				changed = append(changed, name)
			}
		}
	}
	if omitted != nil {
		r.note("These values of %s may be secret, and are not copied: %s.", file, strings.Join(unique(omitted), ", "))
	}
	if changed != nil {
		r.note("These addresses of %s are copied without the parts that may be secret: %s.", file, strings.Join(unique(changed), ", "))
	}
	return all
}

// lineOfError fits the only part of an error about variables that cannot be a quote.
var lineOfError = re(`^failed to read : line \d+`)

// variables returns those of a file. In a private one, ${NAME} gives only what may be shown of that variable, so that a
// secret cannot take a harmless name.
func (r *repository) variables(file string, from origin) map[string]string {
	text := r.text(file)
	var grown growth
	all, err := parseVariables(text, func(_, value string) string { return grown.counted(value) })
	if err = cmp.Or(grown.err(), err); err != nil {
		r.invalid(file, err)
		return nil
	}
	if from == private {
		all, _ = parseVariables(text, func(name, value string) string { // it has no mistake
			shown, _ := private.shown(name, value)
			return cmp.Or(shown, standIn)
		})
	}
	return all
}

// parseVariables asks insert what takes the place of a reference to a variable with a value.
func parseVariables(text string, insert func(name, value string) string) (map[string]string, error) {
	if err := crowded(text); err != nil {
		return nil, err
	}
	all := make(map[string]string)
	err := dotenv.ParseWithFormat(strings.NewReader(text), "", all, func(name string) (string, bool) {
		value, found := all[name]
		if value != "" {
			value = insert(name, value)
		}
		return value, found
	}, dotenv.DotEnv)
	if err != nil {
		return nil, errors.New(lineOfError.FindString(err.Error()))
	}
	return all, nil
}

// ofContainer fits variables that would break a program outside its container.
var ofContainer = re(`^(PATH|HOME|JAVA_HOME|COMPOSE_\w+|)$`)

// environment returns the variables of a program, without secrets.
func (r *repository) environment(p *program) map[string]string {
	all := r.dotenv(p.dir)
	if len(all) == 0 && p.service.Name == "" {
		all = r.dotenv(".")
	}
	for _, file := range p.service.EnvFiles {
		maps.Copy(all, r.envFile(relative(r.root, file.Path)))
	}
	for name, value := range p.service.Environment {
		if strings.Contains(name, ".") && strings.Contains(p.manifests, "spring") {
			name = asVariable(name) // Spring takes both forms, and a shell drops the one with dots
		}
		if value != nil {
			all[name], _ = public.shown(name, *value) // what it has from .env has passed as private
		}
	}
	if empty := where(slices.Sorted(maps.Keys(all)), func(name string) bool { return all[name] == "" }); len(empty) > 0 {
		r.note("Found no value for %s. Add to `env` what %s needs.", strings.Join(empty, ", "), p.name)
	}
	maps.DeleteFunc(all, func(name, value string) bool { return value == "" || ofContainer.MatchString(name) })
	return all
}

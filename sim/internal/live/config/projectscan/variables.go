package projectscan

import (
	"cmp"
	"errors"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/dotenv"
	"github.com/compose-spec/compose-go/v2/types"

	"github.com/hopcheck/hopcheck/sim/internal/live/cluster/target"
	"github.com/hopcheck/hopcheck/sim/internal/live/config/projectscan/repo"
)

// dotenv returns the variables of the .env of a folder.
func (r *repository) dotenv(dir string) map[string]string {
	return r.envFile(path.Join(dir, ".env"))
}

// examplesOf returns the names that the examples of a private file may have.
func examplesOf(file string) (all []string) {
	dir, base := path.Split(file)
	for _, word := range []string{"defaults", "default", "dist", "template", "sample", "example"} {
		for _, name := range []string{base + ".local." + word, base + "." + word, base + "-" + word, base + "_" + word, word + base, "." + word + base,
			strings.TrimPrefix(base, ".") + "." + word} {
			all = append(all, dir+name)
		}
	}
	return all
}

// envFile returns the variables of a private file and of its examples, without secrets. A value that is withheld is unknown.
func (r *repository) envFile(file string) map[string]string {
	all := make(map[string]string)
	for _, example := range examplesOf(file) {
		for name, value := range r.variables(example, public) {
			all[name], _ = public.shown(name, value)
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
			omitted, all[name] = append(omitted, name), cmp.Or(example, unknown)
		default:
			if all[name] = text; text != value && text != standIn {
				changed = append(changed, name)
			}
		}
	}
	if omitted != nil {
		r.Note("These values of %s may be secret, and are not copied: %s.", file, strings.Join(repo.Unique(omitted), ", "))
	}
	if changed != nil {
		r.Note("These addresses of %s are copied without the parts that may be secret: %s.", file, strings.Join(repo.Unique(changed), ", "))
	}
	return all
}

// onlyComment fits a variable with a comment in the place of its value.
var onlyComment = re(`(?m)^(\w+=)[ \t]+#.*`)

// shellCommand fits a line that is only for a shell, such as "set -a" in a file that a script reads by `source`.
var shellCommand = re(`(?m)^[ \t]*(set|unset|source|\.)[ \t]+[^\s=:].*`)

// lineOfError fits the only part of an error about variables that cannot be a quote.
var lineOfError = re(`^failed to read : line \d+`)

// variables returns those of a file. In a private one, ${NAME} gives only what may be shown of that variable, so that a
// secret cannot take a harmless name.
func (r *repository) variables(file string, from origin) map[string]string {
	text := onlyComment.ReplaceAllString(r.Text(file), "$1")
	text = shellCommand.ReplaceAllStringFunc(text, func(line string) string {
		if command := strings.Fields(line)[0]; command == "source" || command == "." {
			r.Note("%s reads another file. The variables of that one are not copied.", file)
		}
		return ""
	})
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

var (
	// ofContainer fits variables that would break a program outside its container, and ofImage those that only matter to an image.
	ofContainer = re(`^(PATH|HOME|JAVA_HOME|COMPOSE_\w+|)$`)
	ofImage     = re(`^(PYTHON(UNBUFFERED|DONTWRITEBYTECODE|FAULTHANDLER|HASHSEED)|(PIP|POETRY|UV|NPM|PNPM|YARN|DOTNET|LC|CGO)_\w+|GO[A-Z\d]+|LANG(UAGE)?|` +
		`VIRTUAL_ENV|DEBIAN_FRONTEND|JAVA_(OPT\w+|APP_\w+)|\w+_(VERSION|HOME))$`)
	// systemPath fits the paths at which containers usually have files.
	systemPath = re(`^/(app|code|src|usr|opt|srv|var|etc|run|data|home|mnt|certs?|config|secrets?)(/|$)`)
)

// environment returns the variables of a program, without secrets.
func (r *repository) environment(p *program) map[string]string {
	all := make(map[string]string)
	take := func(variables map[string]string, files ...string) {
		if maps.Copy(all, variables); len(variables) > 0 {
			p.envFrom = append(p.envFrom, files...)
		}
	}
	takeFile := func(file string) {
		variables := r.envFile(file)
		maps.DeleteFunc(variables, func(_, value string) bool { return value == unknown }) // a note names them
		take(variables, repo.Where(append(examplesOf(file), file), func(file string) bool { return r.IsFile(file) && !slices.Contains(r.leftOut, file) })...)
	}
	for _, dir := range repo.Upwards(p.Home) {
		if len(all) == 0 && (p.service.Name == "" || dir == p.Home || dir == p.start.dir) {
			takeFile(path.Join(dir, ".env"))
		}
	}
	stated := make(map[string]string)
	for name, value := range p.Env {
		if !ofImage.MatchString(name) && !ofContainer.MatchString(name) && !strings.Contains(value, "${") {
			stated[name], _ = public.shown(name, value)
		}
	}
	take(stated, p.dockerfile)
	for _, file := range p.service.EnvFiles {
		takeFile(repo.Relative(r.Root, file.Path))
	}
	clear(stated)
	for name, value := range p.service.Environment {
		if strings.Contains(name, ".") && strings.Contains(p.Libraries, "spring") {
			name = asVariable(name) // Spring takes both forms, and a shell drops the one with dots
		}
		if value != nil { // what it has from .env has passed as private
			stated[name] = shownIfKnown(name, *value)
		}
	}
	take(stated, r.fileOf[p.service.Name])
	if len(all) == 0 {
		variables, file := r.ofDevelopment(p)
		take(variables, file)
	}
	maps.DeleteFunc(all, func(name, _ string) bool { return ofContainer.MatchString(name) })
	r.leaveOutUnfit(p, all)
	return all
}

// ofDevelopment returns the variables that a development container has, with its paths translated, and their file.
func (r *repository) ofDevelopment(p *program) (all map[string]string, file string) {
	all = make(map[string]string)
	for _, name := range slices.Sorted(maps.Keys(r.development)) {
		c := r.containerOf(r.development[name])
		if !slices.ContainsFunc(c.service.Volumes, func(v types.ServiceVolumeConfig) bool {
			return v.Type == types.VolumeTypeBind && repo.Relative(r.Root, v.Source) == "."
		}) {
			continue // it is a server
		}
		for variable, value := range c.service.Environment {
			if value == nil {
				continue
			}
			if all[variable] = shownIfKnown(variable, *value); path.IsAbs(*value) && r.copyOf(c, *value) != "" {
				all[variable] = repo.Relative(p.start.dir, r.copyOf(c, *value))
			}
		}
	}
	return all, r.developmentFile
}

// basisOfEnv is certain only if a program's service names all files of its variables. An example need not have the real values.
func (r *repository) basisOfEnv(p *program) string {
	named := []string{r.fileOf[p.service.Name], p.dockerfile}
	for _, file := range p.service.EnvFiles {
		named = append(named, repo.Relative(r.Root, file.Path))
	}
	files := repo.Unique(p.envFrom)
	if len(files) == 0 {
		return guess("its settings have no value for these")
	}
	if p.service.Name == "" || slices.ContainsFunc(files, func(file string) bool { return !slices.Contains(named, file) }) {
		return guess("as in " + strings.Join(files, ", "))
	}
	return from(files...)
}

// shownIfKnown returns what may be shown of a value from a compose file. It is unknown, unless only its secrets are.
func shownIfKnown(name, value string) string {
	value = strings.ReplaceAll(value, "//"+unknown+":", "//"+standIn+":")
	one, _ := public.shown(name, strings.ReplaceAll(value, unknown, "a-"))
	if other, _ := public.shown(name, strings.ReplaceAll(value, unknown, "b-")); one != other {
		return unknown
	}
	return one
}

// toFillIn fits a value or a host that an example leaves to its reader, such as <your topic>.
var toFillIn = whole(`(\w+://)?<[A-Za-z][^<>@=]*>([:/.][^@]*)?`)

// leaveOutUnfit removes variables without a value, and translates or removes those with a path of the container.
func (r *repository) leaveOutUnfit(p *program, all map[string]string) {
	var empty, paths []string
	for _, name := range slices.Sorted(maps.Keys(all)) {
		switch value := all[name]; {
		case value == "" || strings.Contains(value, unknown) || toFillIn.MatchString(value):
			empty = append(empty, name)
		case systemPath.MatchString(value) && p.context != "":
			if place := r.copyOf(p.container, value); place != "" {
				all[name] = repo.Relative(p.start.dir, place)
			} else {
				paths = append(paths, name)
			}
		}
	}
	if empty != nil {
		r.Note("Found no value for %s. Add to `env` what %s needs.", strings.Join(empty, ", "), p.name)
	}
	if paths != nil {
		r.Note("These variables of %s have paths of its container, and are not copied: %s.", p.name, strings.Join(paths, ", "))
	}
	for _, name := range append(empty, paths...) {
		delete(all, name)
	}
}

var (
	// These have the name of a variable without a default in a group: in settings, and in source.
	requiredSetting = re(`\$\{([A-Z][A-Z\d_]+)\}`)
	// readsVariable has the name of a function whose first statements read the variable that its first parameter names.
	readsVariable  = re(`(?:def|func|function) (\w+)\(\w+.*\n(?:.*\n){0,2}?.*(?:(?:environ(?:\.get)?|[gG]etenv|LookupEnv)[(\[]|process\.env\[)[a-z]`)
	requiredInCode = re(`environ\[["'](\w+)["']\](?:[^ ]| [^=])|getOrThrow(?:<\w+>)?\(["']([A-Z\d_]+)|env:"(\w+),required|` +
		`env(?:config)?:"(\w+)" (?:env-)?required|@Value\("\\?\$\{([A-Z][A-Z\d_]+)\}`)
)

// noteRequired names the variables without which a program does not start.
func (r *repository) noteRequired(p *program) {
	names := p.source.Groups(requiredInCode)
	for _, reader := range repo.Unique(p.source.Groups(readsVariable)) {
		names = append(names, p.source.Groups(re(`\b`+reader+`\(["']([A-Z][A-Z\d_]+)["']\)`))...)
	}
	for _, value := range p.settings {
		names = append(names, repo.Groups(requiredSetting, value)...)
	}
	hasNoValue := func(name string) bool {
		return (p.settings[name] == "" || strings.Contains(p.settings[name], "${")) && !slices.Contains(target.BrokerVariables, name)
	}
	if names = repo.Where(repo.Unique(names), hasNoValue); names != nil {
		r.Note("%s seems to need these variables, which have no value here: %s.", p.name, strings.Join(names, ", "))
	}
	p.lacks = names
}

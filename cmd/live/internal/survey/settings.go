package survey

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/dotenv"
	"github.com/magiconair/properties"
	"go.yaml.in/yaml/v3"
)

// dotenv returns the variables of the .env of a folder.
func (r *repository) dotenv(dir string) map[string]string {
	return r.envFile(path.Join(dir, ".env"))
}

// envFile returns the variables of a file and its examples, without secrets. The file itself may be private, so
// only values that are known to be harmless are taken from it.
func (r *repository) envFile(file string) map[string]string {
	all := make(map[string]string)
	dir, base := path.Split(file)
	for _, word := range []string{"dist", "template", "sample", "example"} {
		for _, example := range []string{base + "." + word, base + "-" + word, word + base, strings.TrimPrefix(base, ".") + "." + word} {
			for name, value := range r.variables(dir + example) {
				all[name] = withoutSecret(name, value)
			}
		}
	}
	var omitted []string
	for name, value := range r.variables(file) {
		if clean := withoutSecret(name, value); clean == standIn || harmless(name, value) {
			all[name] = clean
		} else if all[name] != value {
			omitted = append(omitted, name)
		}
	}
	if omitted != nil {
		r.note("These values of %s may be secret, and are not copied: %s.", file, strings.Join(unique(omitted), ", "))
	}
	return all
}

func (r *repository) variables(file string) map[string]string {
	all, err := dotenv.UnmarshalWithLookup(r.text(file), nil)
	if err != nil {
		r.invalid(file, err)
		return nil
	}
	return all
}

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
			all[name] = withoutSecret(name, *value)
		}
	}
	if empty := where(slices.Sorted(maps.Keys(all)), func(name string) bool { return all[name] == "" }); len(empty) > 0 {
		r.note("Found no value for %s. Add to `env` what %s needs.", strings.Join(empty, ", "), p.name)
	}
	maps.DeleteFunc(all, func(name, value string) bool { return value == "" || ofContainer.MatchString(name) })
	return all
}

var (
	// ofContainer fits variables that would break a program outside its container.
	ofContainer = re(`^(PATH|HOME|JAVA_HOME|COMPOSE_\w+|)$`)
	springFile  = re(`^application(?:-(.+))?\.(?:properties|ya?ml)$`)
	placeholder = re(`\$\{([\w.-]+)(?::([^${}]*))?\}`)
)

// settings returns the variables of a program, and Spring's settings under the names of their variables. They may have secrets.
func (r *repository) settings(p *program) map[string]string {
	const active, onProfile = "SPRING_PROFILES_ACTIVE", "SPRING_CONFIG_ACTIVATE_ON_PROFILE"
	profiles := map[string]map[string]string{"": {}}
	for _, file := range slices.Backward(named(p.files, springFile)) {
		documents, err := springDocuments(file, r.text(file))
		if err != nil {
			r.invalid(file, err)
		}
		for _, d := range documents {
			profile := cmp.Or(d[onProfile], d["SPRING_PROFILES"], last(springFile, path.Base(file)))
			if profiles[profile] == nil {
				profiles[profile] = make(map[string]string)
			}
			maps.Copy(profiles[profile], d)
		}
	}
	all := profiles[""]
	resolve := func(text string) string {
		return placeholder.ReplaceAllStringFunc(text, func(mark string) string {
			found := placeholder.FindStringSubmatch(mark)
			if other := all[asVariable(found[1])]; other != "" && !strings.Contains(other, "${") {
				return other
			}
			return cmp.Or(found[2], mark)
		})
	}
	for profile := range strings.SplitSeq(cmp.Or(p.env[active], resolve(all[active])), ",") {
		maps.Copy(all, profiles[strings.TrimSpace(profile)])
	}
	for _, name := range slices.Sorted(maps.Keys(p.env)) {
		all[asVariable(name)] = p.env[name]
	}
	for _, name := range slices.Sorted(maps.Keys(all)) {
		all[name] = resolve(all[name])
	}
	return all
}

func asVariable(key string) string {
	return strings.ToUpper(strings.NewReplacer(".", "_", "-", "_").Replace(key))
}

func springDocuments(file, text string) (all []map[string]string, _ error) {
	if path.Ext(file) == ".properties" {
		read, err := (&properties.Loader{Encoding: properties.UTF8, DisableExpansion: true}).LoadBytes([]byte(text))
		if err != nil {
			return nil, err
		}
		flat := make(map[string]string)
		for _, key := range read.Keys() {
			flat[asVariable(key)] = strings.TrimSpace(read.GetString(key, ""))
		}
		return append(all, flat), nil
	}
	text = strings.ReplaceAll(text, ": @", ": ") // Maven replaces @name@, which is not YAML
	for d := yaml.NewDecoder(strings.NewReader(text)); ; {
		var tree map[string]any
		if err := d.Decode(&tree); errors.Is(err, io.EOF) {
			return all, nil
		} else if err != nil {
			return nil, err
		}
		all = append(all, flatten("", tree))
	}
}

func flatten(prefix string, tree map[string]any) map[string]string {
	flat := make(map[string]string)
	for key, value := range tree {
		if inner, ok := value.(map[string]any); ok {
			maps.Copy(flat, flatten(prefix+key+".", inner))
		} else if value != nil {
			flat[asVariable(prefix+key)] = fmt.Sprint(value)
		}
	}
	return flat
}

package survey

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/magiconair/properties"

	"github.com/hopcheck/hopcheck/cmd/live/internal/yamlfile"
)

var (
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
	var grown growth
	resolve := func(text string) string {
		return placeholder.ReplaceAllStringFunc(text, func(mark string) string {
			found := placeholder.FindStringSubmatch(mark)
			if other := all[asVariable(found[1])]; other != "" && grown.err() == nil && !strings.Contains(other, "${") {
				return grown.counted(other)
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
	if err := grown.err(); err != nil {
		r.note("Spring's settings of %s are left out, because %v.", p.name, err)
		return maps.Clone(p.env)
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
	documents, err := yamlfile.Parse([]byte(text))
	for _, d := range documents {
		var tree map[string]any
		if err := d.Decode(&tree); err != nil {
			return nil, err
		}
		all = append(all, flatten("", tree))
	}
	return all, err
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

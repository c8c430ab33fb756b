package projectscan

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/loader"
	"github.com/compose-spec/compose-go/v2/template"
	"github.com/compose-spec/compose-go/v2/types"

	"github.com/hopcheck/hopcheck/sim/internal/live/config/projectscan/repo"
	"github.com/hopcheck/hopcheck/sim/internal/live/config/yamlfile"
)

var (
	composeFile      = re(`(^|[/._-])compose([^/]*|/[^/]+)\.ya?ml$`)
	hasServices      = re(`(?m)^(services|include):`)
	usualComposeFile = re(`^(docker-)?compose\.ya?ml$`)

	// tool fits the images that only people use, and builtIn those that each test replaces.
	tool = re(`[-_]ui\b|console|kafdrop|akhq|kowl|control-center|manager|admin|express|insight|commander|exporter|` +
		`grafana|prometheus|kibana|jaeger|zipkin|otel|opentelemetry`)
	builtIn = re(`(kafka(-native)?|cp-server|confluent-local|redpanda|kafka-kraft|zookeeper|schema-registry|minio|moto|s3mock)(:|@|$)`)
)

// readCompose reads the compose files. Of two services with one name, that of the usual file near the root counts.
func (r *repository) readCompose(ctx context.Context) {
	usual := repo.Named(r.Files, usualComposeFile)
	r.composeFiles = slices.Concat(usual, repo.Where(r.Files, func(file string) bool {
		return composeFile.MatchString(file) && !slices.Contains(usual, file) && !strings.Contains(file, ".override.") && !forPeople.MatchString(file) &&
			hasServices.MatchString(r.Text(file))
	}))
	r.services, r.fileOf = types.Services{}, make(map[string]string)
	for _, file := range slices.Backward(r.composeFiles) {
		stem := strings.TrimSuffix(file, path.Ext(file))
		parts := repo.Where([]string{file, stem + ".override.yml", stem + ".override.yaml"}, r.IsFile)
		if len(parts) == 0 { // a link may lead nowhere
			continue
		}
		for name, s := range r.servicesOf(ctx, types.IncludeConfig{Path: parts}, nil, make(map[string]bool)) {
			r.services[name], r.fileOf[name] = s, strings.Join(parts, " and ")
		}
	}
	for _, name := range []string{"compose.yaml", "compose.yml", "docker-compose.yaml", "docker-compose.yml"} {
		if file := ".devcontainer/" + name; r.development == nil && r.IsFile(file) {
			r.development, r.developmentFile = r.servicesOf(ctx, types.IncludeConfig{Path: []string{file}}, nil, make(map[string]bool)), file
		}
	}
	for i, file := range r.composeFiles {
		for _, parts := range r.fileOf {
			if strings.HasPrefix(parts, file+" and ") {
				r.composeFiles[i] = parts
			}
		}
	}
}

// servicesOf returns the services of a project, and of those that it includes. Its paths begin at the root. The library
// would read the .env of an included project itself, with its secrets and without a limit.
func (r *repository) servicesOf(ctx context.Context, project types.IncludeConfig, outer map[string]string, seen map[string]bool) types.Services {
	id := fmt.Sprint(project.Path)
	if seen[id] {
		return nil
	}
	seen[id] = true
	dir, env := cmp.Or(project.ProjectDirectory, path.Dir(project.Path[0])), make(map[string]string)
	if len(project.EnvFile) == 0 {
		env = r.dotenv(dir)
	}
	for _, file := range project.EnvFile {
		maps.Copy(env, r.envFile(file))
	}
	maps.Copy(env, outer)
	all, included, err := r.loadCompose(ctx, project.Path, dir, env)
	if err != nil {
		r.invalid(project.Path[0], err)
		return nil
	}
	fromRoot := func(name string) string { return repo.Relative(r.Root, r.absolute(dir, name)) }
	for _, inner := range included {
		for _, paths := range []types.StringList{inner.Path, inner.EnvFile} {
			for i := range paths {
				paths[i] = fromRoot(paths[i])
			}
		}
		if inner.ProjectDirectory != "" {
			inner.ProjectDirectory = fromRoot(inner.ProjectDirectory)
		}
		for name, s := range r.servicesOf(ctx, inner, env, seen) {
			if own, found := all[name]; found { // an override has changed it
				s.Environment = types.MappingWithEquals{}.OverrideBy(s.Environment).OverrideBy(own.Environment)
			}
			all[name] = s
		}
	}
	return all
}

// absolute returns the path of a file that is named in a folder.
func (r *repository) absolute(dir, name string) string {
	if filepath.IsAbs(name) {
		return name
	}
	return filepath.Join(r.Root, dir, name)
}

// loadCompose returns the services of a file with its overrides, and what they include.
func (r *repository) loadCompose(ctx context.Context, files []string, dir string, env map[string]string) (types.Services, []types.IncludeConfig, error) {
	details := types.ConfigDetails{WorkingDir: r.absolute(dir, "."), Environment: maps.Clone(env)}
	for _, name := range files {
		text, err := yamlfile.QuoteDates([]byte(r.Text(name)))
		if err != nil {
			return nil, nil, err
		}
		details.ConfigFiles = append(details.ConfigFiles, types.ConfigFile{Filename: r.absolute(".", name), Content: text})
	}
	defer r.watchMemory(files[0])()
	var grown growth
	lacksValue := false
	lookUp := func(name string) (string, bool) {
		value, found := details.LookupEnv(name)
		return grown.counted(value), found
	}
	options := []func(*loader.Options){func(o *loader.Options) {
		o.SetProjectName("survey", true)
		o.SkipConsistencyCheck, o.SkipResolveEnvironment, o.SkipInclude, o.Profiles = true, true, true, []string{"*"}
		o.ResourceLoaders = []loader.ResourceLoader{&extendsGuard{r: r, dir: dir}}
		o.Interpolate.Substitute = func(text string, _ template.Mapping) (string, error) {
			if err := crowded(text); err != nil {
				return "", err
			}
			text, err := template.Substitute(withDefaults(text), lookUp)
			lacksValue = lacksValue || strings.Contains(text, unknown)
			return text, err
		}
	}}
	model, err := loader.LoadModelWithContext(ctx, details, options...)
	if err != nil && lacksValue && !errors.Is(err, errCrowded) && strings.Contains(err.Error(), unknown) {
		err = errLacksValue
	}
	var included []types.IncludeConfig
	if err = cmp.Or(grown.err(), err, loader.Transform(model["include"], &included)); err != nil {
		return nil, nil, err
	}
	delete(model, "include")
	services, _ := model["services"].(map[string]any)
	for _, s := range services {
		keys, _ := s.(map[string]any)
		delete(keys, "label_file") // the library would read it without a limit
	}
	project, err := loader.ModelToProject(model, loader.ToOptions(&details, options), details)
	if err != nil {
		return nil, nil, err
	}
	all := types.Services{}
	maps.Copy(all, project.Services)
	return all, repo.Where(included, func(c types.IncludeConfig) bool { return len(c.Path) > 0 }), nil
}

// unknown stands for the value of a variable that is not set or may be secret, until the files are read. It is a number, because a
// compose file must have a valid port, volume or size in its place.
const unknown = "64997"

var errLacksValue = errors.New("it needs a variable that is not set or may be secret")

// withoutDefault fits $$, and references such as $NAME, ${NAME} and ${NAME:?message}. A new checkout often has no value for them.
var withoutDefault = re(`\$\$|\$([A-Za-z_]\w*)|\$\{(\w+)(?::?\?[^}]*)?\}`)

func withDefaults(text string) string {
	return withoutDefault.ReplaceAllStringFunc(text, func(reference string) string {
		if name := repo.Last(withoutDefault, reference); name != "" {
			return "${" + name + "-" + unknown + "}"
		}
		return reference
	})
}

func hostNames(s types.ServiceConfig) []string {
	return repo.Where([]string{s.Name, s.ContainerName, s.Hostname}, func(name string) bool { return name != "" })
}

package survey

import (
	"context"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/loader"
	"github.com/compose-spec/compose-go/v2/template"
	"github.com/compose-spec/compose-go/v2/types"
)

var (
	composeFile      = re(`^(docker-)?compose.*\.ya?ml$`)
	usualComposeFile = re(`^(docker-)?compose\.ya?ml$`)
	// placeOfError is all that we repeat of a parser's error. The rest may quote a secret.
	placeOfError = re(`\bline \d+|\bservices[.\[][\w.\]-]+`)

	// tool fits the images that only people use, and builtIn those that each test replaces.
	tool = re(`[-_]ui\b|console|kafdrop|akhq|kowl|control-center|manager|admin|express|insight|commander|exporter|` +
		`grafana|prometheus|kibana|jaeger|zipkin|otel|opentelemetry`)
	builtIn = re(`(kafka(-native)?|cp-server|confluent-local|redpanda|zookeeper|schema-registry|minio)(:|@|$)`)
)

// readCompose reads the compose files. Of two services with one name, that of the usual file near the root counts.
func (r *repository) readCompose(ctx context.Context) {
	files := named(r.files, usualComposeFile)
	if len(files) == 0 {
		files = named(r.files, composeFile)
	}
	r.services = types.Services{}
	for _, file := range slices.Backward(files) {
		if project, err := r.loadCompose(ctx, file); err != nil {
			r.invalid(file, err)
		} else {
			maps.Copy(r.services, project.Services)
		}
	}
}

func (r *repository) invalid(file string, err error) {
	r.note("%s is left out, because it has a mistake%s.", file, strings.TrimSuffix(" near "+placeOfError.FindString(err.Error()), " near "))
}

func (r *repository) loadCompose(ctx context.Context, file string) (*types.Project, error) {
	details := types.ConfigDetails{WorkingDir: filepath.Join(r.root, path.Dir(file)), Environment: r.dotenv(path.Dir(file))}
	stem := strings.TrimSuffix(file, path.Ext(file))
	for _, name := range []string{file, stem + ".override.yml", stem + ".override.yaml"} {
		if r.has(".", name) {
			details.ConfigFiles = append(details.ConfigFiles,
				types.ConfigFile{Filename: filepath.Join(r.root, name), Content: []byte(r.text(name))})
		}
	}
	return loader.LoadWithContext(ctx, details, func(o *loader.Options) {
		o.SetProjectName("survey", true)
		o.SkipConsistencyCheck, o.SkipResolveEnvironment, o.Profiles = true, true, []string{"*"}
		o.Interpolate.Substitute = func(text string, _ template.Mapping) (string, error) {
			return template.Substitute(required.ReplaceAllString(text, "$${$1:-"+standIn+"}"), details.LookupEnv)
		}
	})
}

// required fits ${NAME:?message}. A new checkout often has no value for it.
var required = re(`\$\{(\w+):?\?[^}]*\}`)

// folderOf returns where a service has its source, or "".
func (r *repository) folderOf(s types.ServiceConfig, projects []string) string {
	if s.Build != nil {
		dir := relative(r.root, s.Build.Context)
		if inner := path.Join(dir, path.Dir(s.Build.Dockerfile)); slices.Contains(projects, inner) {
			return inner
		}
		return dir
	}
	for _, v := range s.Volumes {
		if v.Type == types.VolumeTypeBind && v.Target == s.WorkingDir {
			return relative(r.root, v.Source)
		}
	}
	for _, dir := range projects {
		if path.Base(dir) == s.Name && !builtIn.MatchString(s.Image) {
			return dir
		}
	}
	return ""
}

func hostNames(s types.ServiceConfig) []string {
	return where([]string{s.Name, s.ContainerName, s.Hostname}, func(name string) bool { return name != "" })
}

// noteServices names the images that a test has nothing for.
func (r *repository) noteServices(stubs []string) {
	for _, name := range slices.Sorted(maps.Keys(r.services)) {
		switch s := r.services[name]; {
		case s.Build != nil || tool.MatchString(s.Image) || builtIn.MatchString(s.Image):
		case slices.ContainsFunc(r.programs, func(p *program) bool { return p.service.Name == name }):
		case slices.ContainsFunc(databases, func(d database) bool { return d.runsIn(s) }):
		case slices.ContainsFunc(stubs, func(stub string) bool { return strings.HasPrefix(stub+":", name+":") }):
			r.note("The test cannot provide the service %s (%s). A stub answers in its place.", name, s.Image)
		default:
			r.note("The test cannot provide the service %s (%s). %s", name, s.Image, allowOrRefuse)
		}
	}
}

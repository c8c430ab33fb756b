package survey

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"
)

// program is a service of a compose file, or else a folder with a manifest.
type program struct {
	name, dir string
	service   types.ServiceConfig // empty if no compose file has this program
	files     []string
	// manifests and source are the texts of its files.
	manifests, source string
	env, settings     map[string]string
	replicas          int
	port              string // at which other programs call it
}

var (
	manifest = re(`^(package\.json|requirements\.txt|pyproject\.toml|Pipfile|go\.mod|pom\.xml|build\.gradle(\.kts)?|` +
		`.*\.csproj|Cargo\.toml|Gemfile|composer\.json)$`)
	sourceFile = re(`\.(py|[cm]?[jt]s|go|java|kt|scala|cs|rs|rb|php)$`)
	indirect   = re(`(?m)^.*// indirect$`)
	imports    = re(`(?m)^\s*(import|from|using|use) .*|require\(.*`)
	validName  = re(`[a-z].{0,35}`)
	noName     = re(`[^a-z0-9]+`)

	usesKafka = re(`(?i)kafka|sarama|franz-go|faust|quixstreams`)
	consumes  = re(`Consumer|[cC]onsume\w*\(|KafkaListener|KStream|kafka\.NewReader|(Event|Message)Pattern|@Incoming|\.(subscriber?|agent)\(`)
	produces  = re(`[pP]roduce|KafkaTemplate|StreamBridge|kafka\.(New)?Writer|ClientKafka|(?i:outbox)|\.publish\(`)
	takesHTTP = re(`(Post|Put)Mapping|@(Post|POST)|(?i:app|router?|server|api|fastify|bp)\.(post|put|route)\(|\.POST\(|HandleFunc|` +
		`do_POST|createServer|createContext|MapPost|HttpPost`)
	// startable fits the text of a module of Maven or Gradle that is no library.
	startable = re(`\bmain\s*\(|quarkus`)
)

// findPrograms finds those that use Kafka. If only has names, it leaves out all others.
func (r *repository) findPrograms(only []string) error {
	var names []string
	for _, p := range r.candidates() {
		p.manifests = indirect.ReplaceAllString(r.text(named(p.files, manifest)...), "")
		p.source = r.text(named(p.files, sourceFile)...)
		if p.source == "" && p.service.Build != nil {
			r.note("The service %s is left out: found no source in its folder.", p.name)
		}
		if p.source == "" || r.isJava(p) && !startable.MatchString(p.source+p.manifests) ||
			!usesKafka.MatchString(fmt.Sprint(p.manifests, imports.FindAllString(p.source, -1), p.service.Environment)) {
			continue
		}
		p.name = cmp.Or(validName.FindString(noName.ReplaceAllString(strings.ToLower(p.name), "-")), "program")
		if slices.Contains(names, p.name) {
			p.name += fmt.Sprint("-", len(names)+1)
		}
		if names = append(names, p.name); len(only) == 0 || slices.Contains(only, p.name) {
			r.add(p)
		}
	}
	for _, name := range only {
		if !slices.Contains(names, name) {
			return fmt.Errorf("no program %q: those that use Kafka are %q", name, names)
		}
	}
	if len(only) == 0 {
		r.dropGenerators()
	}
	if len(r.programs) == 0 {
		r.note("Found no source that uses Kafka in this folder.")
		env := r.dotenv(".")
		r.programs = []*program{{name: "the program", dir: ".", files: r.files, env: env, settings: env}}
	}
	return nil
}

// add adds a program, or its replicas if it differs from an earlier one only by its name.
func (r *repository) add(p *program) {
	p.env, p.replicas = r.environment(p), p.service.GetScale()
	p.settings = r.settings(p)
	for _, other := range r.programs {
		if other.dir == p.dir && maps.Equal(other.env, p.env) && r.ofImage(other) == r.ofImage(p) && reflect.DeepEqual(other.service.Build, p.service.Build) {
			other.replicas += p.replicas
			return
		}
	}
	r.programs = append(r.programs, p)
}

func (r *repository) candidates() (all []*program) {
	projects := []string{"."}
	for _, file := range named(r.files, manifest) {
		projects = append(projects, path.Dir(file))
	}
	var built []string
	for _, name := range slices.Sorted(maps.Keys(r.services)) {
		if dir := r.folderOf(r.services[name], projects); dir != "" {
			all, built = append(all, &program{name: name, dir: dir, service: r.services[name]}), append(built, dir)
		}
	}
	folders := unique(slices.Concat(projects, built))
	for _, dir := range folders {
		// Scripts at the root, beside the folders of programs, are tools.
		if !slices.Contains(built, dir) && (dir != "." || len(folders) == 1 || built == nil && slices.Contains(projects[1:], ".")) {
			all = append(all, &program{name: filepath.Base(filepath.Join(r.root, dir)), dir: dir})
		}
	}
	filesOf := make(map[string][]string)
	for _, file := range r.files {
		dir := path.Dir(file)
		for !slices.Contains(folders, dir) {
			dir = path.Dir(dir)
		}
		filesOf[dir] = append(filesOf[dir], file)
	}
	for _, p := range all {
		p.files = filesOf[p.dir]
	}
	return all
}

// dropGenerators leaves out programs that make up their records, because the test gives the input.
func (r *repository) dropGenerators() {
	takesInput := func(p *program) bool {
		return consumes.MatchString(p.source) || p.isEntrance() || slices.ContainsFunc(databases, func(d database) bool { return r.uses(p, d) })
	}
	kept := where(r.programs, takesInput)
	if len(kept) == 0 {
		return
	}
	for _, p := range r.programs {
		if !slices.Contains(kept, p) {
			r.note("%s is left out: it seems to read no topic or database, and to turn no request into a record.", p.name)
		}
	}
	r.programs = kept
}

// isEntrance reports whether the input of a program seems to be HTTP requests.
func (p *program) isEntrance() bool {
	return takesHTTP.MatchString(p.source) && produces.MatchString(p.source) && !consumes.MatchString(p.source)
}

func (r *repository) isJava(p *program) bool {
	return r.has(p.dir, "pom.xml") || r.has(p.dir, "build.gradle") || r.has(p.dir, "build.gradle.kts")
}

package projectscan

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/sim/internal/live/config/projectscan/repo"
	"github.com/hopcheck/hopcheck/sim/internal/live/config/projectscan/toolchains"
)

// program is an app with the container that starts it, which is empty if there is none.
type program struct {
	toolchains.App
	*container
	name          string
	source        repo.Code
	start         start
	env, settings map[string]string
	envFrom       []string        // the files that env is from
	madeUp        map[string]bool // the variables of env whose values are from no file
	lacks         []string        // variables that it needs
	replaced      []string        // the variables and keys that had a real host
	replicas      int
	replicasBasis string // "" if they are from a compose file
	port          string // at which other programs call it
	// portIsForHealth says that only its health check needs port.
	portIsForHealth bool
	health          healthCheck
}

var (
	importsKafka = re(`(?m)(^\s*(import|from|using|use) |require\(|^\} from ).*(?i:kafka|sarama|franz-go|faust|quixstreams)`)
	validName    = re(`[a-z].{0,35}`)
	noName       = re(`[^a-z0-9]+`)

	usesKafka = re(`(?i)kafka|sarama|franz-go|faust|quixstreams`)
	consumes  = re(`Consumer|[cC]onsume(?:[^s\W]\w*)?\(|Kafka(Listener|Receiver)|StreamListener|KStream|StreamsBuilder|kafka\.NewReader|(Event|Message)Pattern|` +
		`@Incoming|\.(subscriber?|agent|dataframe)\(|Poll(Fetches|Records)|readStream|TopicEndpoint|\bFunction<|"kafka:[\w{]`)
	produces = re(`[pP]roduce[^s]|KafkaTemplate|StreamBridge|kafka\.(New)?Writer|ClientKafka|` +
		`(?i:outbox)|\.publish\(|Emitter<|@Outgoing`)
	takesHTTP = re(`(Post|Put)Mapping|RequestMethod\.POST|@(Post|POST)\b|` +
		`(?i:app|router?|server|api|fastify|bp)\.(post|put|route)\(|@\w+\.post\(|\.(POST|Post)\("/|\bPOST\(|HandleFunc|` +
		`\spost(\("[^"]*"\))? \{|do_POST|createServer|createContext|MapPost|HttpPost`)
)

// findPrograms finds those that use Kafka. If only has names, it leaves out all others.
func (r *repository) findPrograms(only []string) error {
	var names []string
	r.allPrograms = r.candidates()
	for _, p := range r.allPrograms {
		if p.source = r.codeOf(p.Files); !r.usesKafka(p) {
			continue
		}
		p.name = cmp.Or(validName.FindString(noName.ReplaceAllString(strings.ToLower(p.name), "-")), "program")
		if slices.Contains(names, p.name) {
			p.name += fmt.Sprint("-", len(names)+1)
		}
		if names = append(names, p.name); len(only) == 0 || slices.Contains(only, p.name) {
			r.programs = append(r.programs, p)
		}
	}
	for _, name := range only {
		if !slices.Contains(names, name) {
			return fmt.Errorf("no program %q: those that use Kafka are %q", name, names)
		}
	}
	if len(only) == 0 {
		r.dropTools()
		r.dropCrowd()
	}
	if len(r.programs) == 0 {
		r.Note("Found no program that uses Kafka in this folder.")
		r.programs = []*program{{name: "the program", App: toolchains.App{Home: ".", Dir: ".", Files: r.Files}, container: new(container)}}
	}
	found := r.programs
	r.programs = nil
	for _, p := range found {
		r.add(p)
	}
	r.pods = r.deployed()
	for _, p := range r.programs {
		r.takeManifests(p)
		r.readSettings(p)
	}
	if len(only) == 0 {
		r.leaveOut("it seems to read no topic or database, and to turn no request into a record", r.makesUpRecords)
		r.leaveOut("it has a library for Kafka, but does not seem to use it", (*program).hasOnlyLibrary)
	}
	return nil
}

// usesKafka wants a library, and a sign that this program uses it: its manifest may be that of several programs.
func (r *repository) usesKafka(p *program) bool {
	switch library := usesKafka.MatchString(p.Libraries); {
	case p.Stack == "Go": // those are its own imports
		return library
	case p.Loose && p.service.Name == "":
		return p.source.Has(importsKafka)
	case !library && !p.source.Has(importsKafka) && !usesKafka.MatchString(fmt.Sprint(p.service.Environment)):
		return false
	case p.source.Has(usesKafka):
		return true
	case p.Loose || p.source == nil:
		return false
	default: // a framework or a library of another repository may hide the client
		return library && (p.source.Has(consumes) || p.Stack == "Quarkus") || usesKafka.MatchString(r.Text(repo.Named(p.Files, springFile)...))
	}
}

// add adds a program, or its replicas if it differs from an earlier one only by its name.
func (r *repository) add(p *program) {
	p.start = r.startOf(p)
	p.env, p.replicas = r.environment(p), p.service.GetScale()
	for _, other := range r.programs {
		if other.Home == p.Home && other.Entry == p.Entry && maps.Equal(other.env, p.env) && other.start == p.start {
			other.replicas += p.replicas
			return
		}
	}
	r.programs = append(r.programs, p)
}

// readSettings sets those of a program, and notes what they lack.
func (r *repository) readSettings(p *program) {
	var unresolved map[string]string
	p.settings, unresolved = r.settings(p)
	r.fillPlaceholders(p, unresolved)
	if len(p.madeUp) > 0 {
		p.settings, _ = r.settings(p)
	}
	r.noteRequired(p)
	r.noteEmptyTopics(p)
}

// isEntrance reports whether the input of a program seems to be HTTP requests.
func (p *program) isEntrance() bool {
	return p.source.Has(takesHTTP) && p.source.Has(produces) && !p.source.Has(consumes)
}

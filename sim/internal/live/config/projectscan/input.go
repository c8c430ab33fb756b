package projectscan

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/sim/internal/drive/hop"
	"github.com/hopcheck/hopcheck/sim/internal/live/config/options"
	"github.com/hopcheck/hopcheck/sim/internal/live/config/projectscan/repo"
	"github.com/hopcheck/hopcheck/sim/internal/live/config/projectscan/sample"
	"github.com/hopcheck/hopcheck/sim/internal/live/config/projectscan/toolchains"
)

const marks = `with {id}, {uuid} or {int} for its ID`

// input returns the lines about the input. A program that takes requests becomes the first.
func (r *repository) input() []line {
	samples := sample.Finder{Tree: r.Tree, Shown: func(name, value string) string { shown, _ := public.shown(name, value); return shown }}
	if i := slices.IndexFunc(r.programs, (*program).isEntrance); i >= 0 {
		r.programs = slices.Concat(r.programs[i:i+1], r.programs[:i], r.programs[i+1:])
		return r.request(r.programs[0], samples)
	}
	var all []line
	var topics, listeners []string
	registry := false
	for _, p := range r.programs {
		registry = registry || p.has(usesRegistry)
		listeners = append(listeners, repo.Where(r.listeners(p), func(file string) bool { return !slices.Contains(listeners, file) })...)
		topics = append(topics, p.topics()...)
	}
	first := r.programs[0]
	if topics = repo.Unique(topics); len(r.programs) > 1 {
		all = append(all, r.open("from", "the topic at which input enters", topics...))
	} else if first.has(topicPattern) {
		all = append(all, r.open("from", "a topic that fits the pattern to which "+first.name+" subscribes"))
	}
	if headers := repo.Unique(r.codeOf(listeners).Groups(readsHeader)); headers != nil {
		r.Note("The code that takes the records reads the header %s. If records need that, add `header: %s=VALUE`.", strings.Join(headers, ", "), headers[0])
	}
	schemas := samples.Schemas()
	if used := repo.Where(schemas, func(s string) bool { return samples.UsedIn(s, r.Text(listeners...)) }); len(used) == 1 {
		schemas = used
	}
	found := samples.Record(topics, r.knowsFields)
	if len(schemas) == 1 {
		found = cmp.Or(samples.OfSchema(schemas[0]), found)
	}
	if streams := first.streams(); len(r.programs) == 1 && len(streams) > 1 {
		all = append(all, samplesOfEach(streams))
	} else {
		all = append(all, r.record(found, listeners, topics))
	}
	switch {
	case len(schemas) == 0 && !r.codeOf(listeners).Has(decodesAvro):
		return all
	case len(schemas) == 1:
		all = append(all, line{"schema", schemas, guess("it encodes the record. Remove this line if the input is JSON")})
	default:
		all = append(all, r.open("schema", "the schema of the input. Remove this line if that is JSON", schemas...))
	}
	if !registry {
		all = append(all, line{"bare", true, guess("no program seems to use a schema registry")})
	}
	return all
}

// knowsFields reports whether a fixture may be of the input's type: the programs name at least half of its fields, or their listeners
// read no field that it lacks.
func (r *repository) knowsFields(names []string) bool {
	known := repo.Where(names, func(name string) bool {
		word := re(`(?i)\b` + strings.ReplaceAll(regexp.QuoteMeta(strings.ToValidUTF8(name, "")), "_", "_?") + `\b`)
		return slices.ContainsFunc(r.programs, func(p *program) bool { return p.source.Has(word) })
	})
	return 2*len(known) >= len(names) || !slices.ContainsFunc(r.programs, func(p *program) bool {
		return slices.ContainsFunc(r.codeOf(r.listeners(p)).Groups(readsField), func(name string) bool { return !slices.Contains(names, name) })
	})
}

func proposed(s sample.Sample) string { return guess("a proposal from " + s.File + ", " + marks) }

// record returns a sample, or else says where to get one.
func (r *repository) record(found sample.Sample, listeners, topics []string) line {
	if found.Body != "" {
		return line{"record", found.Body, proposed(found)}
	}
	what, topic := "one input record, "+marks+`, such as '{"order":"{id}","cents":12}'.`, "TOPIC"
	if found.File != "" {
		what += " See " + found.File + "."
	} else if len(r.programs) > 1 && len(listeners) > 1 {
		what += " The listeners are in " + strings.Join(listeners[:min(len(listeners), 3)], ", ") + "."
	} else if listeners != nil {
		what += " See " + listeners[0] + "."
	}
	if len(topics) == 1 && oneWord.MatchString(topics[0]) && !r.programs[0].madeUp[asVariable(topics[0])] {
		topic = topics[0]
	}
	return r.open("record", what+" To take a real one: kcat -C -b BROKER -t "+topic+" -c 1 -e")
}

// samplesOfEach is [repository.record] for a program with several topics.
func samplesOfEach(topics []string) line {
	var files []string
	for _, topic := range topics {
		files = append(files, topic+"="+topic+".jsonl")
	}
	what := "a file of samples for each topic, such as [" + strings.Join(files, ", ") + "]. " +
		"To take real ones: kcat -C -b BROKER -t " + topics[0] + " -c 10 -e -J"
	return line{"input", options.Mark, what}
}

func (r *repository) request(p *program, samples sample.Finder) []line {
	routes := r.routes(p)
	if found := samples.Request(p.Home, routes); found.Body != "" {
		return []line{{"request", found.Request, guess("a request to " + p.name + ", from " + found.File)}, {"record", found.Body, proposed(found)}}
	}
	what := "its body, " + marks + `, such as '{"order":"{id}","cents":12}'`
	if files := r.Containing(repo.Named(p.Files, toolchains.Source), takesHTTP); files != nil {
		what += ". See " + files[0]
	}
	for i := range routes {
		routes[i] = "POST " + publicText(routes[i])
	}
	return []line{r.open("request", "the request to "+p.name+", such as POST /orders", routes...), r.open("record", what)}
}

var (
	// These have a path in a group: that of a class, and that of a route for POST.
	classPath = re(`(?:@(?:RequestMapping|Path|Controller)|\[Route)\((?:(?:value|path) ?= ?)?["']([^"']*)|APIRouter\([^)]*prefix=["']([^"']*)`)
	postPath  = re(`(?:@PostMapping|@Post\b|\[HttpPost|@POST(?:\s+@Path)?)(?:\((?:(?:value|path) ?= ?)?["']([^"']*))?|` +
		`(?:\.(?:post|Post|POST|MapPost)\(\s*["']|\b(?:POST|post)\("|HandleFunc\("POST )(/[^"']*)|\.route\(\s*["'](/[^"']*)["'][^)]*POST`)
)

// routes returns the paths at which a program seems to take POST. A router may put more before them.
func (r *repository) routes(p *program) (all []string) {
	for _, file := range repo.Named(p.Files, toolchains.Source) {
		text := r.Text(file)
		for _, at := range postPath.Compiled().FindAllStringIndex(text, -1) {
			prefix := append(repo.Groups(classPath, text[:at[0]]), "")[0]
			prefix = strings.ReplaceAll(prefix, "[controller]", strings.TrimSuffix(repo.Stem(file), "Controller"))
			all = append(all, "/"+strings.Trim(strings.Trim(prefix, "/")+"/"+strings.Trim(repo.Last(postPath, text[at[0]:at[1]]), "/"), "/"))
		}
	}
	return repo.Unique(all)
}

var (
	noTopic      = whole(`(?i:true|false)|\d{0,5}|.*\$.*`)
	ofOutput     = re(`(^|_)(OUT(PUT|GOING)?|PRODUCER?|SINK|TARGET|DLQ|DLT|DEAD)(_|$)`)
	usesRegistry = re(`(?i)schema.?registry|franz-go/pkg/sr|apicurio|srclient|kafka-(avro|protobuf)-serializer|/schemas/ids/`)
	listens      = re(`@(Kafka|Stream)Listener|@Incoming|(Event|Message)Pattern\(|eachMessage|eachBatch|\.(subscriber|agent|stream)\("|\.(Read|Fetch)Message\(|` +
		`ConsumeClaim|PollFetches|\.Consume\(|[cC]onsumer\.consume\(|\.poll\(|KafkaConsumer\(`)
	topicPattern = re(`[sS]ubscribe\((\[r?["']\^|pattern ?=|Pattern\.|\{\s*topics?: ?\[?/)|topicPattern ?=|ConsumeRegex\(`)
	decodesAvro  = re(`(?i:avro)\w*\.(schemaless_reader|Unmarshal|Type|NewCodec)|DatumReader|Avro\w*Deserializer|/schemas/ids/`)
	// These have a name in a group.
	readsHeader = re(`(?i)headers?(?:\(\)[^\n"']{0,16})?(?:\.get\(|\[|\.lastHeader\()["']([\w.-]+)["']|@Header\((?:\w+ ?= ?)?"([\w.-]+)"`)
	readsField  = re(`[\w)\]]\[["'](\w+)["']\]`)
	// topicsInSource has a list of topics that are read in a group, and quotedTopic one of these.
	topicsInSource = re(`(?:KafkaListener\([^)]*topics ?= ?[{\[]?|(?:Event|Message)Pattern\(|KafkaConsumer\(\s*|ConsumeTopics\(|` +
		`[sS]ubscribe\((?:\[|(?:List\.of|Arrays\.asList)\(|\{\s*topics?: ?\[?)?)\s*((?:["'][\w.-]+["']\s*,?\s*)+)`)
	quotedTopic = re(`["']([\w.-]+)["']`)
)

// listeners returns the file in which a program takes its records, in a slice.
func (r *repository) listeners(p *program) []string {
	files := repo.Named(p.Files, toolchains.Source)
	found := append(r.Containing(files, listens), r.Containing(files, consumes)...)
	return found[:min(len(found), 1)]
}

// namedTopics returns those that the source of a program subscribes to.
func (p *program) namedTopics() []string {
	return repo.Unique(repo.Groups(quotedTopic, strings.Join(p.source.Groups(topicsInSource), ",")))
}

// streams returns its named topics without those that it seems to fill itself.
func (p *program) streams() []string { return slices.DeleteFunc(p.namedTopics(), hop.OwnTopic) }

// topics returns those that a program may read.
func (p *program) topics() []string {
	all := p.namedTopics()
	for name, value := range p.settings {
		if strings.Contains(name, "TOPIC") && !noTopic.MatchString(value) && !ofOutput.MatchString(name) {
			topic, _ := public.shown(name, value)
			all = append(all, topic)
		}
	}
	return all
}

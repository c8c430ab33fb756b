package survey

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/hopcheck/hopcheck/cmd/live/internal/options"
	"github.com/hopcheck/hopcheck/model"
)

// Proposal is the text of a hopcheck.yaml. Its Notes say what it lacks, and are also comments in it.
type Proposal struct {
	Text            string
	Programs, Notes []string
}

// Propose reads the repository in a folder. If only has names, it leaves out other programs. It asks for what it cannot
// know, and an empty answer leaves [options.Mark]. A file that cannot be read is a note, and no error.
//
// It returns as soon as ctx ends. The parsers cannot be stopped, so one may then go on until the process ends.
func Propose(ctx context.Context, folder string, only []string, ask func(question string) string) (Proposal, error) {
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	type result struct {
		Proposal
		err error
	}
	done := make(chan result, 1)
	go func() {
		p, err := (&repository{ask: ask, stop: stop}).propose(ctx, folder, only)
		done <- result{p, err}
	}()
	select {
	case r := <-done:
		return r.Proposal, cmp.Or(context.Cause(ctx), r.err)
	case <-ctx.Done():
		return Proposal{}, context.Cause(ctx)
	}
}

func (r *repository) propose(ctx context.Context, folder string, only []string) (p Proposal, err error) {
	if r.root, err = filepath.Abs(folder); err != nil {
		return p, err
	}
	if err := r.list(); err != nil {
		return p, err
	}
	r.readCompose(ctx)
	if err := r.findPrograms(only); err != nil {
		return p, err
	}
	top := mapping(r.lines())
	top.HeadComment = strings.Join(r.notes, "\n")
	var text strings.Builder
	e := yaml.NewEncoder(&text)
	e.SetIndent(2)
	err = e.Encode(top)
	for _, found := range r.programs {
		p.Programs = append(p.Programs, found.name)
	}
	p.Text, p.Notes = text.String(), r.notes
	return p, err
}

// line is a key of the file. Its value may be more lines.
type line struct {
	key     string
	value   any
	comment string
}

func mapping(lines []line) *yaml.Node {
	all := &yaml.Node{Kind: yaml.MappingNode}
	for _, l := range lines {
		key, value := new(yaml.Node), new(yaml.Node)
		key.SetString(l.key)
		if list, ok := l.value.([]string); ok && len(list) == 1 {
			l.value = list[0]
		}
		if inner, ok := l.value.([]line); ok {
			value = mapping(inner)
		} else {
			_ = value.Encode(l.value) // texts, numbers and their lists cannot fail
		}
		if value.Kind == yaml.ScalarNode {
			value.LineComment = l.comment
		} else {
			key.LineComment = l.comment
		}
		all.Content = append(all.Content, key, value)
	}
	return all
}

// open returns a line whose value only the user knows.
func (r *repository) open(key, what string, found ...string) line {
	if found = unique(found); len(found) > 0 {
		what += ". Found: " + strings.Join(found[:min(len(found), 6)], ", ")
	}
	what = model.Printable(what)
	if answer := r.ask(key + ": " + what); answer != "" {
		return line{key, answer, ""}
	}
	return line{key, options.Mark, what}
}

func (r *repository) lines() []line {
	all := append(r.input(), line{"strict", true, `a verdict that would rest on a guess is "not tested"`})
	stubs := r.stubs()
	if r.noteServices(stubs); len(stubs) > 0 {
		all = append(all, line{"web", stubs, "a stub answers 200 and {}. For other responses, add =FILE"})
	}
	shared := make(map[string][]*program)
	for _, d := range databases {
		if shared[d.key] = r.sharing(d); shared[d.key] != nil {
			all = append(all, r.schema(d, shared[d.key]...))
		}
	}
	if len(r.programs) == 1 {
		return append(all, r.linesOf(r.programs[0], nil)...)
	}
	var programs []line
	for _, p := range r.programs {
		programs = append(programs, line{p.name, r.linesOf(p, shared), ""})
	}
	return append(all, line{"programs", programs, "a database at the top is shared, and one below is the program's own"})
}

// input returns the lines about the input. A program that takes requests becomes the first.
func (r *repository) input() (all []line) {
	const sample = `, with {id} for its ID, such as '{"order":"{id}","cents":12}'`
	if i := slices.IndexFunc(r.programs, (*program).isEntrance); i >= 0 {
		r.programs = slices.Concat(r.programs[i:i+1], r.programs[:i], r.programs[i+1:])
		return []line{r.open("request", "the request to "+r.programs[0].name+", such as POST /orders"), r.open("record", "its body"+sample)}
	}
	var topics []string
	registry := false
	for _, p := range r.programs {
		registry = registry || usesRegistry.MatchString(fmt.Sprint(p.manifests, p.source, p.settings))
		for name, value := range p.settings {
			if strings.Contains(name, "TOPIC") && !noTopic.MatchString(value) {
				topic, _ := public.shown(name, value)
				topics = append(topics, topic)
			}
		}
	}
	if len(r.programs) > 1 {
		all = append(all, r.open("from", "the topic at which input enters", topics...))
	}
	all = append(all, r.open("record", "one input record"+sample))
	switch schemas := r.recordSchemas(); len(schemas) {
	case 0:
		return all
	case 1:
		all = append(all, line{"schema", schemas, "encodes the record. Remove this line if the input is JSON"})
	default:
		all = append(all, r.open("schema", "the schema of the input. Remove this line if that is JSON", schemas...))
	}
	if !registry {
		all = append(all, line{"bare", true, "for schema: no program seems to use a schema registry"})
	}
	return all
}

var (
	noTopic      = whole(`(?i:true|false)|\d{0,5}`)
	usesRegistry = re(`(?i)schema.?registry|franz-go/pkg/sr`)
	protoMessage = re(`(?m)^message\s+(\w+)`)
	protoService = re(`(?m)^service\s`)
)

// recordSchemas returns the schemas of Avro, and the messages of Protobuf that are not for gRPC.
func (r *repository) recordSchemas() []string {
	all := named(r.files, re(`\.avsc$`))
	for _, file := range named(r.files, re(`\.proto$`)) {
		if text := r.text(file); !protoService.MatchString(text) {
			for _, found := range protoMessage.FindAllStringSubmatch(text, -1) {
				all = append(all, file+"#"+found[1])
			}
		}
	}
	return all
}

func (r *repository) linesOf(p *program, shared map[string][]*program) (all []line) {
	cd, dir := "", p.dir
	if len(r.programs) == 1 && p.dir != "." {
		cd, dir = "cd "+quoted(p.dir)+" && ", "."
	}
	if command, origin := r.command(p); command != "" {
		all = append(all, line{"command", cd + command, origin})
	} else {
		all = append(all, r.open("command", "what starts "+p.name+" without a container, such as "+cd+"./consumer"))
	}
	if dir != "." {
		all = append(all, line{"dir", dir, ""})
	}
	if p.replicas > 1 && p.port == "" { // only one process can listen there
		all = append(all, line{"replicas", p.replicas, ""})
	}
	if port, err := strconv.Atoi(p.port); err == nil {
		all = append(all, line{"port", port, "other programs call it here"})
	}
	used := where(databases, func(d database) bool { return r.uses(p, d) })
	for _, d := range used {
		if !slices.Contains(shared[d.key], p) {
			all = append(all, r.schema(d, p))
		}
	}
	if command := r.migrate(p); command != "" && len(used) > 0 {
		all = append(all, line{"migrate", cd + command, ""})
	}
	var env []line
	for _, name := range slices.Sorted(maps.Keys(p.env)) {
		env = append(env, line{name, p.env[name], ""})
	}
	if env != nil {
		all = append(all, line{"env", env, "the test replaces the addresses of its servers. " + standIn + " stands for a secret"})
	}
	return all
}

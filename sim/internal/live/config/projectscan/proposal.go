package projectscan

import (
	"cmp"
	"context"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/live/config/options"
	"github.com/hopcheck/hopcheck/sim/internal/live/config/projectscan/repo"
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
		p, err := (&repository{Tree: new(repo.Tree), ask: ask, stop: stop}).propose(ctx, folder, only)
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
	if r.Root, err = filepath.Abs(folder); err != nil {
		return p, err
	}
	if err := r.List(); err != nil {
		return p, err
	}
	r.readCompose(ctx)
	if err := r.findPrograms(only); err != nil {
		return p, err
	}
	top := mapping(r.lines())
	top.HeadComment = strings.Join(r.Notes, "\n")
	var text strings.Builder
	e := yaml.NewEncoder(&text)
	e.SetIndent(2)
	err = e.Encode(top)
	for _, found := range r.programs {
		p.Programs = append(p.Programs, found.name)
	}
	p.Text, p.Notes = text.String(), r.Notes
	return p, err
}

// line is a key of the file. Its value may be more lines.
type line struct {
	key     string
	value   any
	comment string
}

// from and guess return the comments of a line that is certain, and of one that is not.
func from(files ...string) string { return "from " + strings.Join(files, ", ") }
func guess(why string) string     { return options.Guess + why }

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
			value.LineComment = model.Printable(l.comment)
		} else {
			key.LineComment = model.Printable(l.comment)
		}
		all.Content = append(all.Content, key, value)
	}
	return all
}

// open returns a line whose value only the user knows.
func (r *repository) open(key, what string, found ...string) line {
	if found = repo.Unique(found); len(found) > 0 {
		what += ". Found: " + strings.Join(found[:min(len(found), 6)], ", ")
	}
	what = model.Printable(what)
	if answer := r.ask(key + ": " + what); answer != "" {
		return line{key, answer, ""}
	}
	return line{key, options.Mark, what}
}

func (r *repository) lines() []line {
	all := r.input()
	stubs := r.stubs()
	r.noteDrivers()
	if r.noteServices(stubs); len(stubs) > 0 {
		all = append(all, line{"web", stubs, guess("the settings have these URLs. A stub answers 200 and {}. For other responses, add =FILE")})
	}
	r.findHealthChecks()
	shared := make(map[string][]*program)
	for _, d := range databases {
		if shared[d.key] = r.sharing(d); shared[d.key] != nil {
			all = append(all, r.schema(d, shared[d.key]...))
		}
	}
	if len(r.programs) == 1 {
		return append(all, r.linesOf(r.programs[0], nil)...)
	}
	r.shareHost()
	var programs []line
	for _, p := range r.programs {
		programs = append(programs, line{p.name, r.linesOf(p, shared), guess("it seems to use Kafka")})
	}
	return append(all, line{"programs", programs, "a database at the top is shared, and one below is the program's own"})
}

func (r *repository) linesOf(p *program, shared map[string][]*program) (all []line) {
	if p.start.dir != "." {
		basis := guess("where its commands run")
		if !strings.HasPrefix(p.start.basis, options.Guess) {
			basis, _, _ = strings.Cut(p.start.basis, ". The test")
		}
		all = append(all, line{"dir", p.start.dir, basis})
	}
	if p.start.build != "" {
		all = append(all, line{"build", p.start.build, guess("it runs once before the test")})
	}
	if p.start.command != "" {
		all = append(all, line{"command", r.withoutRealHosts(p, "command", p.start.command), p.start.basis})
	} else {
		all = append(all, r.open("command", "what starts "+p.name+" without a container, such as ./consumer"))
	}
	if p.replicas > 1 && p.port == "" { // only one process can listen there
		all = append(all, line{"replicas", p.replicas, cmp.Or(p.replicasBasis, from(r.fileOf[p.service.Name]))})
	}
	if port, err := strconv.Atoi(p.port); err == nil {
		why := "other programs seem to call it here"
		if p.portIsForHealth {
			why = "its health check needs a fixed port"
		}
		all = append(all, line{"port", port, guess(why)})
	}
	if health := p.health.line(); health.value != "" {
		all = append(all, line{health.key, r.withoutRealHosts(p, health.key, health.value.(string)), health.comment})
	}
	used := repo.Where(databases, func(d database) bool { return r.uses(p, d) })
	for _, d := range used {
		if !slices.Contains(shared[d.key], p) {
			all = append(all, r.schema(d, p))
		}
	}
	if command, basis := r.migrate(p); command != "" && len(used) > 0 {
		all = append(all, line{"migrate", r.withoutRealHosts(p, "migrate", command), basis})
	}
	var env []line
	for _, name := range slices.Sorted(maps.Keys(p.env)) {
		variable := line{name, r.withoutRealHosts(p, name, p.env[name]), ""}
		if p.madeUp[name] {
			variable.comment = guess("the value is made up")
		}
		env = append(env, variable)
	}
	if r.noteRealHosts(p); env != nil {
		all = append(all, line{"env", env, r.basisOfEnv(p) + ". The test replaces the addresses of its servers. " + standIn + " stands for a secret"})
	}
	return all
}

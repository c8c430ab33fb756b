// Package missing reads what a first start has shown, and says which lines hopcheck.yaml lacks.
//
// missing.go has the table of signs, and the text. settings.go finds the variables that a log asks for, and makes up their values.
package missing

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/live/config/options"
	"github.com/hopcheck/hopcheck/sim/internal/live/config/projectscan/repo"
	"github.com/hopcheck/hopcheck/sim/internal/servers/rows"
	"github.com/hopcheck/hopcheck/sim/internal/util/fit"
	"github.com/hopcheck/hopcheck/sim/internal/util/lazy"
	"github.com/hopcheck/hopcheck/sim/internal/util/logline"
)

// Start is what the test has seen of a start that has failed.
type Start struct {
	// Program is its name in a pipeline, or "". Dir is the folder of the test.
	Program, Dir string
	// Log is what the program has printed, and Refusals are the errors that its databases have returned.
	Log, Refusals []string
	// Servers are the flags that would give it a server that it has wanted, such as "--web payments:8080".
	Servers []string
	// Asked are the stubs to which it has sent a GET.
	Asked []string
	// Exits says that it has ended by itself, and Succeeds that its status was 0.
	Exits, Succeeds bool
	// Reads says that it has asked for records, Got that it has got some, and Commits that it has committed them.
	Reads, Got, Commits bool
	// Silent says that it has written nothing for them. WantsTopic says that the test does not know which topic to fill.
	Silent, WantsTopic bool
	// WaitedBriefly says that it has written nothing, but the test has not waited for a slow flush.
	WaitedBriefly bool
	// SQL is the key of its database, such as "postgres", or "".
	SQL string
	// Has reports whether the program has a variable.
	Has func(variable string) bool
	// OnJVM says that its URLs are those of JDBC.
	OnJVM bool
}

// Line is a key of the file. Name is that of a variable below [Env]. A line without a key is only a comment.
type Line struct{ Key, Name, Value, Why string }

// The keys for which a test can go on with the value of a line.
const (
	Env = "env"
	Web = "web"
)

// signs find the lines. A new sign is a row here.
var signs = []func(Start) []Line{settings, servers, tables, parentRows, files, login, topic, job, responses, smallID}

// Lines returns all that a start has shown to be missing.
func (s Start) Lines() (all []Line) {
	for _, sign := range signs {
		all = With(all, sign(s)...)
	}
	if len(all) == 0 { // each of those would also keep a good record from its effect
		return append(rest(s), record(s)...)
	}
	return all
}

// With returns lines with those of some others that are new.
func With(all []Line, more ...Line) []Line {
	for _, l := range more {
		if !slices.ContainsFunc(all, func(known Line) bool {
			return known.Key == l.Key && known.Name == l.Name && (l.Key != Web || known.Value == l.Value) && (l.Key != "" || known.Why == l.Why)
		}) {
			all = append(all, l)
		}
	}
	return all
}

func servers(s Start) (all []Line) {
	for _, flag := range s.Servers {
		switch key, value, _ := strings.Cut(strings.TrimPrefix(flag, "--"), " "); key {
		case Web:
			all = append(all, Line{Key: key, Value: value, Why: "it connects there. A stub answers 200 and {}; for other responses, add =FILE"})
		case "redis":
			all = append(all, Line{Key: key, Value: "true", Why: "it connects to Redis"})
		default:
			all = append(all, Line{Key: key, Value: options.Mark, Why: "it connects to that server. Name the file with its schema, or write empty"})
		}
	}
	return all
}

var noTable = lazy.MustCompile(`(?i)(?:relation|table|schema) \\?["']([\w.]+)\\?["'] (?:does not|doesn't) exist|missing table \[([\w.]+)\]`)

func tables(s Start) []Line {
	var names []string
	for _, line := range slices.Concat(s.Refusals, s.Log) {
		for _, found := range noTable.FindAllStringSubmatch(line, -1) {
			names = append(names, found[1]+found[2])
		}
	}
	if names = repo.Unique(names); names == nil || s.SQL == "" {
		return nil
	}
	l := Line{Key: s.SQL, Value: options.Mark, Why: "the database lacks " + strings.Join(names, ", ")}
	if file := creates(s.Dir, names[0]); file != "" {
		return []Line{{Key: l.Key, Value: file, Why: l.Why}}
	}
	l.Why += ". Name the SQL file for that, or add `migrate: COMMAND`"
	return []Line{l}
}

func parentRows(s Start) []Line {
	if s.SQL == "" || !slices.ContainsFunc(s.Refusals, func(refusal string) bool { return strings.Contains(refusal, "foreign key constraint") }) {
		return nil
	}
	return []Line{{Why: "a foreign key refuses its write. Add an INSERT of the rows that it refers to, at the end of the file of `" + s.SQL + "`"}}
}

// creates returns the SQL file below a folder that creates a table, or its folder if that has migrations. It may return "".
func creates(dir, table string) string {
	tree := &repo.Tree{Root: dir}
	if tree.List() != nil {
		return ""
	}
	table = table[strings.LastIndex(table, ".")+1:]
	found := tree.Containing(repo.Named(tree.Files, repo.Compile(`\.sql$`)), repo.Compile(`(?i)create (table|schema) (if not exists )?(\S+\.)?["`+"`"+`]?`+regexp.QuoteMeta(table)+`\b`))
	if len(found) == 0 {
		return ""
	}
	if strings.Contains(strings.ToLower(path.Dir(found[0])), "migrat") {
		return path.Dir(found[0])
	}
	return found[0]
}

var (
	noFile = lazy.MustCompile(`No such file or directory: '([^']+)'|ENOENT: no such file or directory, \w+ '([^']+)'|open (\S+): no such file|` +
		`FileNotFoundException: (\S+) \(No such|NoSuchFileException: (\S+)`)
	noModule = lazy.MustCompile(`No module named '([^']+)'|Cannot find (?:module|package) '([^']+)'`)
)

func files(s Start) (all []Line) {
	for _, line := range s.lastWords() {
		if found := noFile.FindStringSubmatch(line); found != nil {
			all = append(all, Line{Why: "it lacks the file " + strings.Join(found[1:], "") + ". Set `dir`, or the variable in `env` that names that file"})
		} else if found := noModule.FindStringSubmatch(line); found != nil {
			all = append(all, Line{Why: "it lacks the module " + strings.Join(found[1:], "") + ". Install its libraries, as by `build: COMMAND`"})
		}
	}
	return all
}

// login is for a Java client that needs the security manager, which Java 23 turned off.
func login(s Start) []Line {
	if s.Reads || !slices.ContainsFunc(s.Log, func(line string) bool { return strings.Contains(line, "UnsupportedOperationException: getSubject") }) {
		return nil
	}
	return []Line{{Why: "before 3.9.1, kafka-clients has no SASL on Java 23 and later. Use the Java of production, or set security.protocol to PLAINTEXT"}}
}

var (
	tooLarge = lazy.MustCompile(`(?i)out of range|overflow|too (large|big)|NumberFormatException|cannot unmarshal number`)
	number   = lazy.MustCompile(`\d+`)
)

// smallID is for a program that takes the ID for a number of 32 bits.
func smallID(s Start) []Line {
	refusesID := func(line string) bool {
		return tooLarge.MatchString(line) && slices.ContainsFunc(number.FindAllString(line, -1), func(n string) bool { return rows.Number(n) >= 0 })
	}
	if !s.Got || !slices.ContainsFunc(slices.Concat(s.Log, s.Refusals), refusesID) {
		return nil
	}
	return []Line{{Why: "the ID of a record is too large for it. In the sample, write {int} instead of {id}"}}
}

// responses is for a program that checks a service before it reads.
func responses(s Start) (all []Line) {
	for _, name := range s.Asked {
		if !s.Reads && !s.Succeeds {
			all = append(all, Line{Why: "it reads no topic after a GET to " + name + ". If it waits for a certain response, write `web: " + name + "=FILE`"})
		}
	}
	return all
}

func topic(s Start) []Line {
	if !s.WantsTopic {
		return nil
	}
	return []Line{{Key: "from", Value: options.Mark, Why: "the topic to fill. If the program subscribes by a pattern, it must fit that"}}
}

func job(s Start) []Line {
	switch {
	case !s.Succeeds || s.Reads:
		return nil
	case s.Program != "":
		return []Line{{Why: "remove " + s.Program + " from `programs`: it ends with status 0 and reads no topic, so it is a job and no consumer"}}
	}
	return []Line{{Key: "command", Value: options.Mark, Why: "this one ends with status 0 and reads no topic, as a job does. Add its arguments, or name the consumer"}}
}

var (
	ofAvro     = lazy.MustCompile(`(?i)avro|protobuf|proto: |wire.?type`)
	ofRegistry = lazy.MustCompile(`(?i)magic.?byte|schema.?registry`)
)

func rest(s Start) []Line {
	if !s.WaitedBriefly || !s.Got || s.Exits || slices.ContainsFunc(s.Log, isErrorLine) {
		return nil
	}
	return []Line{{Key: "rest", Value: "15m", Why: "if it collects records: a time above its flush interval"}}
}

func isErrorLine(line string) bool { return logline.IsError(logline.Message(line)) }

func record(s Start) []Line {
	if !s.Got || !s.Exits && !s.Silent {
		return nil
	}
	const marks = "one real record as JSON, with {id}, {uuid} or {int} for its ID"
	const before, after = 20, 200 // lines of a stack
	errors, said := "", ""
	if i := slices.IndexFunc(s.Log, isErrorLine); i >= 0 {
		errors, said = strings.Join(s.Log[max(i-before, 0):min(i+after, len(s.Log))], "\n"), ". It fails at the test's record"
	}
	all := []Line{{Key: "record", Value: options.Mark, Why: marks + said}}
	switch {
	case ofRegistry.MatchString(errors):
		return append(all, Line{Key: "schema", Value: options.Mark, Why: "the .avsc or .proto file of that record: it asks a schema registry"})
	case ofAvro.MatchString(errors):
		return append(all, Line{Key: "schema", Value: options.Mark, Why: "the .avsc or .proto file of that record: it decodes Avro or Protobuf"},
			Line{Key: "bare", Value: "true", Why: "if it uses no schema registry"})
	case s.Commits && errors == "":
		all[0].Why += ". It commits the test's record without a write"
		return append(all, Line{Why: "if it picks its records by a header or a key, add `header: NAME=VALUE` or `key: KEY`"})
	}
	return all
}

// lastWords returns the last lines of a program that has ended, or has never read. Earlier ones may be about what it can do without.
func (s Start) lastWords() (last []string) {
	const most = 40
	if !s.Exits && s.Reads {
		return nil
	}
	for _, line := range s.Log {
		if text := logline.Message(line); text != "" && !logline.IsFrame(text) {
			last = append(last, text)
		}
	}
	return last[max(len(last)-most, 0):]
}

// Text returns lines as they belong into the file, each after a line break.
func Text(all []Line) string {
	var b strings.Builder
	put := func(start, value, why string) {
		if value != "" && value != options.Mark && value != "true" {
			quoted, _ := yaml.Marshal(value) // a text cannot fail
			value = strings.TrimSpace(string(quoted))
		}
		fmt.Fprintf(&b, "\n  %s", model.Printable(strings.TrimSuffix(start+strings.TrimPrefix(value+" # ", " ")+fit.Cut(why, 140), " # ")))
	}
	order := func(l Line) int { return slices.Index([]string{Web, Env}, l.Key) }
	all = slices.SortedStableFunc(slices.Values(all), func(a, b Line) int { return order(b) - order(a) })
	for i, l := range all {
		if order(l) >= 0 && (i == 0 || all[i-1].Key != l.Key) {
			b.WriteString("\n  " + l.Key + ":")
		}
		switch l.Key {
		case "":
			put("", "", l.Why)
		case Env:
			put("  "+l.Name+": ", l.Value, l.Why)
		case Web:
			put("  - ", l.Value, l.Why)
		default:
			put(l.Key+": ", l.Value, l.Why)
		}
	}
	return b.String()
}

package baseline

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/list"
	"github.com/hopcheck/hopcheck/props/internal/observe"
)

// These are all patterns for the meaning of a name. props.Guesses says what follows from them.
var (
	// DeadName fits "orders.DLT" and "ordersDlq", but not "deadlines".
	DeadName = regexp.MustCompile(`(^|[^A-Za-z])(?i:dlt|dead)($|[^A-Za-z])|[a-z](Dlt|DLT|Dead)($|[^a-z])|(?i:dlq|dead.?letter)`)
	// FailuresName is for a table that keeps records for later. One named "errors" may only report them.
	FailuresName = words(`fail[a-z]*|reject[a-z]*|park|parked[a-z]*|parking[a-z]*|poison[a-z]*|quarantin[a-z]*|unprocessed[a-z]*`)
	// PositionName is for a place where a program notes how far it has come, or what it works on.
	PositionName = regexp.MustCompile(`(?i)(^|[^a-z])(offset|checkpoint|cursor|watermark|lease|(shed)?lock)s?($|[^a-z])`)
	// ReportName is for a place that is told what the program does.
	ReportName = regexp.MustCompile(`(?i)(^|[^a-z])(error|exception|alert|log|metric|trace|tracker|sentry)s?($|[^a-z])`)
	// IDName is for a field that may have an ID.
	IDName = regexp.MustCompile(`(?i)(id|key|ref|reference|number|no|code)$`)
	// KeyName and the next ones only choose the advice under a failure.
	KeyName     = regexp.MustCompile(`(?i)idempoten|dedup`)
	AttemptName = words(`attempts?|retry|retries|tries|deliveries|redelivered|worker|host|hostname|instance|error`)
	AuditName   = words(`audits?|attempts?`)
	MarkerName  = words(`inbox|seen|processed|handled|consumed|received|done|markers?|dedup[a-z]*|idempoten[a-z]*`)
	OutboxName  = regexp.MustCompile(`(?i)outbox`)

	apiVersion = regexp.MustCompile(`^v\d{1,2}$`)
	extensions = regexp.MustCompile(`(\.[a-z]{2,8}\d?)+$`)
	hexOrLong  = regexp.MustCompile(`^([a-fA-F]{4,}|[A-Za-z]{20,}|[a-z]*[A-Z]{2}[A-Za-z]{6,})$`)
)

// words returns a pattern for whole words in a name, also in camel case: "parked" is in "ordersParked", not in "sparked".
func words(lower string) *regexp.Regexp {
	capitals := list.Map(strings.Split(lower, "|"), func(word string) string { return strings.ToUpper(word[:1]) + word[1:] })
	return regexp.MustCompile(`(^|[^A-Za-z])(?i:` + lower + `)($|[^a-z])|[a-z](` + strings.Join(capitals, "|") + `)($|[^a-z])`)
}

// Split returns the kind of a sink and the rest of its name: "topic" and "invoices". A name of one word has no kind.
func Split(name string) (kind, rest string) {
	if kind, rest, ok := strings.Cut(name, " "); ok {
		return kind, rest
	}
	return "", name
}

// nameSinks gives each row its sink.
func (run *Run) nameSinks() {
	keys, names := run.InputKeys(), make(map[[2]string]string)
	for _, r := range run.Rows {
		at := [2]string{r.Server, r.Path}
		if names[at] == "" {
			names[at] = model.Printable(run.SinkAt(r.Server, r.Path, keys))
		}
		r.Sink = names[at]
	}
	run.findSinks()
}

// SinkAt returns an address with the variable parts of its path taken out. keys are those of the input.
func (p *Program) SinkAt(server, path string, keys map[string]bool) string {
	if path == "" {
		return server
	}
	name, between := server, separator(server)
	if !p.Plain {
		name += path[:1]
		for part := range strings.SplitSeq(path[1:], between) {
			if part = fixed(part, keys); slices.Contains(p.Ref.Folders, name) && !DeadName.MatchString(part) {
				part = "*"
			}
			name += part + between
		}
		name = p.learntName(strings.TrimSuffix(name, between), server+path)
	}
	// A statement can set paths apart that look alike, and count rows over several.
	s := p.about(server + path)
	if s.Name == "" || s.Rows == 0 && Names(s.Name, name) {
		return name
	}
	if first, _, _ := strings.Cut(server, " "); s.Name != first && !strings.HasPrefix(s.Name, first+" ") {
		return first + " " + s.Name
	}
	return s.Name
}

// learntName returns the name that a sink had before its history was saved. The address then has digests in the place of
// values of samples, so name has * for more than what varies.
func (p *Program) learntName(name, address string) string {
	if !strings.Contains(address, "#") || !hiddenValue.MatchString(address) {
		return name
	}
	alike := list.Filter(slices.Sorted(maps.Keys(p.Ref.Sinks)), func(learnt string) bool { return glob(name, learnt) })
	sameValues := list.Filter(alike, func(learnt string) bool {
		return list.All(hiddenValue.FindAllString(learnt, -1), func(digest string) bool { return strings.Contains(address, digest) })
	})
	if len(sameValues) == 0 || slices.Contains(sameValues, name) {
		return name
	}
	return slices.MinFunc(sameValues, func(a, b string) int { return len(a) - len(b) })
}

// separator stands between the parts of a path.
func separator(server string) string {
	if server == observe.Keys {
		return ":"
	}
	return "/"
}

// PathPattern applies [fixed] to each part of a path. Unlike [Program.SinkAt], it needs no runs to learn from.
func PathPattern(path string) string {
	return strings.Join(list.Map(strings.Split(path, "/"), func(part string) string { return fixed(part, nil) }), "/")
}

// fixed replaces what varies in one part of a path by *: all from the first word that has a digit or looks random,
// from a key of the input, or from "=". The extension stays.
func fixed(part string, keys map[string]bool) string {
	if apiVersion.MatchString(part) {
		return part
	}
	ext := extensions.FindString(part)
	stem := strings.TrimSuffix(part, ext)
	for i := 0; i < len(stem); {
		word := stem[i:]
		if n := strings.IndexAny(word, "-_.=+:"); n >= 0 {
			word = word[:n]
		}
		switch {
		case keys[part[i:]]:
			return stem[:i] + "*"
		case keys[stem[i:]], i > 0 && stem[i-1] == '=', strings.ContainsAny(word, "0123456789#"),
			hexOrLong.MatchString(word) && !slices.Contains([]string{"dead", "feed", "added"}, word):
			return stem[:i] + "*" + ext
		}
		i += len(word) + 1
	}
	return part
}

// mostNames is how many names in a folder may come from the data, and still be sinks of their own, as types of events are. More are
// values, such as the names of customers. Names that the program has chosen do not count.
const mostNames = 6

// varyingFolder returns a folder whose names are data although they look fixed: many come from the data, or each of two runs
// with the same input has one that the other lacks. It returns "" if there is no such folder but the known ones.
func (s *study) varyingFolder() string {
	names := make(map[string][][]string) // by folder and run
	ofData := make(map[string][]string)  // by folder
	for i, run := range s.runs {
		for _, k := range run.Sinks {
			server := k.Rows[0].Server
			if rest, ok := strings.CutPrefix(k.Name, server); ok && rest != "" {
				folder := server + rest[:1]
				for part := range strings.SplitSeq(rest[1:], separator(server)) {
					if names[folder] == nil {
						names[folder] = make([][]string, len(s.runs))
					}
					names[folder][i] = append(names[folder][i], part)
					if i == 0 && k.namedByData(part) {
						ofData[folder] = append(ofData[folder], part)
					}
					folder += part + separator(server)
				}
			}
		}
	}
	return list.Find(list.Without(list.Keys(names), s.ref.Folders), func(folder string) bool {
		return list.Any(names[folder], func(a []string) bool {
			differs := func(b []string) bool { return list.Without(a, b) != nil && list.Without(b, a) != nil }
			return len(list.Set(ofData[folder])) > mostNames || list.Any(names[folder], differs)
		})
	})
}

// namedByData reports whether a part of the sink's path may come from a record: only one record has rows there, or some record or row has
// that value.
func (k *Sink) namedByData(part string) bool {
	has := func(f fields) bool {
		return list.Any(list.Keys(f), func(name string) bool { return strings.EqualFold(f[name], part) || isDigestOf(f[name], part) })
	}
	ids := list.Set(list.Map(observe.Owners(k.Rows), func(rec *record) string { return rec.ID }))
	return len(ids) == 1 || list.Any(list.Map(k.Run.Records, (*record).Fields), has) || list.Any(observe.FieldsOf(k.Rows), has)
}

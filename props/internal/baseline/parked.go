package baseline

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/hopcheck/hopcheck/props/internal/list"
	"github.com/hopcheck/hopcheck/props/internal/observe"
)

// A program may keep a failed record as a state of its row, such as the status FAILED in an outbox. The rows in that state are a sink
// of their own, which has dead letters: "table outbox where status = 'FAILED'".

// condition is one part of a state. A null is "".
type condition struct {
	field, op string
	values    []string
}

const literal = `'[^']*'|"[^"]*"|[\w.#-]+`

var (
	stateName     = regexp.MustCompile(`^(\S+(?: \S+)?) (?i:where)(?: |$)(.*)`)
	literals      = regexp.MustCompile(literal)
	nextCondition = regexp.MustCompile(`(?i)^ *"?([\w.-]+)"? *(?:(=|!=|<>|>=|<=|>|<| is not | is ) *(` + literal + `)| (in) *\(([^()]+)\)) *(?:$| and (.+))`)
)

// CutState returns the sink in a name, and the state after its "where", if it has one.
func CutState(name string) (sink, state string, found bool) {
	if strings.Contains(strings.ToLower(name), " where") { // much faster than the pattern
		if m := stateName.FindStringSubmatch(name); m != nil {
			return m[1], m[2], true
		}
	}
	return name, "", false
}

// ValidState reports whether a text is conditions that are joined by "and".
func ValidState(state string) bool { return parseState(state) != nil }

func parseState(text string) (all []condition) {
	for text != "" {
		m := nextCondition.FindStringSubmatch(text)
		if m == nil {
			return nil
		}
		values := list.Map(literals.FindAllString(m[3]+m[5], -1), func(word string) string {
			if lower := strings.ToLower(word); lower == "null" || lower == "true" || lower == "false" {
				return strings.TrimPrefix(lower, "null")
			}
			return strings.Trim(word, `'"`)
		})
		all, text = append(all, condition{m[1], strings.ToLower(strings.TrimSpace(m[2] + m[4])), values}), m[6]
	}
	return all
}

// IsDigest reports whether a value stands for a long or private text.
func IsDigest(value string) bool { return strings.HasPrefix(value, "#") }

func isDigestOf(digest, text string) bool {
	return IsDigest(digest) && strings.HasSuffix(digest, fmt.Sprintf("%.4x", sha256.Sum256([]byte(text))))
}

// inState reports whether a row fits all conditions. A history has only the digest of a long or private text, and MySQL has 1 for true.
func inState(f fields, all []condition) bool {
	return all != nil && list.All(all, func(c condition) bool {
		has := f[c.field]
		equal := list.Any(c.values, func(v string) bool {
			return has == v || isDigestOf(has, v) || isDigestOf(v, has) || has+v == "1true" || has+v == "0false"
		})
		switch c.op {
		case "!=", "<>", "is not":
			return !equal
		case ">", ">=":
			return rises.Beyond(has, c.values[0]) || equal && c.op == ">="
		case "<", "<=":
			return falls.Beyond(has, c.values[0]) || equal && c.op == "<="
		}
		return equal
	})
}

// Phase is what a row is at some time without faults: waiting, in work or finished. A field whose value says nothing has anyValue.
type Phase struct {
	Fields fields `json:"fields"`
	End    bool   `json:"end,omitempty"`
}

const anyValue = "*"

// AnyText stands in a state for a text of which a history has only the digest.
const AnyText = "TEXT"

// fits reports whether a row is in this phase, in all fields but some.
func (p Phase) fits(r *row, but []string) bool {
	return list.All(list.Without(list.Set(list.Keys(p.Fields), observe.Data(r.Fields)), but), func(name string) bool {
		return p.Fields[name] == r.Fields[name] || p.Fields[name] == anyValue && r.Fields[name] != ""
	})
}

// findPhases keeps the values that most rows have at some time, such as NEW and SENT.
func (l lesson) findPhases() {
	if !l.fresh {
		return
	}
	rows := slices.Concat(list.Map(l.all, func(k *Sink) []*row { return k.Rows })...)
	rows = list.Filter(rows, func(r *row) bool { return r.Of != nil && (r.Stored || r.Style == observe.Table) })
	having := make(map[[2]string]int)
	for _, r := range rows {
		for _, name := range list.Keys(versionsOf(r)...) {
			for _, value := range list.Set(Column(versionsOf(r), name)) {
				having[[2]string{name, value}]++
			}
		}
	}
	for _, r := range rows {
		for i, f := range versionsOf(r) {
			p := Phase{fields{}, i == len(r.Versions)-1 && r.Held()}
			for _, name := range observe.Data(f) {
				if p.Fields[name] = f[name]; 2*having[[2]string{name, f[name]}] <= len(rows) && f[name] != "" {
					p.Fields[name] = anyValue
				}
			}
			if !list.Any(l.Phases, func(known Phase) bool { return known.End == p.End && maps.Equal(known.Fields, p.Fields) }) {
				l.Phases = append(l.Phases, p)
			}
		}
	}
}

func versionsOf(r *row) []fields {
	return list.Map(r.Versions, func(v observe.Version) fields { return v.Fields })
}

// unusualState describes what a row ends with, and no row has without faults. A word, a flag or a code is a clear sign. A count of
// tries or a field that is no longer null may also be left by a try that has failed, and a long text may be the message
// of a server. It returns "" for a row that looks finished.
func (k *Sink) unusualState(r *row) (state string, clear bool) {
	var signs, hints, counts []string
	phases := list.Map(k.Phases, func(p Phase) fields { return p.Fields })
	for _, name := range list.Filter(list.Keys(append(phases, r.Fields)...), observe.Inner) {
		is, usual, own := r.Fields[name], list.Set(Column(phases, name)), list.Set(Column(versionsOf(r), name))
		n, notInt := strconv.Atoi(is)
		word := notInt != nil && is != "" && is != "true" && is != "false"
		switch {
		case len(own) == 1 && len(r.Versions) > 1, !ValidState(name + " = 1"): // no change has set it
		case k.Stated.varies(name):
		case word && len(usual) > 1 && list.Any(k.Phases, func(p Phase) bool { return p.End && p.Fields[name] == is }):
			return "", false
		case slices.Contains(usual, is), is != "" && slices.Contains(usual, anyValue), word && r.Of[0].HasValue(is):
		case is == "":
			hints = append(hints, name+" is null")
		case slices.Equal(usual, []string{""}) && is != "true":
			hints = append(hints, name+" is not null")
		case notInt == nil && slices.Contains(own, strconv.Itoa(n-1)):
			hints, counts = append(hints, name+" >= "+is), append(counts, name)
		case IsDigest(is):
			hints = append(hints, name+" = '"+AnyText+"'")
		case !word:
			signs = append(signs, name+" = "+is)
		case !strings.Contains(is, "'"):
			signs = append(signs, name+" = '"+is+"'")
		}
	}
	if signs == nil && list.Any(k.Phases, func(p Phase) bool { return p.End && p.fits(r, counts) }) {
		return "", false
	}
	// Prefer a word that is never null, such as a status. An error code beside it may differ for the next record.
	status := list.Find(signs, func(sign string) bool {
		return !slices.Contains(Column(phases, strings.Fields(sign)[0]), "") && strings.HasSuffix(sign, "'")
	})
	return cmp.Or(status, strings.Join(signs, " and "), strings.Join(hints, " and ")), signs != nil
}

// StatedStates returns the states that the user has named for the dead letters in the sink.
func (k *Sink) StatedStates() (all []string) {
	for _, s := range k.Run.Statements {
		if pattern, state, found := CutState(s.Name); found && s.Role == DeadLetters && Names(pattern, k.Name) {
			all = append(all, state)
		}
	}
	return all
}

// park moves the rows in a stated state to their own sink, unless rows that wait or are finished have that state too. Without a
// statement, it looks for one.
func (run *Run) park() {
	moved := false
	for _, k := range list.Filter(run.Sinks, func(k *Sink) bool { return k.Role != DeadLetters }) {
		stated := k.StatedStates()
		for _, state := range stated {
			all := parseState(state)
			for _, r := range k.Left() {
				if inState(r.Fields, all) && !list.Any(k.Phases, func(p Phase) bool { return inState(p.Fields, all) }) {
					r.Sink, moved = k.Name+" where "+state, true
				}
			}
		}
		if stated == nil && k.Phases != nil && k.Stated.Role != Ignored {
			moved = k.guessParked() || moved
		}
	}
	if moved {
		run.findSinks()
	}
}

// guessParked moves a row in an unusual state if a server has refused its record for good, and reports whether it has moved any.
func (k *Sink) guessParked() (moved bool) {
	for _, r := range list.Filter(k.Left(), func(r *row) bool { return len(r.Of) == 1 && r.Of[0].Rejected() }) {
		lacks := list.Any(k.Run.Results, func(other *Sink) bool { must, _ := other.Once(r.Of[0]); return other.Count(r.Of[0]) < must })
		unstated := k.Stated.Role == "" && k.Stated.Rows == 0 && k.Run.Effects(r.Of[0], DeadLetters) == nil
		must, _ := k.Once(r.Of[0]) // if it needs no row here, then the row is unusual, and not its state
		if state, clear := k.unusualState(r); state != "" && (clear || lacks && must > 0) && unstated && k.Run.Faulty() {
			r.Sink, moved = k.Name+" where "+state, true
		}
	}
	return moved
}

// IsState reports whether the sink is a state of the rows of another one.
func (k *Sink) IsState() bool { return k.Role == DeadLetters && k.Whole != k.Name }

// Parked names the state in which the row of a record ends, if that is stated or unusual. Otherwise it returns "".
func (run *Run) Parked(rec *record) string {
	return cmp.Or(list.Map(list.Filter(rec.Rows, (*row).Held), func(r *row) string {
		if k := run.Of(r); k.IsState() {
			return k.Name
		} else if k.Phases == nil {
			return ""
		} else if state, _ := k.unusualState(r); state != "" {
			return k.Name + " where " + state
		}
		return ""
	})...)
}

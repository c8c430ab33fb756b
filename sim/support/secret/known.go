package secret

import (
	"cmp"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
)

const stars = "***"

// Value is a credential.
type Value struct {
	Text string `json:"text"`
	// Name is what came before it, such as its option. A token in the path of a URL has none, and is InPath.
	Name   string `json:"name,omitempty"`
	InPath bool   `json:"in_path,omitempty"`
}

// common matches a credential that may also be something else: the password "billing" may be the name of a group. It is
// hidden only after its name.
var common = regexp.MustCompile(`^(?s:.{0,5}|[A-Za-z][a-z]{0,10}|\d{0,11})$`)

// known are the credentials of this process. A program may print them anywhere, so each writer of a file needs them.
// The longest comes first, because one may contain another. Readers take no lock, so they cannot disturb a simulation.
var (
	known  atomic.Pointer[[]entry]
	adding sync.Mutex
)

func entries() []entry {
	if all := known.Load(); all != nil {
		return *all
	}
	return nil
}

type entry struct {
	Value
	afterName *regexp.Regexp // nil if it is hidden everywhere
}

// Add remembers credentials until this process ends.
func Add(values ...Value) {
	adding.Lock()
	defer adding.Unlock()
	all := slices.Clone(entries())
	for _, v := range values {
		if v.Text = strings.ToValidUTF8(v.Text, ""); v.Text == "" || slices.ContainsFunc(all, func(e entry) bool { return e.Value == v }) {
			continue
		}
		e := entry{Value: v}
		if common.MatchString(v.Text) {
			name := regexp.QuoteMeta(strings.ToValidUTF8(cmp.Or(v.Name, "//"), "")) // a login may have no user
			e.afterName = regexp.MustCompile(`(` + name + `[ "',:=]{1,6})` + regexp.QuoteMeta(v.Text) + `(\W|$)`)
		}
		all = append(all, e)
	}
	slices.SortStableFunc(all, func(a, b entry) int { return cmp.Compare(len(b.Text), len(a.Text)) })
	known.Store(&all)
}

// Values returns what this process knows, for [Add] in another one.
func Values() (all []Value) {
	for _, e := range entries() {
		all = append(all, e.Value)
	}
	return all
}

// Learn adds the credentials in the words of a command, and the tokens in the paths of its URLs.
func Learn(words ...string) {
	for i, word := range words {
		learn(word, places(words, i))
	}
}

// LearnVariables is [Learn] for NAME=VALUE.
func LearnVariables(environment []string) {
	for _, v := range environment {
		if name, _, _ := strings.Cut(v, "="); name != "PWD" && name != "OLDPWD" {
			learn(v, append(placesBy(variable, v), places([]string{v}, 0)...))
		}
	}
}

func learn(word string, all []place) {
	for _, p := range all {
		text := word[p.from:p.to]
		plain, _ := url.PathUnescape(text) // without a result, nothing is added
		Add(Value{Text: text, Name: p.name}, Value{Text: plain, Name: p.name})
	}
	for _, token := range tokensIn(word) {
		Add(Value{Text: token, InPath: true})
	}
}

// Known hides the credentials that this process knows in a text.
func Known(text string) string {
	return replaceKnown(text, func(v Value) string {
		if v.InPath {
			return digest(v.Text)
		}
		return stars
	})
}

func replaceKnown(text string, with func(Value) string) string {
	for _, e := range entries() {
		switch {
		case !strings.Contains(text, e.Text):
		case e.afterName == nil:
			text = strings.ReplaceAll(text, e.Text, with(e.Value))
		default:
			text = e.afterName.ReplaceAllString(text, "${1}"+with(e.Value)+"${2}")
		}
	}
	return text
}

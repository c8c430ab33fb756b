package baseline

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/list"
)

// The roles of sinks: see props.Role.
const (
	Results     = "result"
	DeadLetters = "dead-letter"
	Ignored     = "ignored"
	Temporary   = "temporary"
)

// Statement is what the user says about a sink: see props.Sink.
type Statement struct {
	Name, Role, Key, Link string
	Rows                  int
	Latest, Expires       bool
	Varying               []string
}

// Results reports whether s says that the sink holds results.
func (s Statement) Results() bool { return s.Role == Results || s.Role == "" && s.Rows > 0 }

// varies reports whether Varying has a field, or the object that it is in.
func (s Statement) varies(field string) bool {
	return list.Any(s.Varying, func(name string) bool { return field == name || strings.HasPrefix(field, name+".") })
}

// hiddenValue is what a report has in the place of a sample's value. A statement may have been copied from there.
var hiddenValue = regexp.MustCompile(`#n?[0-9a-f]{8}\b`)

// Names reports whether a statement with this pattern as its Name is about a sink or place.
func Names(pattern, name string) bool {
	pattern, want, _ := CutState(model.Printable(pattern))
	if strings.Contains(pattern, "#") {
		pattern = hiddenValue.ReplaceAllString(pattern, "*")
	}
	name, state, _ := CutState(model.Printable(name))
	if state != want {
		return false
	}
	first, rest, _ := strings.Cut(name, " ")
	folder := strings.TrimSuffix(pattern, "/") + "/*"
	if table := model.LakeFolder(name); table != "" && Names(strings.TrimPrefix(pattern, "s3://"), model.ObjectStore+" "+table+"/") {
		return true // a statement about all objects in the folder of a table is about the table
	}
	return glob(pattern, name) || glob(folder, name) || glob(pattern, rest) || glob(folder, rest) || pattern == first && first == model.ObjectStore
}

// glob reports whether text fits a pattern in which * stands for any text.
func glob(pattern, text string) bool {
	parts := strings.Split(pattern, "*")
	text, ok := strings.CutPrefix(text, parts[0])
	if len(parts) == 1 {
		return ok && text == ""
	}
	for i := 1; ok && i < len(parts)-1; i++ {
		_, text, ok = strings.Cut(text, parts[i])
	}
	return ok && strings.HasSuffix(text, parts[len(parts)-1])
}

// about joins the statements about a sink or place. The first one wins.
func (p *Program) about(name string) (all Statement) {
	for _, s := range slices.Backward(p.Statements) {
		if Names(s.Name, name) {
			all.Name, all.Latest, all.Expires, all.Varying = s.Name, all.Latest || s.Latest, all.Expires || s.Expires, append(all.Varying, s.Varying...)
			all.Role, all.Rows, all.Key, all.Link = cmp.Or(s.Role, all.Role), cmp.Or(s.Rows, all.Rows), cmp.Or(s.Key, all.Key), cmp.Or(s.Link, all.Link)
		}
	}
	return all
}

// KeyAt implements [observe.Servers].
func (p *Program) KeyAt(address string) string {
	if !list.Any(p.Statements, func(s Statement) bool { return s.Key != "" }) { // the usual case, and much faster
		return ""
	}
	return p.about(address).Key
}

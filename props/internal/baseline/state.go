package baseline

import (
	"cmp"
	"math"
	"math/big"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/list"
	"github.com/hopcheck/hopcheck/props/internal/observe"
)

// State describes what a sink holds at the end, without regard to records. It has several measures of each field,
// named "last balance", because programs differ in what stays the same across pace and batching: a running total ends
// the same, and the parts of a sum add up to the same.
type State map[string]measure

// measure has a value for each cell.
type measure = map[string]string

// The kinds of measure. The name of the field follows.
const (
	LastOf   = "last "   // the values under each key or place
	SumOf    = "sum "    // the sum of all values
	TimesOf  = "times "  // how often each value is there
	AnyOf    = "any "    // which values are there
	RowsIn   = "rows "   // how many rows there are; it has no field
	FilledIn = "filled " // for each key or record, whether a field is empty. It is kept only for fields that vary
)

// Between joins the values of several rows in one cell.
const Between = ", "

func (s State) set(name, cell, value string) {
	if s[name] == nil {
		s[name] = measure{}
	}
	s[name][cell] = value
}

// Of returns the names of the measures of one kind.
func (s State) Of(kind string) []string {
	return list.Filter(list.Keys(s), func(name string) bool { return strings.HasPrefix(name, kind) })
}

func (k *Sink) readable() []*row {
	return list.Filter(k.Rows, func(r *row) bool { return !r.Replaced && !r.Blank && r.Err == "" })
}

// State measures the sink. Rows that are compared record by record are left out.
func (k *Sink) State() State {
	s, cells := State{}, make(map[string][]*row)
	byRecord := func(r *row) bool { return r.Of != nil && !k.Latest && !k.Uncounted }
	for _, r := range k.readable() {
		switch cell, topic := r.NeutralCell(), r.Style == observe.Topic; {
		case r.Style == observe.Appended, topic && cell == "", !topic && byRecord(r):
		case !topic || cells[cell] == nil || cells[cell][0].Place == r.Place:
			cells[cell] = append(cells[cell], r)
		case r.Line == cells[cell][0].Line && r.Nth > cells[cell][0].Nth, r.Line != cells[cell][0].Line && r.Since > cells[cell][0].Since:
			cells[cell] = []*row{r} // in a topic, the last record of a key counts
		}
	}
	for cell, rows := range cells {
		all := observe.FieldsOf(rows)
		for _, name := range list.Filter(list.Keys(all...), observe.Inner) {
			values := strings.Join(Column(all, name), Between)
			if (!byRecord(rows[0]) || slices.Contains(k.Varying, name)) && !strings.Contains(values, "{id}") {
				s.set(LastOf+name, cell, values)
			}
		}
	}
	if loose := list.Filter(k.readable(), func(r *row) bool { return r.Of == nil }); loose != nil && (!k.Stated.Latest || len(cells) == 0) {
		s.tally(observe.FieldsOf(loose), k.Running || k.Latest)
	}
	if k.OnlyChanges() { // a row that is written, and ends as it began, would count
		delete(s, RowsIn)
	}
	return s
}

// OnlyChanges reports whether the history lacks the first state of a table: see [model.OnlyChanges].
func (k *Sink) OnlyChanges() bool {
	return list.Any(k.Rows, func(r *row) bool { return r.Stored && k.Run.Event(r.Nth).Note == model.OnlyChanges })
}

// tally adds the measures of all rows together. If the rows are running totals, it is no mistake to repeat one.
func (s State) tally(rows []fields, running bool) {
	for _, name := range list.Keys(rows...) {
		times, sum, numeric := make(map[string]int), new(big.Rat), !running && observe.Inner(name)
		for _, f := range rows {
			if value, has := f[name]; has && running {
				s.set(AnyOf+name, value, "1")
			} else if has {
				times[value]++
				s.set(TimesOf+name, value, strconv.Itoa(times[value]))
				if numeric = numeric && decimal.MatchString(value); numeric {
					sum.Add(sum, number(value))
				}
			}
		}
		if numeric {
			s.set(SumOf+name, "", roundedSum(sum))
		}
	}
	if !running {
		s.set(RowsIn, "", strconv.Itoa(len(rows)))
	}
}

// roundedSum keeps ten digits of a fraction, because its parts are rounded. It never drops cents.
func roundedSum(sum *big.Rat) string {
	const digits, withoutCents = 10, 1e8
	switch f, _ := sum.Float64(); {
	case sum.IsInt():
		return sum.RatString()
	case math.Abs(f) < withoutCents:
		return strconv.FormatFloat(f, 'g', digits, 64)
	}
	return strings.TrimSuffix(strings.TrimRight(sum.FloatString(2), "0"), ".")
}

// Filled measures whether the fields that vary are empty, such as the time of a deletion. It looks at each row that belongs to one
// record or has a key.
func (k *Sink) Filled() State {
	s, named := State{}, make(map[string][]*row)
	for _, r := range k.readable() {
		if len(r.Of) == 1 && !k.Latest {
			at := "record {id " + strconv.Itoa(r.Of[0].Rank) + "}"
			named[at] = append(named[at], r)
		} else if at := r.NeutralCell(); at != "" && r.Style != observe.Topic {
			named[at] = append(named[at], r)
		}
	}
	for at, rows := range named {
		for i := 0; len(rows) == 1 && i < len(k.LeftOut); i++ {
			s.set(FilledIn+k.LeftOut[i], at, map[bool]string{true: "empty", false: "set"}[rows[0].Fields[k.LeftOut[i]] == ""])
		}
	}
	return s
}

var (
	decimal  = regexp.MustCompile(`^-?\d+(\.\d+)?(e[-+]\d\d)?$`)
	timeText = regexp.MustCompile(`^\d[-\d:.+/ TZ]*$`)
)

// number returns nil if the text is none.
func number(text string) *big.Rat {
	if !decimal.MatchString(text) {
		return nil
	}
	n, _ := new(big.Rat).SetString(text)
	return n
}

// CompareNumbers is like [cmp.Compare]. No value is 0. ok is false unless both are numbers.
func CompareNumbers(a, b string) (order int, ok bool) {
	x, y := number(cmp.Or(a, "0")), number(cmp.Or(b, "0"))
	if x == nil || y == nil {
		return 0, false
	}
	return x.Cmp(y), true
}

// KeyedByTime reports whether the program gives the rows of a table keys that depend on the clock, such as the present minute. Such
// a key has a number or a date that is not the same in all runs without faults.
func (k *Sink) KeyedByTime() bool {
	return k.InDatabase() && !k.Run.Windows && !k.IDs && list.All(k.Rows, func(r *row) bool {
		return list.Any(k.LeftOut, func(name string) bool {
			return timeText.MatchString(r.Fields[name]) && strings.Contains(r.Cell, r.Fields[name])
		})
	})
}

// Trend says where more input moves a number, and so where a repeated record moves it. A stock of 1000 is 980 after half of the
// input and 960 after all. Then 959 is a duplicate, and 961 a loss.
type Trend string

// The trends.
const (
	FromZero Trend = "" // also if it is not known
	falls    Trend = "falls"
	rises    Trend = "rises"
	bothWays Trend = "both ways" // any other value may be a loss
)

// Beyond reports whether both are numbers, and the first has gone further. No value is 0, if the number begins there.
func (t Trend) Beyond(is, should string) bool {
	a, b := number(cmp.Or(is, "0")), number(cmp.Or(should, "0"))
	switch {
	case a == nil || b == nil:
		return false
	case t == FromZero:
		return a.Sign()*b.Sign() >= 0 && new(big.Rat).Abs(a).Cmp(new(big.Rat).Abs(b)) > 0
	}
	return is != "" && should != "" && (t == falls && a.Cmp(b) < 0 || t == rises && a.Cmp(b) > 0)
}

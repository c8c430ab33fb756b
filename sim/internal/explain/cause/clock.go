package cause

import (
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/sim/internal/explain/trace"
)

// The facts of this file show programs that put the time of a write into its name.

const nameByRecord = "Make the name only from the record. " +
	"Use its timestamp and ID, or its timestamp, partition and offset."

var curesForClockName = choices{
	{namesBatchByClock, nameByRecord + " A repeated batch can have another length, so name it by its first record, and put it with " +
		"If-None-Match: *. If the object exists, go on after its last record."},
}

// namesBatchByClock says that such names are not always for one record.
func namesBatchByClock(c *failure) *evidence {
	again := c.Extra().First()
	return holdsIf(again != nil && slices.ContainsFunc(c.runs(), func(run *trace.Run) bool {
		return slices.ContainsFunc(run.Steps.Like(again), func(s *trace.Step) bool { return len(s.Records) > 1 && len(s.Places()) == 1 })
	}))
}

// namedByClock finds two writes of the record whose names differ only in a time, which has moved with the clock.
func namedByClock(c *failure) *evidence {
	for _, again := range c.Extra().Where(c.Names) {
		first := c.Steps.Like(again).Where((*trace.Step).Effective).First()
		if mayHaveTimeOfRecord(c.Run, again) {
			continue
		}
		for _, field := range timeFields {
			before, after := field.in(first), field.in(again)
			onlyTimeDiffers := before != nil && after != nil && before.rest == after.rest && before.unix < after.unix
			refutes := func(run *trace.Run) bool {
				return !field.followsClock(run.Steps.Like(again).Where((*trace.Step).Effective))
			}
			if onlyTimeDiffers && !slices.ContainsFunc(c.runs(), refutes) {
				return shownBy(trace.Steps{again, first}, "The record is written again %v later. The name has the time of the write, "+
					"first %s and then %s, so the second write does not replace the first.",
					(again.At - first.At).Round(time.Millisecond), before.text, after.text)
			}
		}
	}
	return nil
}

// runs returns the one that has failed, and those without faults.
func (c *failure) runs() []*trace.Run { return append([]*trace.Run{c.Run}, c.Calm...) }

// mayHaveTimeOfRecord reports whether a batch has a record so new that its timestamp cannot be told from the clock.
func mayHaveTimeOfRecord(run *trace.Run, write *trace.Step) bool {
	return len(write.Records) > 1 && slices.ContainsFunc(write.Records, func(one *trace.Record) bool {
		return write.At-run.AppendedAt(one) < 2*time.Second
	})
}

// timeField is one way to write a time in a name. Its first group is the whole time, and the others are its numbers.
type timeField struct{ *regexp.Regexp }

// timeFields are Unix time, and a date down to each unit from the month to the second: 2027-01-04T09, year=2027/month=1.
var timeFields = func() []timeField {
	const (
		before, after = `(?:^|\D)(`, `)(?:\D|$)`
		unit          = `(?:[-/_:.T ]?(\d\d)|[/_]\w+=(\d\d?))`
		fraction      = `(?:[-_.,]?\d{3,9})?`
	)
	all := []string{`(9\d{8}|[12]\d{9})(?:\d{3}){0,3}`}
	for n := 1; n <= 5; n++ {
		all = append(all, `(2[01]\d\d)`+strings.Repeat(unit, n))
	}
	all[len(all)-1] += fraction
	var fields []timeField
	for _, pattern := range all {
		fields = append(fields, timeField{regexp.MustCompile(before + pattern + after)})
	}
	return fields
}()

// timeInName is a time as a name has it, and the name without it.
type timeInName struct {
	unix       int64 // in seconds
	text, rest string
}

// in returns the time in the name of the place that a step writes to, or nil.
func (f timeField) in(write *trace.Step) *timeInName {
	places := write.Places()
	if len(places) != 1 {
		return nil
	}
	groups := f.FindStringSubmatch(places[0])
	if groups == nil {
		return nil
	}
	var numbers []int
	for _, digits := range groups[2:] {
		if n, err := strconv.Atoi(digits); err == nil { // a group that has not matched is empty
			numbers = append(numbers, n)
		}
	}
	found := &timeInName{unix: int64(numbers[0]), text: groups[1], rest: strings.Replace(places[0], groups[1], "", 1)}
	if len(numbers) > 1 {
		date := []int{0, 1, 1, 0, 0, 0}
		copy(date, numbers)
		found.unix = time.Date(date[0], time.Month(date[1]), date[2], date[3], date[4], date[5], 0, time.UTC).Unix()
	}
	return found
}

// followsClock reports whether one clock explains the names of all writes. Each must have a time between the first delivery of its
// records and the write, rounded down. A history does not say at which time it begins, so this narrows down when that can have been.
func (f timeField) followsClock(writes trace.Steps) bool {
	const day = 24 * 60 * 60
	rounding := int64(day)
	writes = writes.Where(func(s *trace.Step) bool { return f.in(s) != nil })
	for _, s := range writes {
		rounding = gcd(rounding, f.in(s).unix)
	}
	earliest, latest := math.Inf(-1), math.Inf(1)
	for _, s := range writes {
		named := float64(f.in(s).unix)
		earliest = max(earliest, named-s.At.Seconds())
		latest = min(latest, named+float64(rounding)-workBegins(s).Seconds())
	}
	return earliest <= latest
}

// workBegins returns when the process of a write has got the first of its records, or 0.
func workBegins(write *trace.Step) time.Duration {
	begins := write.At
	for _, one := range write.Records {
		delivery := one.Steps.In(trace.Delivery).Where(write.With).Before(write).First()
		if delivery == nil {
			return 0
		}
		begins = min(begins, delivery.At)
	}
	return begins
}

func gcd(a, b int64) int64 {
	for b != 0 {
		a, b = b, a%b
	}
	return a
}

// Package budget has the budgets of a run: how much it may print, write, unpack and store. They are far above what a correct program
// needs, and keep a runaway program or a damaged file from using up the machine. A run that is over one is not judged, and the test ends.
package budget

import (
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/hopcheck/hopcheck/sim/internal/util/harness"
	"github.com/hopcheck/hopcheck/sim/internal/util/manual"
)

const mib, gib = 1 << 20, 1 << 30

// The sizes of [Unpacked] and [Layers], as constants.
const UnpackedBytes, MostLayers = 256 * mib, 8

// ShortestLine is how many bytes a line counts for in [Log]. A loop that prints short lines takes long to print many bytes.
const ShortestLine = 100

// The budgets.
var (
	Log = Budget{
		Name: "the log", Counts: "what all processes of a run print. A line counts as at least 100 bytes", Unit: Bytes,
		Size: 64 * mib, PerInputRecord: 32 << 10, PerInputByte: 10, PerSecond: mib,
	}
	Writes = Budget{
		Name: "writes", Counts: "the records, rows, objects and HTTP writes of a run that the servers accept",
		Size: 50_000, PerInputRecord: 500, PerSecond: 5,
	}
	Repeats = Budget{
		Name: "writes for one record", Counts: "the accepted requests that write one ID to one sink. The budget grows by 1 for each byte of the largest input record",
		Size: 3000, PerInputRecord: 4, PerSecond: 5,
	}
	Written = Budget{
		Name: "written data", Counts: "the size of these writes as they are sent, without objects that were replaced or deleted", Unit: Bytes,
		Size: 128 * mib, PerInputRecord: 2 * mib, PerInputByte: 10,
	}
	Unpacked = Budget{
		Name: "unpacked data", Counts: "one record, object or output of a command such as `--sink`, after decompression. An audit counts each row or block of a file separately", Unit: Bytes,
		Size: UnpackedBytes,
	}
	Batch   = Budget{Name: "a batch", Counts: "one compressed batch of Kafka records, unpacked", Unit: Bytes, Size: 100 * mib}
	Rows    = Budget{Name: "unpacked rows", Counts: "the rows or lines in one record, object or output of `--sink`", Size: 1_000_000}
	Fields  = Budget{Name: "fields", Counts: "the fields with different names in one row, or the words in one line", Size: 10_000}
	CSVRow  = Budget{Name: "a row of CSV", Counts: "one row, with all its cells", Unit: Bytes, Size: 64 * mib}
	Layers  = Budget{Name: "layers", Counts: "compressions and encodings around each other", Size: MostLayers}
	Nesting = Budget{Name: "nesting", Counts: "objects and lists in each other, in a sample or in what a program writes", Size: 1000}
	Disk    = Budget{
		Name: "the disk", Unit: Bytes, Size: 20 * gib,
		Counts: "by how much the free space falls during a run of real processes, in `--out` or in the temporary folder",
	}
)

// All returns the budgets, for the manual.
func All() []Budget {
	return []Budget{Log, Writes, Repeats, Written, Unpacked, Batch, Rows, Fields, CSVRow, Layers, Nesting, Disk}
}

// Budget is a limit. It is also the error for what is over that limit.
type Budget struct {
	// Name is for messages, and Counts for the manual.
	Name, Counts string
	Unit         Unit
	Size         int64
	// These add to Size: see [Budget.For].
	PerInputRecord, PerInputByte, PerSecond int64
}

// Run says how large a run is so far.
type Run struct {
	InputRecords, InputBytes int64
	// Time is that of the program's clock, which may be virtual or jump.
	Time time.Duration
}

// For returns the budget with its size in a run.
func (b Budget) For(r Run) Budget {
	b.Size += b.PerInputRecord*r.InputRecords + b.PerInputByte*r.InputBytes + b.PerSecond*int64(r.Time/time.Second)
	return b
}

// ErrOver is the cause of the error of each [Budget].
var ErrOver = errors.New("over the budget")

// String returns the name and the size.
func (b Budget) String() string { return fmt.Sprintf("%s (%s)", b.Name, b.Unit.Text(b.Size)) }

// Error implements error.
func (b Budget) Error() string { return fmt.Sprintf("%v for %s", ErrOver, b.String()) }

// Unwrap returns [ErrOver].
func (b Budget) Unwrap() error { return ErrOver }

// End returns the [harness.Error] that ends a test. The text says what is over which budget.
func End(format string, args ...any) error {
	err := fmt.Errorf(format, args...)
	return harness.Failed(harness.Budget, fmt.Errorf("%w\nSee: %s", err, manual.Command("docs/reference/limits.md#budgets")))
}

// Ended reports whether err is from [End], also in another process of the test.
func Ended(err error) bool {
	failure := harness.In(err)
	return failure != nil && failure.Part == harness.Budget
}

// Unit is what a budget counts.
type Unit int

// The units.
const (
	Count Unit = iota
	Bytes
)

// Text returns an amount for a person.
func (u Unit) Text(n int64) string {
	switch {
	case u == Bytes && n >= 10*gib:
		return fmt.Sprint(n/gib, " GiB")
	case u == Bytes && n >= mib:
		return fmt.Sprint(n/mib, " MiB")
	case u == Bytes && n%(1<<10) == 0 && n > 0:
		return fmt.Sprint(n>>10, " KiB")
	}
	text := strconv.FormatInt(n, 10)
	for i := len(text) - 3; i > 0; i -= 3 {
		text = text[:i] + "," + text[i:]
	}
	if u == Bytes {
		text += " bytes"
	}
	return text
}

package composed

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strconv"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim"
)

const (
	broker = "kafka:9092"
	input  = "orders"
	group  = "billing"
)

// order is an input record.
type order struct {
	ID       string `json:"id"`
	Customer string `json:"customer"`
	Cents    int64  `json:"cents"`
	Items    int    `json:"items"`
	Express  bool   `json:"express"`
	Trial    bool   `json:"trial"`   // programs with a filter skip it
	Invalid  bool   `json:"invalid"` // programs that validate reject it

	// Step tells apart the records or requests that have one ID.
	Step string `json:"step,omitempty"`

	partition int32
	offset    int64
}

func (o order) position() model.Position {
	return model.Position{Topic: input, Partition: o.partition, Offset: o.offset}
}

// row is what a program writes about an order.
type row struct {
	ID       string `json:"id" parquet:"id" avro:"id"`
	Entry    string `json:"entry" parquet:"entry" avro:"entry"`
	Customer string `json:"customer" parquet:"customer" avro:"customer"`
	Cents    int64  `json:"cents" parquet:"cents" avro:"cents"`
	Extra    string `json:"extra,omitempty" parquet:"extra" avro:"extra"`
}

// entries name the rows of an order in one sink.
var entries = map[string]func(order) []string{
	"one":              func(order) []string { return []string{"total"} },
	"debit and credit": func(order) []string { return []string{"debit", "credit"} },
	"two equal":        func(order) []string { return []string{"half", "half"} },
	"one per item":     func(o order) []string { return []string{"book", "lamp", "chair"}[:o.Items] },
}

// entriesOf names the rows of an order in a sink. Each step has its own, but for the result of a join.
func (s sink) entriesOf(o order) []string {
	if o.Step == "" || s.Joined {
		return entries[s.Entries](o)
	}
	return []string{o.Step}
}

// record is the Hop.Record of all programs.
func (l *ledger) record(id string, rng *rand.Rand) sim.Input {
	n := must(strconv.ParseInt(id, 10, 64))
	o := order{
		ID: id, Customer: fmt.Sprint("customer-", rng.IntN(5)), Cents: 1 + rng.Int64N(999), Items: 1 + rng.IntN(3),
		Express: n%3 != 0, Trial: n%5 == 2, Invalid: n%7 == 3,
	}
	value := must(json.Marshal(o))
	l.parse(value, 0, 0)
	return sim.Input{Key: []byte(o.Customer), Value: value}
}

// parse reads an input, and notes it for the count.
func (l *ledger) parse(value []byte, partition int32, offset int64) order {
	o := order{partition: partition, offset: offset}
	check(json.Unmarshal(value, &o))
	l.Lock()
	defer l.Unlock()
	l.orders[digest(value)] = o
	return o
}

// check is for errors that only a mistake in this test can cause.
func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](v T, err error) T {
	check(err)
	return v
}

package rule

import (
	"context"
	"encoding/json"
)

// Run is what a rule sees of a run that has come to rest. Values are JSON, whatever their format was: Avro, Protobuf or
// a form become an object, other text a string, and unknown binary data a string in Base64. A tombstone is null.
type Run struct {
	// Input has the records that the program got, without those of aborted transactions. For a producer, it has the
	// HTTP requests.
	Input []Record `json:"input"`
	// Output has the committed records of all other topics.
	Output []Record `json:"output"`
	// Requests are those that have reached a web service of the test, also if a fault has cut off the response.
	Requests []Request `json:"requests"`
	// Objects has the rows in the object store. Redis has its keys. Fakes has the rows that fakes hold, and those that
	// `live exec --sink` prints.
	Objects []Entry `json:"objects"`
	Redis   []Entry `json:"redis"`
	Fakes   []Entry `json:"fakes"`
	// Stored has the tables of MySQL and the collections of MongoDB, with their names in lower case.
	Stored []Table `json:"stored,omitempty"`

	// DatabaseURL leads to the PostgreSQL of the run, and RedisAddr (host:port) to its Redis. Each is "" if the program
	// has no such server. They work until the rule returns.
	DatabaseURL string `json:"database_url,omitempty"`
	RedisAddr   string `json:"redis_addr,omitempty"`

	// Shell runs the line of a [Command]. The test sets it if commands need other addresses or are isolated.
	Shell func(ctx context.Context, line string, stdin []byte) (Exit, error) `json:"-"`
}

// Record is a Kafka record, or an HTTP request to a producer.
type Record struct {
	// N counts from 1. Records with the same key are in the order of their offsets.
	N         int               `json:"n"`
	Topic     string            `json:"topic"`
	Partition int32             `json:"partition"`
	Offset    int64             `json:"offset"`
	Key       string            `json:"key"`
	Headers   map[string]string `json:"headers"`
	Value     json.RawMessage   `json:"v"`
	// Accepted is false only for an HTTP request without 2xx. Such a request may have its effects, and need not.
	Accepted bool `json:"accepted"`
}

// Request is a request of the program to a web service.
type Request struct {
	// N counts from 1, in the order of arrival.
	N int `json:"n"`
	// Host is the name under which the test knows the service: "payments:80".
	Host   string            `json:"host"`
	Method string            `json:"method"`
	Path   string            `json:"path"`
	Query  map[string]string `json:"query"`
	// Headers have their names in lower case.
	Headers map[string]string `json:"headers"`
	Body    json.RawMessage   `json:"v"`
	// Status is 0 if the service has not answered.
	Status   int             `json:"status"`
	Response json.RawMessage `json:"response"`
}

// Entry is a value under a key.
type Entry struct {
	// Name is the type of a key in Redis, such as "hash", or the table of a fake.
	Name  string          `json:"name"`
	Key   string          `json:"key"`
	Value json.RawMessage `json:"v"`
}

// Table is one list of a [Run], as queries and commands get it.
type Table struct {
	Name string
	// Columns are in the form of SQL: "key text, v jsonb".
	Columns string
	// Rows become JSON objects with these columns.
	Rows []any
	// Also has a second type for some columns, "boolean" or "jsonb". A query gets it if it does not work with the first. In
	// MySQL, a boolean is a number, so both `where paid` and `where paid = 1` must work.
	Also map[string]string `json:",omitempty"`
}

// Tables returns all lists of the run.
func (r *Run) Tables() []Table {
	const record = `n int, topic text, partition int, "offset" bigint, key text, headers jsonb, v jsonb`
	return []Table{
		table("input", record+", accepted boolean", r.Input),
		table("output", record, r.Output),
		table("requests", "n int, host text, method text, path text, query jsonb, headers jsonb, v jsonb, status int, response jsonb", r.Requests),
		table("objects", "key text, v jsonb", r.Objects),
		table("redis", "name text, key text, v jsonb", r.Redis),
		table("fakes", "name text, key text, v jsonb", r.Fakes),
	}
}

func table[T any](name, columns string, rows []T) Table {
	t := Table{Name: name, Columns: columns, Rows: make([]any, len(rows))}
	for i := range rows {
		t.Rows[i] = &rows[i]
	}
	return t
}

// Server is a service of a test that rules can look into, after its run has ended.
type Server interface {
	// Show adds the server to a run. Call end after the last rule, unless there is an error.
	Show(run *Run) (end func() error, err error)
}

// Package decode turns the bytes of a record, a request or a file into rows. Formats nest, as gzip around JSON
// does. Damaged data is an error, never "no rows".
//
//	rows, err := decode.Decoder{}.Rows("orders.json.gz", data)
//
// This package is for users of Hopcheck.
//
// A row, and each value in it, is a map[string]any, a []any, a string, a [encoding/json.Number], a bool, nil, a
// [Line], [Bytes] or a [Message]. Whole numbers are plain digits, however they were written.
//
// Read [Decoder] first, then [Format]. Parquet and Avro need an import of the subpackage with that name.
//
// The package starts no goroutine and keeps no channel, so it works inside a simulation.
package decode

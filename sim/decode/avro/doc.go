// Package avro lets package decode read Avro container files:
//
//	import _ "github.com/hopcheck/hopcheck/sim/decode/avro"
//
// This package is for users of Hopcheck.
//
// A union becomes its value. Decimals are exact, UUIDs are strings, dates and timestamps are strings in RFC 3339, and
// a time of day is a number of nanoseconds. A record without a container has no schema, and is not read.
package avro

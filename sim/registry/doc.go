// Package registry gives each run of a test a schema registry with Confluent's API. It encodes the input by a schema
// file, and decodes what the program writes: Avro, Protobuf and JSON Schema.
//
//	Services: []sim.Service{registry.New(registry.Schema{File: "order.avsc"})}
//
// This package is for users of Hopcheck.
//
// Read registry.go first. files.go reads schema files, server.go is the registry of one run, and reader.go decodes its
// records. A [Decoder] reads the records of any registry. avro.go and protobuf.go each have one type of schema.
package registry

// Package shard lets several machines share the campaign of a test, and adds up their results.
//
// This package is not for users of Hopcheck.
package shard

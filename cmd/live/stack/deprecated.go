// Package stack forwards to cmd/live/internal/stack.
//
// This package is not for users of Hopcheck.
//
// Deprecated: Use the command live, or cli.Main of package cmd/live/cli.
package stack

import (
	"context"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/hopcheck/hopcheck/cmd/live/internal/stack"
)

// The types of package cmd/live/internal/stack.
type (
	// Command is [stack.Command].
	Command = stack.Command
	// Health is [stack.Health].
	Health = stack.Health
	// Kind is [stack.Kind].
	Kind = stack.Kind
	// Missing is [stack.Missing].
	Missing = stack.Missing
	// Need is [stack.Need].
	Need = stack.Need
	// Options is [stack.Options].
	Options = stack.Options
	// Owner is [stack.Owner].
	Owner = stack.Owner
	// Server is [stack.Server].
	Server = stack.Server
	// Stack is [stack.Stack].
	Stack = stack.Stack
	// State is [stack.State].
	State = stack.State
	// Topic is [stack.Topic].
	Topic = stack.Topic
	// Variable is [stack.Variable].
	Variable = stack.Variable
)

// The constants of package cmd/live/internal/stack.
const (
	DefaultKafka = stack.DefaultKafka
	Kafka        = stack.Kafka
	MaxBrokers   = stack.MaxBrokers
	Postgres     = stack.Postgres
	S3           = stack.S3
	S3AccessKey  = stack.S3AccessKey
	S3Bucket     = stack.S3Bucket
	S3Region     = stack.S3Region
)

// The errors of package cmd/live/internal/stack.
var (
	ErrBusy = stack.ErrBusy
	ErrUp   = stack.ErrUp
)

// Absent calls [stack.Absent].
func Absent(err error) bool { return stack.Absent(err) }

// CreateTopics calls [stack.CreateTopics].
func CreateTopics(ctx context.Context, cl *kgo.Client, topics ...Topic) error {
	return stack.CreateTopics(ctx, cl, topics...)
}

// InSync calls [stack.InSync].
func InSync(ctx context.Context, cl *kgo.Client, topics ...string) error {
	return stack.InSync(ctx, cl, topics...)
}

// Open calls [stack.Open].
func Open(dir string) (*Stack, error) { return stack.Open(dir) }

// Up calls [stack.Up].
func Up(ctx context.Context, o Options) (*Stack, error) { return stack.Up(ctx, o) }

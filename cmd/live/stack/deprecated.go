// Package stack forwards to cmd/live/internal/cluster/local.
//
// This package is not for users of Hopcheck.
//
// Deprecated: Use the command live, or cli.Main of package cmd/live/cli.
package stack

import (
	"context"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/hopcheck/hopcheck/cmd/live/internal/cluster/local"
)

// The types of package cmd/live/internal/cluster/local.
type (
	// Command is [local.Command].
	Command = local.Command
	// Health is [local.Health].
	Health = local.Health
	// Kind is [local.Kind].
	Kind = local.Kind
	// Missing is [local.Missing].
	Missing = local.Missing
	// Need is [local.Need].
	Need = local.Need
	// Options is [local.Options].
	Options = local.Options
	// Owner is [local.Owner].
	Owner = local.Owner
	// Server is [local.Server].
	Server = local.Server
	// Stack is [local.Stack].
	Stack = local.Stack
	// State is [local.State].
	State = local.State
	// Topic is [local.Topic].
	Topic = local.Topic
	// Variable is [local.Variable].
	Variable = local.Variable
)

// The constants of package cmd/live/internal/cluster/local.
const (
	DefaultKafka = local.DefaultKafka
	Kafka        = local.Kafka
	MaxBrokers   = local.MaxBrokers
	Postgres     = local.Postgres
	S3           = local.S3
	S3AccessKey  = local.S3AccessKey
	S3Bucket     = local.S3Bucket
	S3Region     = local.S3Region
)

// The errors of package cmd/live/internal/cluster/local.
var (
	ErrBusy = local.ErrBusy
	ErrUp   = local.ErrUp
)

// Absent calls [local.Absent].
func Absent(err error) bool { return local.Absent(err) }

// CreateTopics calls [local.CreateTopics].
func CreateTopics(ctx context.Context, cl *kgo.Client, topics ...Topic) error {
	return local.CreateTopics(ctx, cl, topics...)
}

// InSync calls [local.InSync].
func InSync(ctx context.Context, cl *kgo.Client, topics ...string) error {
	return local.InSync(ctx, cl, topics...)
}

// Open calls [local.Open].
func Open(dir string) (*Stack, error) { return local.Open(dir) }

// Up calls [local.Up].
func Up(ctx context.Context, o Options) (*Stack, error) { return local.Up(ctx, o) }

// Package pgstore forwards to cmd/live/internal/cluster/pgstore.
//
// This package is not for users of Hopcheck.
//
// Deprecated: Use the command live, or cli.Main of package cmd/live/cli.
package pgstore

import (
	"context"

	"github.com/hopcheck/hopcheck/cmd/live/internal/cluster/pgstore"
	"github.com/hopcheck/hopcheck/sim/worlds/database"
)

// The types of package cmd/live/internal/cluster/pgstore.
type (
	// Config is [pgstore.Config].
	Config = pgstore.Config
	// Error is [pgstore.Error].
	Error = pgstore.Error
	// Store is [pgstore.Store].
	Store = pgstore.Store
)

// KeepaliveEvery is [pgstore.KeepaliveEvery].
const KeepaliveEvery = pgstore.KeepaliveEvery

// Check calls [pgstore.Check].
func Check(ctx context.Context, url string) error { return pgstore.Check(ctx, url) }

// New calls [pgstore.New].
func New(c Config) (*Store, error) { return pgstore.New(c) }

// Reach calls [pgstore.Reach].
func Reach(ctx context.Context, url string) error { return pgstore.Reach(ctx, url) }

// The types of package database.
type (
	// Enrollment is [database.Enrollment].
	Enrollment = database.Enrollment
	// Published is [database.Published].
	Published = database.Published
	// SlotInfo is [database.SlotInfo].
	SlotInfo = database.SlotInfo
	// Tables is [database.Tables].
	Tables = database.Tables
)

// Create calls [pgstore.Store.Create] on a new store.
func Create(ctx context.Context, c Config) error { return once(ctx, c, (*Store).Create) }

// Drop calls [pgstore.Store.Remove] on a new store.
func Drop(ctx context.Context, c Config) error { return once(ctx, c, (*Store).Remove) }

func once(ctx context.Context, c Config, do func(*Store, context.Context) error) error {
	s, err := New(c)
	if err != nil {
		return err
	}
	defer s.Close()
	return do(s, ctx)
}

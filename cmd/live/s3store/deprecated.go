// Package s3store forwards to cmd/live/internal/cluster/s3store.
//
// This package is not for users of Hopcheck.
//
// Deprecated: Use the command live, or cli.Main of package cmd/live/cli.
package s3store

import "github.com/hopcheck/hopcheck/cmd/live/internal/cluster/s3store"

// The types of package cmd/live/internal/cluster/s3store.
type (
	// Config is [s3store.Config].
	Config = s3store.Config
	// Error is [s3store.Error].
	Error = s3store.Error
	// Store is [s3store.Store].
	Store = s3store.Store
)

// Patience is [s3store.Patience].
const Patience = s3store.Patience

// New calls [s3store.New].
func New(c Config) (*Store, error) { return s3store.New(c) }

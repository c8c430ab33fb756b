// Package database forwards to sim/worlds/database.
//
// This package is not for users of Hopcheck.
//
// Deprecated: Use package sim/worlds/database.
package database

import "github.com/hopcheck/hopcheck/sim/worlds/database"

// The types of package sim/worlds/database.
type (
	// Config is [database.Config].
	Config = database.Config
	// DB is [database.DB].
	DB = database.DB
	// Enrollment is [database.Enrollment].
	Enrollment = database.Enrollment
	// Error is [database.Error].
	Error = database.Error
	// Published is [database.Published].
	Published = database.Published
	// Session is [database.Session].
	Session = database.Session
	// SlotInfo is [database.SlotInfo].
	SlotInfo = database.SlotInfo
)

// KeepaliveEvery is [database.KeepaliveEvery].
const KeepaliveEvery = database.KeepaliveEvery

// New calls [database.New].
func New(c Config) *DB { return database.New(c) }

// Package keeper runs a database server in a private folder. Both disappear when this process ends, also by SIGKILL.
//
// This package is not for users of Hopcheck.
package keeper

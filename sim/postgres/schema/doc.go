// Package schema reads the SQL that creates the tables of a test: text, migrations, or the output of pg_dump.
//
// This package is not for users of Hopcheck.
//
// It leaves out what is about the server and not about one database: roles, owners, rights, other databases and
// subscriptions.
package schema

// Package pgrun gives each run of a program its own PostgreSQL database. It changes no database that it has not
// created.
package pgrun

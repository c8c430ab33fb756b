// Package mysql gives each run of `live exec --mysql` a MySQL or MariaDB. Import it to add that flag.
//
// A run has a whole server, which starts from a copy of the same files. Programs write the name of their database into
// statements, and GET_LOCK is for all databases of a server, so a database for each run would not keep runs apart.
//
// # Dumps and ports
//
// A dump is loaded without users, definers, replication settings and the database mysql. Tables with DATA DIRECTORY, FEDERATED,
// CONNECT or SPIDER become ordinary tables. If the server lacks the default collation of the dump, another one is used. A dump from
// MariaDB does not load into MySQL if it has sequences, or values for generated columns.
//
// At an unusual port, the test needs a second to recognize MySQL. A variable with that port, or --mysql-port, avoids the wait.
//
// # Reading order
//
// kind.go: the campaign and its runs. server.go starts a server, and zones.go, schema.go and dialect.go fill it. rename.go gives
// its database the program's name. written.go returns the committed rows: binlog.go reads them, values.go their values, and
// catalog.go their keys. rules.go has the tables for rules. variables.go leads the program there. Package proxy makes the
// calls, and needs splits.go for one fault.
package mysql

package proxy

import (
	"errors"
	"slices"
	"strings"

	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/hopcheck/hopcheck/sim/support/tables"
)

// inRun returns a command with the databases of the run in the place of those that it names.
func (c *conn) inRun(cmd command) (_ bson.D, err error) {
	rename := func(d bson.D, field string) {
		database, collection, qualified := strings.Cut(Get[string](d, field), ".")
		if slices.Contains([]string{"", "admin", "config", "local"}, database) || err != nil {
			return
		}
		if c.databases[database] == "" {
			c.databases[database], err = c.Database(database)
		}
		if database = c.databases[database]; qualified {
			database += "." + collection
		}
		d[index(d, field)].Value = database
	}
	body := slices.Clone(cmd.body)
	switch cmd.name {
	case "ping", "buildinfo": // they need no database, and a new one would get the first documents
		return with(body, "$db", "admin"), nil
	case "renamecollection":
		rename(body, "renameCollection")
		rename(body, "to")
	}
	if cmd.Weight == tables.Writes && cmd.Op != "bulk" && Get[string](body, "$db") == "admin" { // as with a URL that ends in /admin
		return nil, errors.New("all runs of the test share the database admin: let the program write to another one")
	}
	rename(body, "$db")
	for _, space := range documents(body, "nsInfo") {
		rename(space, "ns")
	}
	for _, stage := range documents(body, "pipeline") {
		if Get[bool](stage, "$changeStream", "allChangesForCluster") {
			return nil, errors.New("all runs of the test share this server: let the program watch one database")
		}
		rename(Get[bson.D](stage, "$out"), "db")
		rename(Get[bson.D](stage, "$merge", "into"), "db")
	}
	return body, err
}

// forProgram returns a response with the program's own names of databases.
func (c *conn) forProgram(response bson.D) bson.D {
	if has(response, "databases") {
		own := bson.A{}
		for _, d := range documents(response, "databases") {
			if strings.HasPrefix(Get[string](d, "name"), c.Prefix) {
				own = append(own, d)
			}
		}
		response = with(response, "databases", own)
	}
	c.withoutPrefix(response)
	return response
}

// withoutPrefix changes all texts in a value. The prefix is random, so no data has it.
func (c *conn) withoutPrefix(value any) any {
	switch v := value.(type) {
	case string:
		return strings.ReplaceAll(v, c.Prefix, "")
	case bson.D:
		for i := range v {
			v[i].Value = c.withoutPrefix(v[i].Value)
		}
	case bson.A:
		for i := range v {
			v[i] = c.withoutPrefix(v[i])
		}
	}
	return value
}

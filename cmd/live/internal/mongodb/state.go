package mongodb

import (
	"cmp"
	"context"
	"fmt"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"github.com/hopcheck/hopcheck/cmd/live/internal/mongodb/proxy"
)

// state is what a database holds, by collection. It is never changed.
type state map[string]*collection

// collection is one, or a view. Its fields are as in the metadata of mongodump.
type collection struct {
	Name    string
	Options bson.D
	Indexes []bson.D

	documents []bson.D
}

// into returns a function that reads all documents of a cursor.
func into[T any](ctx context.Context, list *[]T) func(*mongo.Cursor, error) error {
	return func(cursor *mongo.Cursor, err error) error {
		if err != nil {
			return err
		}
		return cursor.All(ctx, list)
	}
}

// describe returns the collections of a database, without documents.
func describe(ctx context.Context, db *mongo.Database) (state, error) {
	var listed []*collection
	err := into(ctx, &listed)(db.ListCollections(ctx, bson.M{"name": bson.M{"$not": bson.Regex{Pattern: `^system\.`}}}))
	s := make(state)
	for _, c := range listed {
		if s[c.Name] = c; !c.view() {
			err = cmp.Or(err, into(ctx, &c.Indexes)(db.Collection(c.Name).Indexes().List(ctx)))
		}
	}
	return s, err
}

func (c *collection) view() bool { return proxy.Get[string](c.Options, "viewOn") != "" }

func save(ctx context.Context, db *mongo.Database) (state, error) {
	s, err := describe(ctx, db)
	for name, c := range s {
		err = cmp.Or(err, into(ctx, &c.documents)(db.Collection(name).Find(ctx, bson.D{})))
	}
	return s, err
}

// restore fills an empty database.
func (s state) restore(ctx context.Context, db *mongo.Database) error {
	for name, c := range s {
		err := db.RunCommand(ctx, append(proxy.Document("create", name), c.Options...)).Err()
		if err == nil && len(c.Indexes) > 0 {
			err = db.RunCommand(ctx, proxy.Document("createIndexes", name, "indexes", c.Indexes)).Err()
		}
		if err == nil && len(c.documents) > 0 && !c.view() {
			// A document may be older than the validator of its collection.
			_, err = db.Collection(name).InsertMany(ctx, c.documents, options.InsertMany().SetBypassDocumentValidation(true))
		}
		if err != nil {
			return fmt.Errorf("collection %s: %w", name, err)
		}
	}
	return nil
}

package mongodb

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/x/bsonx/bsoncore"

	"github.com/hopcheck/hopcheck/cmd/live/internal/mongodb/proxy"
	"github.com/hopcheck/hopcheck/sim/support/bounded"
)

// readFiles returns the collections in files of mongoexport and mongodump, and in folders of them.
func readFiles(paths []string) (state, error) {
	s := make(state)
	for _, path := range paths {
		files := []string{path}
		if entries, err := os.ReadDir(path); err == nil {
			files = nil
			for _, e := range entries {
				if name := e.Name(); name[0] != '.' && name != "prelude.json" && !strings.HasSuffix(name, ".md") {
					files = append(files, filepath.Join(path, name))
				}
			}
		}
		if len(files) == 0 {
			return nil, fmt.Errorf(`%s: this folder has no file. Without first documents, say "empty"`, path)
		}
		for _, file := range files {
			if err := s.read(file); err != nil {
				return nil, err
			}
		}
	}
	return s, nil
}

var ofCollection = regexp.MustCompile(`(?i)^(.+?)\.(metadata\.json|json|jsonl|ndjson|bson)$`)

func (s state) read(file string) error {
	found := ofCollection.FindStringSubmatch(filepath.Base(file))
	if _, err := os.Stat(file); err != nil {
		return err
	} else if found == nil {
		return fmt.Errorf("%s: want COLLECTION.json, or the folder of one database that mongodump has written without --gzip. To run a "+
			`script, say --mongodb empty --migrate 'mongosh "$MONGODB_URI" init.js'`, file)
	}
	name, kind := found[1], strings.ToLower(found[2])
	if plain, err := url.QueryUnescape(name); err == nil && (kind == "bson" || kind == "metadata.json") {
		name = plain // mongodump has escaped it
	}
	if series, ok := strings.CutPrefix(name, "system.buckets."); ok {
		return fmt.Errorf("%s: cannot read the dump of a time series. Replace this file by %s.json from mongoexport", file, series)
	}
	data, err := bounded.ReadFile(file, bounded.Data)
	if err == nil && kind != "bson" {
		data, err = bounded.ReadText(file)
	}
	if err != nil {
		return err
	}
	c := cmp.Or(s[name], new(collection))
	switch s[name] = c; kind {
	case "metadata.json":
		err = bson.UnmarshalExtJSON(data, false, c)
	case "bson":
		err = c.readBSON(data)
	default:
		err = c.readJSON(data)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}
	return nil
}

func (c *collection) readBSON(data []byte) error {
	for len(data) > 0 {
		var d bson.D
		raw, rest, whole := bsoncore.ReadDocument(data)
		if !whole || bson.Unmarshal(raw, &d) != nil {
			return fmt.Errorf("document %d is damaged", len(c.documents)+1)
		}
		c.add(d)
		data = rest
	}
	return nil
}

// readJSON reads documents in Extended JSON: one after the other, or in a list.
func (c *collection) readJSON(data []byte) (err error) {
	if !utf8.Valid(data) {
		return errors.New("it is not text in UTF-8")
	}
	for values := json.NewDecoder(bytes.NewReader(data)); ; {
		list := make([]json.RawMessage, 1)
		if err = values.Decode(&list[0]); errors.Is(err, io.EOF) {
			return nil
		} else if err == nil && list[0][0] == '[' {
			err = json.Unmarshal(bytes.Clone(list[0]), &list)
		}
		for i := 0; i < len(list) && err == nil; i++ {
			var d bson.D
			if list[i][0] != '{' {
				err = errors.New("want an object")
			} else if err = bson.UnmarshalExtJSON(list[i], false, &d); err == nil {
				c.add(d)
			}
		}
		if err != nil {
			return fmt.Errorf("document %d: %w", len(c.documents)+1, err)
		}
	}
}

// add gives a document its _id now, so that it has the same in each run.
func (c *collection) add(d bson.D) {
	if !slices.ContainsFunc(d, func(e bson.E) bool { return e.Key == "_id" }) { // null is an ID too
		var id bson.ObjectID
		binary.BigEndian.PutUint32(id[8:], uint32(len(c.documents)+1))
		d = append(proxy.Document("_id", id), d...)
	}
	c.documents = append(c.documents, d)
}

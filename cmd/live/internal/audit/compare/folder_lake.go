package compare

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/hopcheck/hopcheck/sim/support/lake"
)

// LakeVersion is a version of a Delta or Iceberg table. All shares of an export read the same one.
type LakeVersion struct {
	Format string `json:"format"`
	Number int64  `json:"number"`
	// Metadata is Iceberg's metadata file, below the root.
	Metadata string `json:"metadata,omitempty"`
}

// table returns the table that the folder is, or whose metadata it has.
func (f *Folder) table(format string) lake.Table {
	if f.Only != "" {
		return lake.Table{Format: format, Root: strings.TrimSuffix(f.key(), "/metadata")}
	}
	return lake.Table{Format: format, Root: f.key()}
}

func nameIn(t lake.Table, key string) string { return strings.TrimPrefix(key, t.Root+"/") }

func (f *Folder) source(ctx context.Context, keys []string) lake.Source {
	return lake.Source{Keys: keys, Copied: true, Open: func(key string) (io.ReadCloser, error) { return f.open(ctx, key) }}
}

func (f *Folder) surveyTable(ctx context.Context, format string, keys []string) (Extent, error) {
	t, src := f.table(format), f.source(ctx, keys)
	if f.Only != "" {
		src.Current = f.key() + "/" + f.Only
	}
	s, err := t.Read(src)
	if err != nil {
		return Extent{}, fmt.Errorf("reading the %s table: %w", format, err)
	}
	x := Extent{Logged: true, Expiring: s.Expiring}
	for _, file := range s.Files {
		written := second(file.Written)
		x.Files, x.Expires = append(x.Files, nameIn(t, file.Key)), min(cmp.Or(x.Expires, written), written)
	}
	if s.Expired {
		x.Removed = anyNumber
	}
	if format == lake.Spark { // its log only selects plain files
		return x, nil
	}
	// The user has asked the catalog before the audit has asked the group.
	f.outdated = f.Only != "" && slices.ContainsFunc(keys, func(key string) bool {
		role, version := t.Role(key)
		return role == lake.MetadataFile && version >= s.Version && key != s.Current
	})
	unknownWriter := format == lake.Iceberg && len(s.Files) == 0
	x.Table, x.Behind = true, f.outdated || s.Lags || unknownWriter
	x.Lake, f.snapshot = LakeVersion{format, s.Version, nameIn(t, s.Current)}, s
	return x, nil
}

// snapshotAt returns a version of the table, which another process may have surveyed.
func (f *Folder) snapshotAt(ctx context.Context, v LakeVersion) (*lake.Snapshot, error) {
	if f.snapshot != nil && f.snapshot.Version == v.Number {
		return f.snapshot, nil
	}
	names, err := f.Files.List(ctx, "")
	if err != nil {
		return nil, err
	}
	t := f.table(v.Format)
	src := f.source(ctx, slices.DeleteFunc(keysOf(f.key(), names), func(key string) bool {
		_, version := t.Role(key)
		return version > v.Number
	}))
	src.Current = t.Root + "/" + v.Metadata
	s, err := t.Read(src)
	if err == nil && s.Version != v.Number {
		err = errRemoved
	}
	return s, err
}

// tableReader returns the reader for the files of a Delta or Iceberg table.
func (f *Folder) tableReader(ctx context.Context, x Extent) (fileReader, error) {
	s, err := f.snapshotAt(ctx, x.Lake)
	if err != nil {
		return nil, fmt.Errorf("%s: reading version %d: %w", f, x.Lake.Number, err)
	}
	// A checkpoint that is newer than the survey may have changed the order of the files.
	byName, files := make(map[string][]lake.File), make([]lake.File, len(x.Files))
	for _, file := range s.Files {
		name := nameIn(f.table(x.Lake.Format), file.Key)
		byName[name] = append(byName[name], file)
	}
	for n, name := range x.Files {
		if len(byName[name]) == 0 {
			return nil, fmt.Errorf("%s: version %d no longer has %s", f, x.Lake.Number, name)
		}
		files[n], byName[name] = byName[name][0], byName[name][1:]
	}
	neededNow := sync.OnceValue(func() []string {
		later := *f
		if now, err := later.Survey(ctx); err != nil || now.Lake.Format == "" || later.outdated {
			return nil
		}
		return later.snapshot.Needs
	})
	folders := columnsOf(f.Path, "")
	return func(ctx context.Context, n int32, add func(Item) error) error {
		if err := ctx.Err(); err != nil {
			return err
		}
		err := s.Stream(files[n], f.ID.fields(), func(position int64, fields map[string]any) error {
			item, ours, err := row{fields: fields, folders: folders}.item(f.ID, f.Topic)
			if err != nil || !ours {
				return err
			}
			item.Partition, item.Offset = n, position
			return add(item)
		})
		broken, ok := errors.AsType[*lake.BrokenError](err)
		if !ok || broken.Key != files[n].Key || !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		if _, needed := slices.BinarySearch(neededNow(), broken.Key); !needed {
			return errRemoved
		}
		return add(vanished(n))
	}, nil
}

// open opens a file of a table, which may be outside the folder.
func (f *Folder) open(ctx context.Context, key string) (_ io.ReadCloser, err error) {
	files := f.Files
	name, inside := strings.CutPrefix(key, f.key()+"/")
	if !inside {
		if f.Near == nil {
			return nil, errors.New("it is outside the folder")
		}
		if files, err = f.Near(strings.TrimSuffix(key, path.Base(key))); err != nil {
			return nil, err
		}
		name = path.Base(key)
	}
	file, err := files.Open(ctx, name)
	if _, local := file.(*os.File); err != nil || local {
		return file, err
	}
	defer file.Close()
	return spooled(file)
}

// spooled keeps a large download in a temporary file, because package lake would keep it in memory.
func spooled(download io.Reader) (io.ReadCloser, error) {
	const large = 1 << 20
	first, err := io.ReadAll(io.LimitReader(download, large))
	if err != nil || len(first) < large {
		return io.NopCloser(bytes.NewReader(first)), err
	}
	file, err := os.CreateTemp("", "hopcheck-")
	if err != nil {
		return nil, fmt.Errorf("making a temporary file: %v", err) // not %w: no file of the table is missing
	}
	if err = os.Remove(file.Name()); err == nil {
		_, err = io.Copy(io.NewOffsetWriter(file, 0), io.MultiReader(bytes.NewReader(first), download))
	}
	if err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return file, nil
}

package model

import (
	"encoding/json"
	"slices"
	"strings"
)

// Lake is the Key of each [RowVersion] of a table in the object store, such as "Delta table s3://lake/orders". The LSN is
// the Entry of the commit that has added or removed the row. A row that is gone at the end has only its ID.
// The files of such a table are not among the objects of [Audited].
const Lake = "lake"

// BrokenTable is the Op of an [Observe] event that says why the readers of a table in the object store would fail. Sink
// names the table, Key is the file, and Note says what is wrong with it.
const BrokenTable = "broken-table"

// DataFile is the File of a [LakeCall] if it has rows.
const DataFile = "data file"

// LakeCall says what a call means to a table in the object store. No such call adds rows by itself: see [Lake].
type LakeCall struct {
	// Table names the sink. It can also be a folder in which an engine keeps its own files: "Spark checkpoint s3://lake/job".
	Table string `json:"table"`
	// File is the kind of file, such as [DataFile] or "manifest". It is "" for a listing, and for a call to a catalog.
	File string `json:"file,omitempty"`

	// Commit says that the call tries to make a Version of the table. The other fields are only for such a call.
	Commit  bool  `json:"commit,omitempty"`
	Version int64 `json:"version,omitempty"`
	// IDs are those in its data files. If the table lacks the commit, these are the files that the process wrote last.
	IDs []string `json:"ids,omitempty"`
	// Entry is the key of its log entry or metadata file, if the table has this commit at the end.
	Entry string `json:"entry,omitempty"`
	// Offsets says that the commit also stores how far its writer has read.
	Offsets bool `json:"offsets,omitempty"`
}

// LakeFolder returns the folder in the name of a table: "lake/orders" for "Delta table s3://lake/orders". For the name
// of another sink, it returns "".
func LakeFolder(sink string) string {
	_, folder, _ := strings.Cut(sink, " s3://")
	return folder
}

// CommitsTable reports whether a call tries to make a new version of a table in the object store.
func (e *Event) CommitsTable() bool { return e.Lake != nil && e.Lake.Commit }

// PutsDataFile reports whether a call tries to write a data file of such a table.
func (e *Event) PutsDataFile() bool {
	return e.Lake != nil && e.Lake.File == DataFile && e.Meaning().Does == Replaces
}

// IcebergControl returns the control topics of Iceberg's sink for Kafka Connect, and the groups that read them. There, its tasks
// tell their coordinator about data files. The coordinator's group ends in "-coord", and each task has a new one, "cg-control-UUID".
func IcebergControl(h *History) (topics, groups []string) {
	var hasCoordinator bool
	for i := range h.events {
		e := &h.events[i]
		hasCoordinator = hasCoordinator || strings.Contains(e.TxnID, "coordinator-txn-")
		if !hasCoordinator || !strings.HasSuffix(e.Group, "-coord") && !strings.HasPrefix(e.Group, "cg-control-") {
			continue
		}
		groups = append(groups, e.Group)
		for _, p := range e.Parts {
			topics = append(topics, p.Topic)
		}
	}
	slices.Sort(topics)
	slices.Sort(groups)
	return slices.Compact(topics), slices.Compact(groups)
}

func (p *cursor) lake() *LakeCall {
	at, call := p.i, new(LakeCall)
	d := json.NewDecoder(strings.NewReader(p.word("lake")))
	d.DisallowUnknownFields()
	if err := d.Decode(call); err != nil {
		p.fail(at, "lake: a JSON object is wanted")
	}
	return call
}

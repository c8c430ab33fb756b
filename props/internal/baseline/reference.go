package baseline

// Reference is what runs without faults agree on. Histories have it as JSON, so the keys are a saved format.
type Reference struct {
	Folders []string           `json:"folders,omitempty"` // paths whose next part varies
	Sinks   map[string]*Learnt `json:"sinks"`
	Mixed   bool               `json:"mixed,omitempty"`    // some records are dead letters
	Owners  map[string]string  `json:"owners,omitempty"`   // by sink: which ID of a row is that of its record
	MostIDs map[string]int     `json:"most_ids,omitempty"` // by sink of Owners: a row with more is a batch
	Either  [][]string         `json:"either,omitempty"`   // sinks of which a record has exactly one
	Links   []Link             `json:"links,omitempty"`    // each may need those before it

	// These hold only for the input of the runs.
	Exact   bool             `json:"exact,omitempty"`
	Ordered bool             `json:"ordered,omitempty"` // the runs have the order of the one that is judged
	Records []Expected       `json:"records,omitempty"` // by rank
	States  map[string]State `json:"states,omitempty"`  // by sink
	Fixed   map[string]State `json:"fixed,omitempty"`   // by sink: measures that only raise questions
	// Without is only for one run, whose dead letters and fallbacks it lacks.
	Without *Without `json:"without,omitempty"`
	// Anonymous says by sink how many of [Run].AnonymousRows each run has, if unreadable records were requested.
	Anonymous map[string]int `json:"anonymous,omitempty"`
}

// Learnt is what holds for a sink with any input.
type Learnt struct {
	IDs       bool     `json:"ids,omitempty"`
	Least     int      `json:"least,omitempty"` // rows of a record
	Most      int      `json:"most,omitempty"`
	Uncounted bool     `json:"uncounted,omitempty"` // the runs disagree on the rows of some record
	Emptied   bool     `json:"emptied,omitempty"`   // all its rows are removed
	Latest    bool     `json:"latest,omitempty"`    // later rows replace earlier ones
	AnyKey    bool     `json:"any_key,omitempty"`   // also those of records with another key
	Skips     bool     `json:"skips,omitempty"`     // a row is not written if a later one would replace it
	Running   bool     `json:"running,omitempty"`   // each record has a new total of its key
	Gathers   bool     `json:"gathers,omitempty"`   // it adds one row for many records
	Unread    string   `json:"unread,omitempty"`    // why its rows are not all known
	Sealed    bool     `json:"sealed,omitempty"`    // its data cannot be read, but names may have all IDs
	Values    bool     `json:"values,omitempty"`    // it has values that can be compared
	Varying   []string `json:"varying,omitempty"`   // fields of the rows of a record
	Unstable  []string `json:"unstable,omitempty"`  // measures of its state
	Fixed     []string `json:"fixed,omitempty"`     // those of Unstable that are the same with half of the input
	LeftOut   []string `json:"left_out,omitempty"`  // fields that vary, and are compared in no way

	By        string   `json:"by,omitempty"`        // the field of the input by which it keeps the latest
	Collides  bool     `json:"collides,omitempty"`  // records with different keys replace each other, for no known reason
	Remembers bool     `json:"remembers,omitempty"` // earlier records decide how many rows a record has
	Carried   []string `json:"carried,omitempty"`   // fields whose values the record alone does not decide
	Decided   []string `json:"decided,omitempty"`   // varying fields whose values the order of records hands out
	Rewrites  int      `json:"rewrites,omitempty"`  // the most of one record, if there are such fields
	Summaries []string `json:"summaries,omitempty"` // forms of rows that are about batches
	Common    fields   `json:"common,omitzero"`     // fields of all rows of records; "" if the value differs
	Markers   bool     `json:"markers,omitempty"`   // its rows only say that a record was seen
	Aside     bool     `json:"aside,omitempty"`     // it has no IDs, and may be no state: lookups, metrics, notices
	Atomic    bool     `json:"atomic,omitempty"`    // see Sink.AllOrNothing
	Stored    bool     `json:"stored,omitempty"`    // it is in a database
	Complete  bool     `json:"complete,omitempty"`  // it is uncounted, but some run has a row of every record
	Keeps     bool     `json:"keeps,omitempty"`     // it removes a row only for a later record of its key

	Grows    bool             `json:"grows,omitempty"`    // it is in a database, has no IDs, and no row is removed
	Direct   bool             `json:"direct,omitempty"`   // in some run, it has accepted its requests without any redirect
	Unjoined bool             `json:"unjoined,omitempty"` // a record gets a row there without its partner
	Trends   map[string]Trend `json:"trends,omitempty"`   // by measure

	Phases   []Phase `json:"phases,omitempty"`   // of the rows of records in a database
	Unlinked *Link   `json:"unlinked,omitempty"` // it has no IDs, but this link would fit its values

	// Topics has Least for each topic whose records have rows here, if the program has several streams.
	Topics map[string]int `json:"topics,omitempty"`

	Changes  bool     `json:"changes,omitempty"`  // the events of an entity change its row
	Folds    bool     `json:"folds,omitempty"`    // several events may make one change
	Unsteady []string `json:"unsteady,omitempty"` // fields whose changes the events alone do not decide
}

// Expected is what one record has.
type Expected struct {
	Rows   map[string][]fields `json:"rows,omitempty"`   // by sink; nil: no run shows an effect
	Silent bool                `json:"silent,omitempty"` // some run shows no effect
	// Trails has the changes that the events of an entity make, by sink.
	Trails map[string]Trail `json:"trails,omitempty"`
}

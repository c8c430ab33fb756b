package baselineerrors

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
)

// Empty is a table or a bucket in which the program looks for the data of its records, and never finds any. It writes none there
// either, as it would if it looked for a duplicate.
type Empty struct {
	Name      string // such as "table orders" or "the bucket uploads"
	IsBucket  bool
	Missed    []string // the distinct IDs, or the keys without their bucket
	Complaint string   // a line of the log, if the program reports errors for them
}

// EmptyStores returns those of a run, in the order of their first lookups.
func EmptyStores(h *model.History) (all []*Empty) {
	byName, inUse, firstFound := make(map[string]*Empty), make(map[string]bool), make(map[string]string)
	missed := make(map[[2]string]bool) // by store
	var errorLines []string
	for e := range ofProgram(h) {
		if line := logged(e); line != "" {
			errorLines = append(errorLines, line)
		}
		store, keys, misses := accessOf(h, e)
		for _, key := range keys {
			switch known := missed[[2]string{store.Name, key}]; {
			case !misses && (known || !store.IsBucket):
				inUse[store.Name] = true
			case !misses && e.Op == "get": // one object may hold the settings
				firstFound[store.Name] = cmp.Or(firstFound[store.Name], key)
				inUse[store.Name] = inUse[store.Name] || key != firstFound[store.Name]
			case !misses: // a bucket may also hold the results, under other keys
			case !known:
				if byName[store.Name] == nil {
					all, byName[store.Name] = append(all, &store), &store
				}
				missed[[2]string{store.Name, key}] = true
				byName[store.Name].Missed = append(byName[store.Name].Missed, key)
			}
		}
	}
	all = slices.DeleteFunc(all, func(store *Empty) bool { return inUse[store.Name] })
	for _, store := range all {
		store.Complaint = complaintAbout(store.Missed, errorLines)
	}
	return all
}

// accessOf returns what the answer of a store is about, and whether none of that was there.
func accessOf(h *model.History, e *model.Event) (store Empty, keys []string, misses bool) {
	switch {
	case e.Kind != model.Return || e.Of == 0 || e.Outcome != model.Done:
		return store, nil, false
	case model.DatabaseOf(e.Op) != "":
		call := &h.Events()[e.Of-1]
		return Empty{Name: call.Meaning().Sink}, call.RecordIDs(), strings.HasSuffix(e.Note, " 0") // such as "SELECT 0"
	case e.Meaning().Sink == model.ObjectStore:
		bucket, key, _ := strings.Cut(e.Key, "/")
		return Empty{Name: "the bucket " + bucket, IsBucket: true}, []string{key}, e.Op == "get" && e.Err != ""
	}
	return store, nil, false
}

var (
	notThere = regexp.MustCompile(`(?i)\b404\b|no ?such ?key|not ?found|not exist|no rows`)
	// idPart fits an ID, or a piece of one, in a key or in a line.
	idPart = regexp.MustCompile(`[0-9a-f]{8,}`)
)

// complaintAbout returns the first error in the log about missing data, if there are several. A history has only the beginning of a log.
func complaintAbout(missed, errorLines []string) string {
	const fewest = 3 // fewer may be about optional settings
	ids := make(map[string]bool)
	for _, id := range idPart.FindAllString(strings.Join(missed, " "), -1) {
		ids[id] = true
	}
	about := slices.DeleteFunc(slices.Clone(errorLines), func(line string) bool {
		return !notThere.MatchString(line) && !slices.ContainsFunc(idPart.FindAllString(line, -1), func(id string) bool { return ids[id] })
	})
	if min(len(about), len(missed)) < fewest {
		return ""
	}
	return short(about[0])
}

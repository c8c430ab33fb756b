package cli

import (
	"errors"
	"fmt"
	"slices"

	"github.com/hopcheck/hopcheck/model"
)

// signOfCut returns an error if a history seems to have lost its last lines. It is for files that do not name the number of their
// events, as those of earlier releases. digest is that of the history when it was saved, or "". A history without an audit passes,
// because its verdict tells that.
func signOfCut(h *model.History, digest string, knowsWorld bool) error {
	last := &h.Events()[h.Len()-1]
	switch {
	case last.Kind == model.Note && last.Op == model.Claims: // it ends the run of a hop
		return nil
	case digest == h.Digest():
		return nil
	case digest != "":
		return fmt.Errorf("the history has the digest %s, but its schedule says %s: it was cut off, or is of another run", h.Digest(), digest)
	case !knowsWorld && slices.ContainsFunc(h.Events(), hasAuditedRows):
		return errors.New("the history does not end with the claims of its program, so it was probably cut off: take the whole file, or name its world")
	}
	if missing := missingInAudit(h); missing != "" {
		return fmt.Errorf("the audit of the history lacks %s, so it was probably cut off: take the whole file, or add that", missing)
	}
	return nil
}

func hasAuditedRows(e model.Event) bool {
	return e.Kind == model.Observe && (e.Op == model.Table || len(e.Rows) > 0)
}

// missingInAudit names the first thing that the run has used and that the audit does not mention, or returns "".
func missingInAudit(h *model.History) string {
	var used []string
	excused := make(map[string]bool)
	inTransaction := make(map[string][]string) // offsets, by transactional ID
	for i := range h.Events() {
		e := &h.Events()[i]
		switch {
		case e.Kind == model.Observe:
			for _, name := range auditedIn(e) {
				excused[name] = true
			}
		case e.Kind == model.Call && e.Op == "delete":
			excused[objectName(e.Key)] = true
		case e.Outcome == model.NotDone || e.Err != "":
		case e.Kind == model.Reply && e.Op == model.TxnOffsetCommit:
			inTransaction[e.TxnID] = partitionNames(offsetOf(e.Group), e.Parts)
		case e.Kind == model.Reply && (e.Op == "EndTxn" || e.Op == "InitProducerID"):
			if e.Note == "commit" {
				used = append(used, inTransaction[e.TxnID]...)
			}
			delete(inTransaction, e.TxnID)
		default:
			used = append(used, usedIn(e)...)
		}
	}
	missing := slices.IndexFunc(used, func(name string) bool { return !excused[name] })
	if missing < 0 || !model.Audit(h).Ran() {
		return ""
	}
	return used[missing]
}

// usedIn names what must be in the audit after an event without an error.
func usedIn(e *model.Event) []string {
	switch {
	case e.Kind == model.Reply && (e.Op == "Produce" || e.Op == "Fetch"), e.Acks() == "0":
		return partitionNames("the log of", e.Parts)
	case e.Kind == model.Reply && e.CommitsOffsetsAtOnce():
		return partitionNames(offsetOf(e.Group), e.Parts)
	case e.Kind == model.Return && (e.Op == "put" || e.Op == "putif") && e.Sink == "":
		return []string{objectName(e.Key)}
	case e.Kind == model.Return && e.Op == "enroll": // the audit of the example's database ends with the slot
		return []string{slotName}
	}
	return nil
}

// auditedIn names what an event of the audit is about.
func auditedIn(e *model.Event) []string {
	switch e.Op {
	case "log":
		return partitionNames("the log of", e.Parts)
	case "commit":
		return partitionNames(offsetOf(e.Group), e.Parts)
	case "object":
		return []string{objectName(e.Key)}
	case "slot":
		return []string{slotName}
	}
	return nil
}

const slotName = "the replication slot"

func objectName(key string) string { return "the object " + key }

func offsetOf(group string) string { return "the offset of group " + group + " in" }

// partitionNames leaves out a part with an error, which need not exist.
func partitionNames(what string, parts []model.Part) (all []string) {
	for _, p := range parts {
		if p.Err == "" {
			all = append(all, fmt.Sprintf("%s %s/%d", what, p.Topic, p.Partition))
		}
	}
	return all
}

package sim

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

// check returns an error for a field that cannot be right.
func (h Hop) check() error {
	for _, n := range []struct {
		field    words
		is, most int
	}{{recordsField, h.Records, mostRecords}, {partitionsField, int(h.Partitions), mostPartitions}, {replicasField, h.Replicas, mostReplicas}} {
		if n.is < 1 || n.is > n.most {
			return wrongf("%s is %d: want 1 to %d", n.field, n.is, n.most)
		}
	}
	if h.Record != nil && h.Generator != nil {
		return wrongf("Hop.Record and Hop.Generator both make the records: remove one")
	}
	if h.Outage != 0 && (h.Outage < time.Second || h.Outage > longestOutage) {
		return wrongf("%s is %v: want 1s to 24h", outageField, h.Outage)
	}
	for _, c := range h.Claims {
		if all := allClaims(); !slices.Contains(all, c) {
			return wrongf("%s: no claim is %q; there are %q", claimsField, c, all)
		}
	}
	for _, s := range h.Sinks {
		switch roles := []Role{Results, DeadLetters, Ignored, Temporary}; {
		case s.Name == "":
			return wrongf(`%s: a sink has no name, such as "topic invoices"`, sinksField)
		case s.CheckName() != nil:
			return wrongf("%s: %v", sinksField, s.CheckName())
		case s.Role != "" && !slices.Contains(roles, s.Role):
			return wrongf("%s: %s has the role %q; there are %q", sinksField, s.Name, s.Role, roles)
		case s.Rows < 0, s.Rows > 0 && s.Role != "" && s.Role != Results:
			return wrongf("%s: %s has %d rows for each record: want 1 or more, and only for results", rowsField, s.Name, s.Rows)
		}
	}
	for _, address := range slices.Sorted(maps.Keys(h.Fakes)) {
		if _, twice := h.Servers[address]; twice || h.Fakes[address] == nil {
			return wrongf("%s: %s is nil, or in Hop.Servers too", field("Fakes", "--web"), address)
		}
	}
	return cmp.Or(h.checkPipeline(), h.checkSource(), h.checkWith(), h.checkRules(), h.checkHealthFields(), checkDate(dateField, h.Date))
}

// The limits of a hop. A run keeps all its events in memory.
const (
	mostRecords    = 100_000
	mostPartitions = 1000
	mostReplicas   = 100
)

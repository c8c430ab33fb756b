package hop

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/decide/claims"
	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/util/message"
)

// check returns an error for a field that cannot be right.
func (h Hop) check() error {
	for _, n := range []struct {
		field    message.Words
		is, most int
	}{
		{message.RecordsField, h.Records, mostRecords},
		{message.PartitionsField, int(h.Partitions), mostPartitions},
		{message.ReplicasField, h.Replicas, mostReplicas},
	} {
		if n.is < 1 || n.is > n.most {
			return message.Wrongf("%s is %d: want 1 to %d", n.field, n.is, n.most)
		}
	}
	if h.Record != nil && h.Generator != nil {
		return message.Wrongf("Hop.Record and Hop.Generator both make the records: remove one")
	}
	if h.Outage != 0 && (h.Outage < time.Second || h.Outage > scenario.LongestOutage) {
		return message.Wrongf("%s is %v: want 1s to 24h", message.OutageField, h.Outage)
	}
	if h.Rest < 0 {
		return message.Wrongf("%s is %v: want a time above 0", message.RestField, h.Rest)
	}
	for _, c := range h.Claims {
		if all := claims.All(); !slices.Contains(all, c) {
			return message.Wrongf("%s: no claim is %q; there are %q", message.ClaimsField, c, all)
		}
	}
	if err := h.checkSinks(); err != nil {
		return err
	}
	for _, address := range slices.Sorted(maps.Keys(h.Fakes)) {
		if _, twice := h.Servers[address]; twice || h.Fakes[address] == nil {
			return message.Wrongf("%s: %s is nil, or in Hop.Servers too", message.Field("Fakes", "--web"), address)
		}
	}
	return cmp.Or(h.checkPipeline(), h.checkSource(), h.checkWith(), h.checkRules(), h.checkHealthFields(),
		scenario.CheckDate(message.DateField, h.Date))
}

// checkSinks returns an error for a statement in Hop.Sinks that cannot be right.
func (h Hop) checkSinks() error {
	for _, s := range h.Sinks {
		switch roles := []props.Role{props.Results, props.DeadLetters, props.Ignored, props.Temporary}; {
		case s.Name == "":
			return message.Wrongf(`%s: a sink has no name, such as "topic invoices"`, message.SinksField)
		case s.CheckName() != nil:
			return message.Wrongf("%s: %v", message.SinksField, s.CheckName())
		case s.Role != "" && !slices.Contains(roles, s.Role):
			return message.Wrongf("%s: %s has the role %q; there are %q", message.SinksField, s.Name, s.Role, roles)
		case s.Rows < 0, s.Rows > 0 && s.Role != "" && s.Role != props.Results:
			return message.Wrongf("%s: %s has %d rows for each record: want 1 or more, and only for results", message.RowsField, s.Name, s.Rows)
		}
	}
	return nil
}

// The limits of a hop. A run keeps all its events in memory, and must end before the watchdog takes it for a program that spins.
const (
	mostRecords    = 20_000
	mostPartitions = 1000
	mostReplicas   = 100
)

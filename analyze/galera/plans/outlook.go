package plans

import (
	"fmt"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// Outlook says what a power cut would cost a cluster of which every member serves, and was seen on its host.
func Outlook(g *state.Group) []prose.Text {
	isSeen := func(m *state.Model) bool { return m.IsPrimary() && m.Node.Observed.Facts != nil }
	if len(g.Up) == 0 || len(lists.Where(g.Nodes, isSeen)) < len(g.Nodes) {
		return nil
	}

	lines := []prose.Text{bootOutlook(g.Nodes), optionsOutlook(g.Nodes), flushOutlook(g.Nodes)}
	if len(g.Nodes) > 1 {
		lines = append(lines, cacheOutlook(g.Nodes), roomOutlook(g.Nodes))
	}
	return lists.Where(lines, func(line prose.Text) bool { return line != "" })
}

func namesWhere(nodes []*state.Model, is func(*state.Model) bool) string {
	return prose.Join(slices.Sorted(slices.Values(state.Names(lists.Where(nodes, is)))))
}

// bootOutlook is no fault: many operators start a cluster only by hand.
func bootOutlook(nodes []*state.Model) prose.Text {
	disabled := namesWhere(nodes, func(m *state.Model) bool { return m.UnitState() != "" && m.Node.Observed.Facts.Manager.IsDisabled })
	return prose.If(disabled != "", "The service does not start at boot on %s.", disabled)
}

func optionsOutlook(nodes []*state.Model) prose.Text {
	unchecked := namesWhere(nodes, func(m *state.Model) bool { return m.Node.Observed.Facts.OptionCheck == nil })
	return prose.If(unchecked != "", "The options of %s were not tried with the server's program.", unchecked)
}

func flushOutlook(nodes []*state.Model) prose.Text {
	if late := namesWhere(nodes, (*state.Model).FlushesLate); late != "" {
		return "A power cut can lose the last commits on " + late + ": innodb_flush_log_at_trx_commit is not 1."
	}
	if late := namesWhere(nodes, (*state.Model).HasUnsyncedBinlog); late != "" {
		return "A power cut can lose the last commits on " + late + ": sync_binlog is not 1."
	}
	return prose.If(len(lists.Where(nodes, (*state.Model).HasOptions)) == len(nodes), "The options flush every commit to disk.")
}

// cacheOutlook takes the longest period: a joiner gets a donor that can send an IST (galera gcs/src/gcs_group.cpp group_find_ist_donor).
func cacheOutlook(nodes []*state.Model) prose.Text {
	period := slices.Max(lists.Map(nodes, (*state.Model).CachedPeriod))
	switch {
	case period == 0:
		return ""
	case period < time.Minute:
		return "The gcache has less than a minute of writes for an IST."
	}
	return "The gcache has " + prose.Count(int(period/time.Minute), "minute") + " of writes for an IST."
}

func roomOutlook(nodes []*state.Model) prose.Text {
	needed := slices.Max(lists.Map(nodes, func(donor *state.Model) uint64 { return uint64(sizeOfTransfer(donor)) }))
	if short := namesWhere(nodes, func(m *state.Model) bool { return lacksSpace(m, needed) }); short != "" {
		return fmt.Sprintf("There is no room for an SST (%s) beside the old data on %s.", state.RoundedSize(needed), short)
	}

	isKnown := !slices.ContainsFunc(nodes, func(m *state.Model) bool { return Storage(m) == nil })
	return prose.If(isKnown, "Each node has room for an SST (%s) beside its old data.", state.RoundedSize(needed))
}

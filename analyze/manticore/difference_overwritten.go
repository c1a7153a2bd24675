package manticore

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/analyze/manticore/plans"
	"github.com/lastwrite/lastwrite/analyze/manticore/state"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// Overwritten is the two sides of an SST that has replaced newer tables (LWM052).
type Overwritten struct {
	Before Branch // the transactions in the stale binlogs
	Since  Branch // those of the history that has replaced them, with which they may conflict
	// IsInStep says that both hosts are running, and replicate to each other.
	IsInStep bool
}

// staleWrites returns what the stale binlogs of m have and kept lacks, nil if that is nothing. kept may be m itself.
func staleWrites(g *state.Group, m, kept *state.Member) *Overwritten {
	if !plans.HasStaleWritesBeyond(m, kept) {
		return nil
	}

	h := m.Host
	before := LostCluster{Name: g.Name, Metas: metaFiles(h), OtherHistory: loggedTables(h, false)}
	for _, name := range m.Tables {
		logs := h.SupersededLogs(name)
		if len(logs) == 0 {
			continue
		}

		// A TID that the new history has used again is lost too. A replay that starts too early still ends with the right values.
		first, last := uint64(sharedTID(g, m, name))+1, logs[len(logs)-1].Last
		if first <= last {
			before.Tables = append(before.Tables, LostTable{name, max(first, logs[0].First), last})
			before.OpenStart = before.OpenStart || logs[0].First > first
		}
	}

	since := writesSinceBootstrap(g, kept)
	since.OpenStart = kept.UUID != m.UUID || !g.Relate(m, kept).OK // a third history may have changed any document
	return &Overwritten{Before: branchOf(h, before), Since: branchOf(kept.Host, since), IsInStep: g.IsInStep(m, kept)}
}

// sharedTID returns a TID up to which a table is the same in the history of m and in the one before it.
func sharedTID(g *state.Group, m *state.Member, name string) int64 {
	parts := lists.Map(g.Members, func(o *state.Member) *ondisk.Part { return o.Part })
	tid := m.InheritedTID(name, parts)
	if t := m.Host.Tables[name]; t != nil && t.Meta != nil && len(m.Host.SupersededLogs(name)) > 0 {
		tid = min(tid, t.Meta.TID)
	}
	return max(tid, 0)
}

// writesSinceBootstrap returns all transactions of the history of m.
func writesSinceBootstrap(g *state.Group, m *state.Member) LostCluster {
	h := m.Host
	c := LostCluster{Name: g.Name, Metas: metaFiles(h), OtherHistory: loggedTables(h, true)}
	for _, name := range m.Tables {
		if shared := sharedTID(g, m, name); h.Held(name) > shared {
			c.Tables = append(c.Tables, LostTable{name, uint64(shared) + 1, uint64(h.Held(name))})
		}
	}

	if last, isKnown := m.LastSeqno(); isKnown && !m.MayHaveLostCacheEnd() {
		c.Suffix = &LostWriteSets{Index: &galera.Index{}, First: 1, Last: last}
		if m.Cache != nil {
			c.Suffix.Path, c.Suffix.Index = m.Cache.File, m.Cache.Own
		}
	}
	return c
}

func branchOf(h *ondisk.Host, c LostCluster) Branch {
	return Branch{Node: h.Node, Files: &Lost{FS: h.FS, Logs: lostLogs(h), Clusters: []LostCluster{c}}}
}

// loggedTables returns, by the path of a binlog, the tables whose records there are superseded, or those whose records are not.
func loggedTables(h *ondisk.Host, areSuperseded bool) map[string][]string {
	tables := map[string][]string{}
	for _, name := range h.TableNames() {
		for _, l := range h.Tables[name].Logs {
			if l.File.Superseded[name] == areSuperseded && !slices.Contains(tables[l.File.Path], name) {
				tables[l.File.Path] = append(tables[l.File.Path], name)
			}
		}
	}
	return tables
}

package manticore

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/lists"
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
func (g *group) staleWrites(m, kept *member) *Overwritten {
	if !m.hasStaleWritesBeyond(kept) {
		return nil
	}

	h := m.Host
	before := LostCluster{Name: g.name, Metas: h.metaFiles(), OtherHistory: h.loggedTables(false)}
	for _, name := range m.Tables {
		logs := h.supersededLogs(name)
		if len(logs) == 0 {
			continue
		}

		// A TID that the new history has used again is lost too. A replay that starts too early still ends with the right values.
		first, last := uint64(g.sharedTID(m, name))+1, logs[len(logs)-1].Last
		if first <= last {
			before.Tables = append(before.Tables, LostTable{name, max(first, logs[0].First), last})
			before.OpenStart = before.OpenStart || logs[0].First > first
		}
	}

	since := g.writesSinceBootstrap(kept)
	since.OpenStart = kept.UUID != m.UUID || !g.relate(m, kept).OK // a third history may have changed any document
	return &Overwritten{Before: h.branchOf(before), Since: kept.Host.branchOf(since), IsInStep: g.isInStep(m, kept)}
}

// sharedTID returns a TID up to which a table is the same in the history of m and in the one before it.
func (g *group) sharedTID(m *member, name string) int64 {
	parts := lists.Map(g.members, func(o *member) *part { return o.part })
	tid := m.inheritedTID(name, parts)
	if t := m.Host.Tables[name]; t != nil && t.Meta != nil && len(m.Host.supersededLogs(name)) > 0 {
		tid = min(tid, t.Meta.TID)
	}
	return max(tid, 0)
}

// writesSinceBootstrap returns all transactions of the history of m.
func (g *group) writesSinceBootstrap(m *member) LostCluster {
	h := m.Host
	c := LostCluster{Name: g.name, Metas: h.metaFiles(), OtherHistory: h.loggedTables(true)}
	for _, name := range m.Tables {
		if shared := g.sharedTID(m, name); h.held(name) > shared {
			c.Tables = append(c.Tables, LostTable{name, uint64(shared) + 1, uint64(h.held(name))})
		}
	}

	if last, isKnown := m.lastSeqno(); isKnown && !m.mayHaveLostCacheEnd() {
		c.Suffix = &LostWriteSets{Index: &galera.Index{}, First: 1, Last: last}
		if m.Cache != nil {
			c.Suffix.Path, c.Suffix.Index = m.Cache.File, m.Cache.Own
		}
	}
	return c
}

func (h *host) branchOf(c LostCluster) Branch {
	return Branch{Node: h.Node, Files: &Lost{FS: h.FS, Logs: h.lostLogs(), Clusters: []LostCluster{c}}}
}

// loggedTables returns, by the path of a binlog, the tables whose records there are superseded, or those whose records are not.
func (h *host) loggedTables(areSuperseded bool) map[string][]string {
	tables := map[string][]string{}
	for _, name := range h.tableNames() {
		for _, l := range h.Tables[name].Logs {
			if l.file.Superseded[name] == areSuperseded && !slices.Contains(tables[l.file.Path], name) {
				tables[l.file.Path] = append(tables[l.file.Path], name)
			}
		}
	}
	return tables
}

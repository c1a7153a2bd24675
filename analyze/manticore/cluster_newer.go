package manticore

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

// despiteNewer says what does not depend on the member's files of a newer format.
func (r *roster) despiteNewer(m *member) analyze.Remainder {
	h := m.Host

	// What the known rules call a fault may be a part of the format. It can be neither reported nor ignored.
	looksFaulty := func(t *table) bool {
		return t.isNewer() && (t.Refused != "" || t.Rewind != nil || m.tableDefect(t) != nil)
	}
	hasUnclearState := m.State != nil && m.State.IsNewer() && len(m.State.Faults()) > 0
	if hasUnclearState || len(h.tablesWhere(h.tableNames(), looksFaulty)) > 0 || r.hasOddLayout(m) {
		return analyze.StateRemains
	}

	// Without its TIDs a member is ranked by its seqno, so that must not be ahead of its tables.
	isHidden := func(t *table) bool { return !t.Known && (t.isNewer() || h.hasUnreadLogs) }
	hasSeqno := m.isUp() || m.clean() && h.hasFlushedAll()
	switch {
	case len(h.tablesWhere(m.Tables, isHidden)) > 0 && !hasSeqno:
		return analyze.StateRemains
	case h.hasNewerMemory() && !m.isUp(): // a start takes its position from there, whatever the steps write elsewhere
		return analyze.RankRemains
	}
	return analyze.StepsRemain
}

// hasOddLayout reports whether a table of the member is opaque, although a peer has it in the same version and a known layout.
func (r *roster) hasOddLayout(m *member) bool {
	for _, name := range m.Host.tablesWhere(m.Tables, func(t *table) bool { return t.isOpaque }) {
		for _, peer := range r.members {
			if t := peer.Host.Tables[name]; t != nil && t.hasChunks() && t.RAM > 0 && t.Meta.Version == m.Host.Tables[name].Meta.Version {
				return true
			}
		}
	}
	return false
}

// membersBelow returns the members whose newer files leave less than a remainder.
func (r *roster) membersBelow(remainder analyze.Remainder) []*member {
	return lists.Where(r.members, func(m *member) bool { return m.Member != "no" && r.despiteNewer(m) < remainder })
}

// bulkImportPremises covers the releases with a bulk import. It sends its chunk outside the write set, so no TID or seqno proves who has it.
func (g *group) bulkImportPremises(base *member) []analyze.Premise {
	canImport := func(t *table) bool { return !t.Meta.Percolate && t.Meta.Version >= manticore.BulkImportVersion }
	others := lists.Where(g.counted(), func(m *member) bool { return m != base && len(m.Host.tablesWhere(m.Tables, canImport)) > 0 })
	if base.isUp() || len(others) == 0 {
		return nil
	}

	condition := "each bulk import has reached " + base.name()
	remedy := "compare COUNT(*) of each table with " + prose.Join(names(others)) + ", or with the source of the imports"
	return []analyze.Premise{analyze.FilesComplete.Of(base.name()).Assumed(condition, base.tables()...).EndedBy(remedy)}
}

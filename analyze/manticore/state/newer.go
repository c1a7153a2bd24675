package state

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

// despiteNewer says what does not depend on the member's files of a newer format.
func (r *Roster) despiteNewer(m *Member) analyze.Remainder {
	h := m.Host

	// What the known rules call a fault may be a part of the format. It can be neither reported nor ignored.
	looksFaulty := func(t *ondisk.Table) bool {
		return t.IsNewer() && (t.Refused != "" || t.Rewind != nil || m.TableDefect(t) != nil)
	}
	hasUnclearState := m.State != nil && m.State.IsNewer() && len(m.State.Faults()) > 0
	if hasUnclearState || len(h.TablesWhere(h.TableNames(), looksFaulty)) > 0 || r.hasOddLayout(m) {
		return analyze.StateRemains
	}

	// Without its TIDs a member is ranked by its seqno, so that must not be ahead of its tables.
	isHidden := func(t *ondisk.Table) bool { return !t.Known && (t.IsNewer() || h.HasUnreadLogs) }
	hasSeqno := m.IsUp() || m.Clean() && h.HasFlushedAll()
	switch {
	case len(h.TablesWhere(m.Tables, isHidden)) > 0 && !hasSeqno:
		return analyze.StateRemains
	case h.HasNewerMemory() && !m.IsUp(): // a start takes its position from there, whatever the steps write elsewhere
		return analyze.RankRemains
	}
	return analyze.StepsRemain
}

// hasOddLayout reports whether a table of the member is opaque, although a peer has it in the same version and a known layout.
func (r *Roster) hasOddLayout(m *Member) bool {
	for _, name := range m.Host.TablesWhere(m.Tables, func(t *ondisk.Table) bool { return t.IsOpaque }) {
		for _, peer := range r.Members {
			if t := peer.Host.Tables[name]; t != nil && t.HasChunks() && t.RAM > 0 && t.Meta.Version == m.Host.Tables[name].Meta.Version {
				return true
			}
		}
	}
	return false
}

// MembersBelow returns the members whose newer files leave less than a remainder.
func (r *Roster) MembersBelow(remainder analyze.Remainder) []*Member {
	return lists.Where(r.Members, func(m *Member) bool { return m.Member != "no" && r.despiteNewer(m) < remainder })
}

// BulkImportPremises covers the releases with a bulk import. It sends its chunk outside the write set, so no TID or seqno proves who has it.
func (g *Group) BulkImportPremises(base *Member) []analyze.Premise {
	canImport := func(t *ondisk.Table) bool { return !t.Meta.Percolate && t.Meta.Version >= manticore.BulkImportVersion }
	others := lists.Where(g.Counted(), func(m *Member) bool { return m != base && len(m.Host.TablesWhere(m.Tables, canImport)) > 0 })
	if base.IsUp() || len(others) == 0 {
		return nil
	}

	condition := "each bulk import has reached " + base.NodeName()
	remedy := "compare COUNT(*) of each table with " + prose.Join(Names(others)) + ", or with the source of the imports"
	return []analyze.Premise{analyze.FilesComplete.Of(base.NodeName()).Assumed(condition, base.QuoteTables()...).EndedBy(remedy)}
}

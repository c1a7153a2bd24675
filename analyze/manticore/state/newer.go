package state

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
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

// isLeftToQuorum reports whether a stopped member cannot be ranked for the format of its binlogs, while a quorum serves without it.
// It can then get a full copy, as long as its files are kept.
func isLeftToQuorum(p *ondisk.Part, all []*ondisk.Part) bool {
	hasQuorum := func(o *ondisk.Part) bool {
		if status := o.Replied("status"); status != "" {
			return status == ondisk.StatusPrimary
		}
		together := lists.Where(all, func(peer *ondisk.Part) bool { return peer == o || ondisk.RunTogether(o, peer) })
		return o.IsUp() && o.View != nil && 2*len(together) > len(o.View.Members)
	}
	return p.Host.HasUnreadLogs && !p.Host.Node.Observed.Running && p.Entry != nil && slices.ContainsFunc(all, hasQuorum)
}

// IsLeftToQuorum reports whether the member is not ranked, because its binlogs were not read.
func (m *Member) IsLeftToQuorum() bool {
	return !m.Counts && m.Host.HasUnreadLogs && !m.Zeroed() && m.Member == "yes"
}

// MembersBelow returns the members whose newer files leave less than a remainder.
func (r *Roster) MembersBelow(remainder analyze.Remainder) []*Member {
	return lists.Where(r.Members, func(m *Member) bool { return m.Member != "no" && !m.IsLeftToQuorum() && r.despiteNewer(m) < remainder })
}

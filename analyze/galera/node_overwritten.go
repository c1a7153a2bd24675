package galera

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/internal/ondisk"
)

// An SST replaces the tables. If the cluster UUID stays, the provider only truncates the cache at the new position
// (gcache/src/GCache_seqno.cpp seqno_reset), and keeps write sets that the tables no longer have (measured with MariaDB 10.11).

// An overwrite is an SST from another branch of the node's history.
type overwrite struct {
	Cached   ondisk.Tally // the write sets of the lost branch that the cache still has, up to the position of the SST
	Donor    *model       // a node of the other branch
	Evidence []analyze.Evidence
}

// lastSST returns the position of the node's last full state transfer, 0 if its files show none.
func (m *model) lastSST() (seqno uint64, evidence []analyze.Evidence) {
	if s := m.Log.LastSST; s != nil && s.UUID == m.UUID && s.Seqno > 0 {
		seqno = uint64(s.Seqno)
		evidence = m.at(s.Span, s.Quote)
	}
	for _, t := range m.Transfers {
		if t.UUID == m.UUID && t.Seqno > int64(seqno) {
			seqno = uint64(t.Seqno)
			evidence = m.whole(t.File, "the position of a state transfer")
		}
	}
	return seqno, evidence
}

// formerEnd returns the position that the node had before it was overwritten, 0 if no log shows it.
func (m *model) formerEnd() uint64 {
	if s := m.Log.AbortedAhead; s != nil && s.Seqno >= int64(m.Overwritten.Cached.Last) {
		return uint64(s.Seqno)
	}
	return 0
}

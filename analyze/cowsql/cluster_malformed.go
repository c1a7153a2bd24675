package cowsql

import (
	"slices"

	"github.com/lastwrite/lastwrite/parse/sqlite"
)

// maxCheckedSegments bounds the search for an intact state: each attempt rebuilds the database.
const maxCheckedSegments = 16

// findMalformedLog examines a single Incus or LXD whose files show no other reason for a malformed database.
func (g *comparison) findMalformedLog() {
	m := g.members[0]
	isSingleDaemon := len(g.members) == 1 && m.isIncusOrLXD() && !m.hasPeers()
	if !isSingleDaemon || m.Kept || m.IsBeforeStart {
		return
	}
	hasBadSnapshot := slices.ContainsFunc(m.pairs, func(s *snapshot) bool { return !s.sound() })
	hasGap := len(m.Log.Holes) > 0 || m.Log.Floating != ""
	if !m.Load.starts() || hasGap || len(m.Node.Damage) > 0 || hasBadSnapshot {
		return
	}

	// If only the open segments do the harm, a plan can still keep them from being loaded: see missSegment.
	if !m.isMalformedAt(atEnd) || !m.isMalformedAt(m.Log.lastClosed()) {
		return
	}

	dumped, _ := m.intactDumpIDs(m.dumpName()) // readGlobalDatabase has reported the error
	index, logged := m.lastIntactState()
	if dumped != nil || logged != nil { // the check has to pass on some state of this database
		m.Summary.Malformed = &MalformedLog{
			IntactAt: index, IsDumpIntact: dumped != nil, IsDumpOlder: len(tablesAhead(logged, dumped)) > 0,
		}
	}
}

// isMalformedAt is false if the database cannot be rebuilt.
func (m *model) isMalformedAt(index uint64) bool {
	pages, _, err := m.image(index)
	if err != nil || len(pages) == 0 || len(pages) >= maxImage {
		return false
	}
	_, err = sqlite.Checkpointed(pages, nil)
	return err != nil
}

// lastIntactState returns the last end of a closed segment at which the database is intact, and its ids; 0 if none was found.
func (m *model) lastIntactState() (index uint64, ids map[string]int64) {
	for _, f := range slices.Backward(m.closed[max(0, len(m.closed)-maxCheckedSegments):]) {
		pages, reached, err := m.image(f.Name.Last)
		if ids = intactIDs(pages, nil); err == nil && ids != nil {
			return reached, ids
		}
	}
	return 0, nil
}

func (m *member) isMalformed() bool { return m.Summary.Malformed != nil && !m.IsBeforeStart }

// isOnlyDumpIntact reports whether db.bin can replace a malformed database.
func (m *member) isOnlyDumpIntact() bool { return m.isMalformed() && m.Summary.Malformed.IsDumpIntact }

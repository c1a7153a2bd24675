package state

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// Members that restore their view under the zero UUID exchange no data, and count from 0 again. From then on all get the same
// writes, so the member that was furthest before still has the most rows. Its files no longer show that position.

// An earlierPosition is the end of a node's history before the zero UUID.
type earlierPosition struct {
	history galera.UUID
	Seqno   uint64 // 0 if it is unknown
	source  positionSource
}

// A positionSource names the evidence of an earlierPosition, for a sentence.
type positionSource string

const (
	fromRecord   positionSource = "the record of recover.sh"
	fromPrevious positionSource = "the earlier report"
	fromLog      positionSource = "the error log"
)

// PositionBeforeZero returns how far a node had committed when it entered the zero UUID.
func (g *Comparison) PositionBeforeZero(m *Model) earlierPosition {
	// An SST since then has replaced that data with a donor's.
	hasDonorData := m.Log.LastSST != nil && m.Log.LastSST.UUID.IsZero()
	if m.Engine == nil || !m.Unnamed() || hasDonorData {
		return earlierPosition{}
	}

	if stated := lists.Where(g.statedPositions(m), g.isOfLastRun); len(stated) > 0 {
		return slices.MaxFunc(stated, func(a, b earlierPosition) int { return cmp.Compare(a.Seqno, b.Seqno) })
	}

	// The log has the last write set that the node had received. A redo log that is flushed late may have
	// lost hundreds of those, so that the node with the highest number has the fewest rows (measured with MariaDB 11.8).
	if received := m.Log.BeforeZero; received != nil && !m.FlushesLate() {
		return earlierPosition{received.UUID, uint64(received.Seqno), fromLog}
	}
	return earlierPosition{}
}

// statedPositions returns the positions that were read from the node's tables, at any time.
func (g *Comparison) statedPositions(m *Model) (stated []earlierPosition) {
	add := func(history string, seqno uint64, source positionSource) {
		if u, ok := galera.ParseUUID(history); ok && !u.IsZero() {
			stated = append(stated, earlierPosition{u, seqno, source})
		}
	}

	if facts := m.Node.Observed.Facts; facts != nil {
		for _, record := range facts.Records {
			if record.Finished.IsZero() { // otherwise the cluster has continued from there
				add(record.History, record.Seqno, fromRecord)
			}
		}
	}
	for _, line := range m.Log.Bounds {
		if line.IsRecovery() {
			add(line.UUID.String(), uint64(line.Seqno), fromLog)
		}
	}

	earlier := g.Options.Earlier[m.Name()]
	add(earlier.History, earlier.Index, fromPrevious)
	return stated
}

// isOfLastRun reports whether no log shows that the cluster has continued after a position. Every start or join adds a view.
func (g *Comparison) isOfLastRun(p earlierPosition) bool {
	for _, m := range g.Nodes {
		if left := m.Log.BeforeZero; left != nil && left.UUID != p.history {
			return false
		}
		for _, view := range m.Log.Views {
			if view.UUID == p.history && view.Seqno >= p.Seqno {
				return false
			}
		}
	}
	return true
}

// CompareBeforeZero orders two nodes by their earlier positions. One that is known precedes one that is not.
func (g *Comparison) CompareBeforeZero(a, b *Model) int {
	return cmp.Compare(g.PositionBeforeZero(a).Seqno, g.PositionBeforeZero(b).Seqno)
}

// IsRankedByPrevious reports whether an analysis without the earlier report could prefer another node.
func (g *Group) IsRankedByPrevious() bool {
	return slices.ContainsFunc(g.Nodes, func(m *Model) bool { return g.PositionBeforeZero(m).source == fromPrevious })
}

// LacksFromBeforeZero says how far a running node was behind the first one, "" if nothing suggests that.
func (g *Group) LacksFromBeforeZero(m *Model) string {
	own, best := g.PositionBeforeZero(m), g.PositionBeforeZero(g.Up[0])
	switch {
	case own.Seqno >= best.Seqno:
		return ""
	case own.Seqno == 0:
		return "may lack rows of " + g.Up[0].Name()
	}
	return prose.Number(best.Seqno-own.Seqno) + " behind before the zero UUID"
}

// DescribeBeforeZero returns a sentence with the earlier positions of some nodes, "" if none is known.
func (g *Comparison) DescribeBeforeZero(nodes []*Model) string {
	var known, unknown, sources []string
	for _, m := range nodes {
		p := g.PositionBeforeZero(m)
		if p.Seqno == 0 {
			unknown = append(unknown, m.Name())
			continue
		}
		known = append(known, prose.Number(p.Seqno)+" on "+m.Name())
		if !slices.Contains(sources, string(p.source)) {
			sources = append(sources, string(p.source))
		}
	}

	if len(known) == 0 || len(nodes) < 2 {
		return ""
	}
	return fmt.Sprintf("Before the zero UUID, the seqno was %s, according to %s", prose.Join(known), prose.Join(sources)) +
		prose.If(len(unknown) > 0, "; it is unknown for %s", prose.Join(unknown))
}

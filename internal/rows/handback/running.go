package handback

import (
	"github.com/lastwrite/lastwrite/analyze"
	node "github.com/lastwrite/lastwrite/analyze/galera"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// ChecksLaterCopies reports whether an extraction can use files that a node's server has changed since the analysis.
// It compares each write set with its digest, and takes from binary logs only the positions that the analysis has seen.
func ChecksLaterCopies(n *analyze.Node) bool { return n.System == "galera" || n.System == "manticore" }

// indexOfCopy returns the index with which to read the galera.cache f, of which the analysis has the index known.
//
// A collection copies the file after it has made the bundle. A running server has by then overwritten the oldest
// write sets, and added those that it committed between the reads of its cache and of its position.
func indexOfCopy(n *node.Sources, f *file, known *galera.Index) (*galera.Index, error) {
	if !n.IsRecalled || known.Len() == 0 {
		return known, nil
	}
	copied, err := galera.ReadCache(f.r, f.label, f.size)
	if err != nil {
		return nil, err
	}

	// Write sets that the analysis has not seen count only if they continue the history that it has seen.
	shared, difference := known.LastShared(&copied.Index)
	isContinued := n.IsRunning && shared > 0 && difference == 0
	return copied.Index.Without(func(e galera.Entry) bool {
		if seen, isSeen := known.Find(e.Seqno); isSeen {
			return seen.Differs(e)
		}
		return !isContinued || e.Seqno < known.At(0).Seqno
	}), nil
}

// noteRunningSides states the limits of a comparison with a server that goes on writing.
func (x *Extraction) noteRunningSides() {
	if n := x.lost.node; n.IsRunning {
		x.note("%s was running, so what it committed after %s is not saved. Stop it, and collect again.", n.Name, prose.Seqno(n.Upper))
	}
	if n := x.kept.node; n.IsRunning {
		x.note("%s was running, so its writes after %s were not checked for conflicts. A replayed delete can cascade to them.", n.Name, prose.Seqno(n.Upper))
	}
}

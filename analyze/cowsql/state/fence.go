package state

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A Fence keeps old directories from passing for equals of the repaired ones.
// Raft compares terms, not content: a log that holds other data at the same
// index and term is taken as it is, and stays different for ever. So from the
// first such entry on, the repaired log gets a term that no old log has; then
// the old one has to drop its own entries and take these.
type Fence struct {
	Term uint64
	From uint64   // first index with the new term; 0 if no known log needs that
	Open []string // members whose other data nothing in a log shows or can show
}

// fenceFor finds where the log of w, over a snapshot at index base and up to
// end, has to be told from the original directories of the other members.
func (g *comparison) fenceFor(w *Member, base, end, term uint64) Fence {
	out := Fence{Term: term}
	for _, m := range g.Members {
		if m == w || m.Node.Member == "no" {
			continue
		}
		at := uint64(0)
		walkBoth(w.Log, m.Log, 1, end, func(index uint64, x, y ondisk.Digest) {
			if at == 0 && x.Term == y.Term && !x.SameContent(y) {
				at = index
			}
		})
		switch {
		case at > base:
			if out.From == 0 || at < out.From {
				out.From = at
			}
		case at > 0, m.Load.Starts() && (m.Wrong != "" || m.Load.Snapshot != nil && !m.Load.Snapshot.Sound()):
			out.Open = append(out.Open, m.Name())
		}
	}
	slices.Sort(out.Open)
	return out
}

// Warning says what the fence keeps out and what it cannot.
func (f Fence) Warning() string {
	out := fmt.Sprintf("Never start an original directory together with the repaired ones. "+
		"The new configuration has term %d, but a majority of the old voters can still elect a leader of its own, and overwrite the repaired log.", f.Term)
	if f.From > 0 {
		out += fmt.Sprintf(" The entries from index %s on also get that term, so that Raft discards the conflicting data that another directory has at "+
			"the same index and term.", prose.Number(f.From))
	}
	if len(f.Open) > 0 {
		return out + fmt.Sprintf(" The error in %s is in or before the snapshot, or outside the log, so Raft would neither detect "+
			"nor repair it.", prose.Join(f.Open))
	}
	return out + " If a directory that was not analyzed differs at the same index and term, Raft does not detect or repair that."
}

// Because is what the steps say that write entries again.
func (f Fence) Because() string {
	return fmt.Sprintf("entries from %s on in term %d, because another directory has different data at the same "+
		"index and term", prose.Number(f.From), f.Term)
}

// Covers reports whether an entry gets the new term.
func (f Fence) Covers(index uint64) bool { return f.From > 0 && index >= f.From }

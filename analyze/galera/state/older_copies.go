package state

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// RestoredMembers lists the members of the newest view whose directories are all from before their last commits.
func (g *Comparison) RestoredMembers() []ondisk.Peer {
	v := g.NewestView()
	if v == nil {
		return nil
	}
	return lists.Where(v.Members, func(p ondisk.Peer) bool {
		dirs := lists.Where(g.Nodes, func(m *Model) bool { return m.Is(p) })
		return len(dirs) > 0 && !slices.ContainsFunc(dirs, func(m *Model) bool { return !g.IsOlderCopy(m) })
	})
}

// IsOlderCopy reports whether another node saw the server of a directory after the end of that directory.
func (g *Comparison) IsOlderCopy(m *Model) bool {
	if g.CopyOf(m) != nil {
		return true
	}
	if !m.Condition.Usable() || !m.Span.Ceiling.IsProven() && !g.EndsWithItsCache(m, m.Span.Last()) {
		return false
	}
	end := m.lastReceived()
	return slices.ContainsFunc(g.Usable(), func(o *Model) bool {
		sawIt := o.CacheFits() && m.answeredAfter(end, o.Cache) || o.leftBehind(m, end)
		return sawIt && o.UUID == m.UUID && !g.Conflict(m, o)
	})
}

// lastReceived is the highest seqno that a directory with a bounded position has, applied or not.
func (m *Model) lastReceived() uint64 {
	if m.CacheFits() {
		return max(m.Span.Last(), m.Cache.Received())
	}
	return m.Span.Last()
}

// SuspectedCopies returns the crashed directories that end long before w, although their node may
// have been the member that w left behind. safe_to_bootstrap is 0 after a shutdown if the last Primary
// Component had other members (galera galera/src/replicator_smm.cpp process_prim_conf_change). Unless w's error
// log has that shutdown, an older copy of such a member cannot be told from a member that lost its last writes in a power cut.
func (g *Comparison) SuspectedCopies(w *Model) []*Model {
	leftOthers := w.Clean() && w.State != nil && w.State.SafeField.Present && !w.State.SafeToBootstrap
	if !leftOthers || w.hasLoggedItsEnd() {
		return nil
	}
	others := lists.Where(g.All, func(m *Model) bool { return m != w })
	farBehind := lists.Where(others, func(m *Model) bool {
		return m.Condition.Usable() && m.UUID == w.UUID && m.Span.Ceiling.IsProven() && w.Span.Floor.Exceeds(m.lastReceived()+inFlight)
	})
	view := w.LastView()
	if view == nil && len(farBehind) < len(others) { // another directory accounts for the member
		return nil
	}
	return lists.Where(farBehind, func(m *Model) bool {
		return !m.Clean() && (view == nil || slices.ContainsFunc(view.Members, m.Is))
	})
}

// leftBehind reports whether m shut down after seqno end while the server of a crashed directory was still
// a member. Had that server crashed at end, m would have logged a new component before its shutdown.
func (m *Model) leftBehind(crashed *Model, end uint64) bool {
	v := m.LastView()
	leftLater := m.Log.LeftPrimary && m.Clean() && m.Span.Floor.Exceeds(end)
	return leftLater && !crashed.Clean() && v != nil && slices.ContainsFunc(v.Members, crashed.Is)
}

// answeredAfter reports whether a cache shows that the server of a directory acknowledged a later seqno.
func (m *Model) answeredAfter(seqno uint64, witness *ondisk.Cache) bool {
	own, _ := m.Self()
	return !own.IsZero() && slices.ContainsFunc(witness.Answers, func(a galera.Answer) bool {
		return own.SameProcess(a.Source) && a.Seqno > 0 && uint64(a.Seqno) > seqno
	})
}

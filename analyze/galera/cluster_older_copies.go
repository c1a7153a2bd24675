package galera

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/galera/internal/ondisk"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// restoredMembers lists the members of the newest view whose directories are all from before their last commits.
func (g *comparison) restoredMembers() []ondisk.Peer {
	v := g.newestView()
	if v == nil {
		return nil
	}
	return lists.Where(v.Members, func(p ondisk.Peer) bool {
		dirs := lists.Where(g.nodes, func(m *model) bool { return m.is(p) })
		return len(dirs) > 0 && !slices.ContainsFunc(dirs, func(m *model) bool { return !g.isOlderCopy(m) })
	})
}

// isOlderCopy reports whether another node saw the server of a directory after the end of that directory.
func (g *comparison) isOlderCopy(m *model) bool {
	if g.copyOf(m) != nil {
		return true
	}
	if !m.Condition.usable() || !m.Span.Ceiling.IsProven() && !g.endsWithItsCache(m, m.Span.Last()) {
		return false
	}
	end := m.lastReceived()
	return slices.ContainsFunc(g.usable(), func(o *model) bool {
		sawIt := o.cacheFits() && m.answeredAfter(end, o.Cache) || o.leftBehind(m, end)
		return sawIt && o.UUID == m.UUID && !g.conflict(m, o)
	})
}

// lastReceived is the highest seqno that a directory with a bounded position has, applied or not.
func (m *model) lastReceived() uint64 {
	if m.cacheFits() {
		return max(m.Span.Last(), m.Cache.Received())
	}
	return m.Span.Last()
}

// suspectedCopies returns the crashed directories that end long before w, although their node may
// have been the member that w left behind. safe_to_bootstrap is 0 after a shutdown if the last Primary
// Component had other members (galera galera/src/replicator_smm.cpp process_prim_conf_change). Unless w's error
// log has that shutdown, an older copy of such a member cannot be told from a member that lost its last writes in a power cut.
func (g *comparison) suspectedCopies(w *model) []*model {
	leftOthers := w.clean() && w.State != nil && w.State.SafeField.Present && !w.State.SafeToBootstrap
	if !leftOthers || w.hasLoggedItsEnd() {
		return nil
	}
	others := lists.Where(g.all, func(m *model) bool { return m != w })
	farBehind := lists.Where(others, func(m *model) bool {
		return m.Condition.usable() && m.UUID == w.UUID && m.Span.Ceiling.IsProven() && w.Span.Floor.Exceeds(m.lastReceived()+inFlight)
	})
	view := w.lastView()
	if view == nil && len(farBehind) < len(others) { // another directory accounts for the member
		return nil
	}
	return lists.Where(farBehind, func(m *model) bool {
		return !m.clean() && (view == nil || slices.ContainsFunc(view.Members, m.is))
	})
}

// leftBehind reports whether m shut down after seqno end while the server of a crashed directory was still
// a member. Had that server crashed at end, m would have logged a new component before its shutdown.
func (m *model) leftBehind(crashed *model, end uint64) bool {
	v := m.lastView()
	leftLater := m.Log.LeftPrimary && m.clean() && m.Span.Floor.Exceeds(end)
	return leftLater && !crashed.clean() && v != nil && slices.ContainsFunc(v.Members, crashed.is)
}

// answeredAfter reports whether a cache shows that the server of a directory acknowledged a later seqno.
func (m *model) answeredAfter(seqno uint64, witness *ondisk.Cache) bool {
	own, _ := m.self()
	return !own.IsZero() && slices.ContainsFunc(witness.Answers, func(a galera.Answer) bool {
		return own.SameProcess(a.Source) && a.Seqno > 0 && uint64(a.Seqno) > seqno
	})
}

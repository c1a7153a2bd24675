package galera

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// restoredMembers lists the members of the newest view whose directories are all from before their last commits.
func (g *comparison) restoredMembers() []peer {
	v := g.newestView()
	if v == nil {
		return nil
	}
	return lists.Where(v.Members, func(p peer) bool {
		dirs := lists.Where(g.nodes, func(m *model) bool { return m.is(p) })
		return len(dirs) > 0 && !slices.ContainsFunc(dirs, func(m *model) bool { return !g.isOlderCopy(m) })
	})
}

// isOlderCopy reports whether another node saw the server of a directory after the end of that directory.
func (g *comparison) isOlderCopy(m *model) bool {
	if g.copyOf(m) != nil {
		return true
	}
	if !m.Condition.usable() || !m.Span.Bounded {
		return false
	}
	end := m.Span.Upper
	if m.cacheFits() {
		end = max(end, m.Cache.received())
	}
	return slices.ContainsFunc(g.usable(), func(o *model) bool {
		return o.UUID == m.UUID && o.cacheFits() && !g.conflict(m, o) && m.answeredAfter(end, o.Cache)
	})
}

// answeredAfter reports whether a cache shows that the server of a directory acknowledged a later seqno.
func (m *model) answeredAfter(seqno uint64, witness *cache) bool {
	own, _ := m.self()
	return !own.IsZero() && slices.ContainsFunc(witness.Answers, func(a galera.Answer) bool {
		return own.SameProcess(a.Source) && a.Seqno > 0 && uint64(a.Seqno) > seqno
	})
}

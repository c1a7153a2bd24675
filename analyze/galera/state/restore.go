package state

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// A Restore is what pc.recovery needs: all members of one saved view.
type Restore struct {
	View    *galera.ViewFile
	Nodes   []*Model // directories that have the view, arbitrators included
	Missing []string // members of it without a directory
}

// Restorable finds the newest view, if every one of its members would restore it
// (gcomm/src/pc_proto.cpp): all of them have it as their last one.
func (g *Group) Restorable() (Restore, bool) {
	var best Restore
	for _, m := range g.All {
		if m.View == nil || !m.View.Complete {
			continue
		}
		if best.View == nil || m.View.View.Compare(&best.View.View) > 0 {
			best.View = m.View
		}
	}
	if best.View == nil {
		return best, false
	}
	best.Nodes = lists.Where(g.All, func(m *Model) bool { return provider.IsSameView(m.View, best.View) })
	missing := provider.AbsentMembers(best.View, SavedViews(best.Nodes))
	best.Missing = lists.Map(missing, func(p galera.ViewMember) string { return cmp.Or(g.NameOf(p.UUID), p.UUID.String()) })
	return best, len(best.View.Members) > 1 && g.restores(best)
}

func SavedViews(nodes []*Model) []*galera.ViewFile {
	return lists.Map(nodes, func(m *Model) *galera.ViewFile { return m.View })
}

// Unnumbered reports whether the server of a node starts without its position:
// nothing asks InnoDB for it, and grastate.dat has none.
func Unnumbered(m *Model) bool {
	if m.Arbitrator || !provider.LacksSeqno(m.State) {
		return false
	}
	return m.Host().Bare() && !m.Host().Managed()
}

// restores reports whether pc.recovery can and may be used for a view: every
// member takes part as it is, and the newest data is among them.
//
// Of an arbitrator only its own gvwstate.dat proves that it comes back as that
// member. The unit of the package runs it as nobody in /, where it cannot write
// the file (codership/galera garb/files/garb.service): measured with 26.4.23,
// the others waited for ever.
func (g *Group) restores(r Restore) bool {
	data := lists.Where(r.Nodes, func(m *Model) bool { return !m.Arbitrator })
	if len(data) == 0 || !g.Verdict.Decided || len(lists.Where(data, ComesBack)) < len(data) || slices.ContainsFunc(data, g.IsOlderCopy) {
		return false
	}
	return len(r.Missing) == 0 && slices.ContainsFunc(r.Nodes, func(m *Model) bool { return slices.Contains(g.Verdict.MostRecent, m.Name()) })
}

// ComesBack reports whether a node starts as it is, as a member of its saved view and
// with all that it had. A running server would be stopped first, which deletes that view.
func ComesBack(m *Model) bool {
	intact := m.Condition == Sound && !m.LacksLog()
	return intact && m.IsDown() && !m.Problems.Has(check.BlocksStart|check.NeedsFix|check.NeedsResync|check.NeedsStateFile)
}

// WaitsFor are the arbitrators of the newest saved view, where nobody else is
// missing and nothing proves that they come back as its members.
func (g *Group) WaitsFor(r Restore) []string {
	arbitrators, _ := g.Arbitrators()
	if slices.ContainsFunc(r.Missing, func(p string) bool { return !slices.Contains(arbitrators, p) }) {
		return nil
	}
	return r.Missing
}

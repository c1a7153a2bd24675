package checks

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/manticore/state"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkOutage names the outage as the manual's chapter on cluster recovery does.
func checkOutage(g *state.Group) check.Problems {
	counted := g.Counted()
	evidence := analyze.Gather(counted, func(m *state.Member) []analyze.Evidence { return m.QuoteState("seqno") })
	evidence = evidence[:min(len(evidence), 16)]
	switch clean := state.Names(lists.Where(counted, (*state.Member).Clean)); {
	case len(counted) < 2:
	case len(clean) == len(counted):
		return check.Problems{check.New("LWM022", "", evidence,
			"%s were stopped cleanly (case 3 of cluster recovery in the Manticore manual). %s", prose.Join(clean), beginWith(g))}
	case len(lists.Where(counted, (*state.Member).Crashed)) == len(counted):
		return check.Problems{check.New("LWM023", "", evidence,
			"Every grastate.dat has seqno -1, so the nodes are ranked by the transactions in their tables (case 6 of cluster recovery in the Manticore "+
				"manual).%s %s", overwritten(g), beginWith(g))}
	}
	return nil
}

// overwritten names the nodes that lost their seqno without a crash: an empty
// list of logs is what a clean stop leaves.
func overwritten(g *state.Group) string {
	stopped := state.Names(lists.Where(g.Counted(), func(m *state.Member) bool {
		h := m.Host
		noLogs := h.Meta != nil && h.Meta.Damage == nil && len(h.Meta.Files) == 0
		return m.Crashed() && m.View == nil && noLogs
	}))
	if len(stopped) == 0 {
		return ""
	}
	return fmt.Sprintf(" %s %s nevertheless stopped cleanly, as the empty binlog shows: a refused bootstrap overwrites a valid seqno with -1.",
		prose.Join(stopped), prose.Verb(len(stopped), "was", "were"))
}

func beginWith(g *state.Group) string {
	if !g.Verdict.Decided {
		return "The most advanced node is undecided: do not bootstrap any of them yet."
	}
	if !slices.Contains(state.Names(g.Maxima), g.Verdict.Recommended) {
		return fmt.Sprintf("Bootstrap %s; the tables of the nodes with later transactions lack documents.", g.Verdict.Recommended)
	}
	return fmt.Sprintf("Bootstrap %s; any other node would lose the latest transactions.", g.Verdict.Recommended)
}

// checkViews reports groups of nodes that had lost each other in their last views.
func checkViews(g *state.Group) (found check.Problems) {
	var evidence []analyze.Evidence
	var seen []*state.Member
	split := false
	for _, m := range g.Counted() {
		if m.View == nil || len(m.View.Members) == 0 {
			continue
		}
		for _, o := range seen {
			// Each group has lost the other: neither is a part of the other.
			if !o.View.Has(m.View.MyUUID) && !m.View.Has(o.View.MyUUID) {
				split = true
			}
		}
		seen = append(seen, m)
		evidence = append(evidence, m.Host.At(m.View.ViewIDField.Span, fmt.Sprintf("view of %s", prose.Count(len(m.View.Members), "member")))...)
	}
	if split {
		found = append(found, check.New("LWM044", "", evidence,
			"Some nodes are missing from each other's last views (case 5 or 7 of cluster recovery in the Manticore manual). "+
				"A partition without quorum accepts no writes: bootstrap only one partition. "+
				"If both were forced Primary, they have diverged under the same state UUID."))
	}
	return found
}

// checkLag reports which nodes are behind, and by how much.
func checkLag(g *state.Group) (found check.Problems) {
	if !g.Verdict.Decided {
		return found
	}
	w := g.Member(g.Verdict.Recommended)
	for _, m := range g.Counted() {
		r := g.Relate(w, m)
		isBehind := !slices.Contains(g.Maxima, m) && r.OK && r.Order > 0
		if !isBehind || g.IsInStep(m, w) || m.IsShort() { // a short member does not catch up
			continue
		}
		by := ""
		a, okA := w.Sum()
		b, okB := m.Sum()
		if okA && okB && a > b && !state.HasReplacedTable(m, w) {
			by = fmt.Sprintf(" %s is missing %s.", m.NodeName(), prose.Count(a-b, "transaction"))
		}
		found = append(found, check.New("LWM027", m.NodeName(), append(m.QuoteTables(), w.QuoteTables()...),
			"%s is ahead of %s: %s.%s It catches up when it joins.", w.NodeName(), m.NodeName(), strings.Join(r.Why, "; "), by))
	}
	return found
}

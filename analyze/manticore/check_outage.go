package manticore

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// checkOutage names the outage as the manual's chapter on cluster recovery does.
func checkOutage(g *group) check.Problems {
	counted := g.counted()
	evidence := analyze.Gather(counted, func(m *member) []analyze.Evidence { return m.state("seqno") })
	evidence = evidence[:min(len(evidence), 16)]
	switch clean := names(lists.Where(counted, (*member).clean)); {
	case len(counted) < 2:
	case len(clean) == len(counted):
		return check.Problems{check.New("LWM022", "", evidence,
			"%s were stopped cleanly (case 3 of cluster recovery in the Manticore manual). %s", prose.Join(clean), g.beginWith())}
	case len(lists.Where(counted, (*member).crashed)) == len(counted):
		return check.Problems{check.New("LWM023", "", evidence,
			"Every grastate.dat has seqno -1, so the nodes are ranked by the transactions in their tables (case 6 of cluster recovery in the Manticore "+
				"manual).%s %s", g.overwritten(), g.beginWith())}
	}
	return nil
}

// overwritten names the nodes that lost their seqno without a crash: an empty
// list of logs is what a clean stop leaves.
func (g *group) overwritten() string {
	stopped := names(lists.Where(g.counted(), func(m *member) bool {
		h := m.Host
		noLogs := h.Meta != nil && h.Meta.Damage == nil && len(h.Meta.Files) == 0
		return m.crashed() && m.View == nil && noLogs
	}))
	if len(stopped) == 0 {
		return ""
	}
	return fmt.Sprintf(" %s %s nevertheless stopped cleanly, as the empty binlog shows: a refused bootstrap overwrites a valid seqno with -1.",
		prose.Join(stopped), prose.Verb(len(stopped), "was", "were"))
}

func (g *group) beginWith() string {
	if !g.verdict.Decided {
		return "The most advanced node is undecided: do not bootstrap any of them yet."
	}
	if !slices.Contains(names(g.maxima), g.verdict.Recommended) {
		return fmt.Sprintf("Bootstrap %s; the tables of the nodes with later transactions lack documents.", g.verdict.Recommended)
	}
	return fmt.Sprintf("Bootstrap %s; any other node would lose the latest transactions.", g.verdict.Recommended)
}

// checkViews reports groups of nodes that had lost each other in their last views.
func checkViews(g *group) (found check.Problems) {
	var evidence []analyze.Evidence
	var seen []*member
	split := false
	for _, m := range g.counted() {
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
		evidence = append(evidence, m.Host.at(m.View.ViewIDField.Span, fmt.Sprintf("view of %s", prose.Count(len(m.View.Members), "member")))...)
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
func checkLag(g *group) (found check.Problems) {
	if !g.verdict.Decided {
		return found
	}
	w := g.member(g.verdict.Recommended)
	for _, m := range g.counted() {
		r := g.relate(w, m)
		isBehind := !slices.Contains(g.maxima, m) && r.OK && r.Order > 0
		if !isBehind || g.isInStep(m, w) || m.isShort() { // a short member does not catch up
			continue
		}
		by := ""
		a, okA := w.sum()
		b, okB := m.sum()
		if okA && okB && a > b && !hasReplacedTable(m, w) {
			by = fmt.Sprintf(" %s is missing %s.", m.name(), prose.Count(a-b, "transaction"))
		}
		found = append(found, check.New("LWM027", m.name(), append(m.tables(), w.tables()...),
			"%s is ahead of %s: %s.%s It catches up when it joins.", w.name(), m.name(), strings.Join(r.Why, "; "), by))
	}
	return found
}

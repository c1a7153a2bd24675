package galera

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/plans"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// rankRemnants decides between nodes with exact positions in one history, the highest first.
func rankRemnants(c *analyze.Cluster, known []*remnant) plan.Draft {
	best := known[0]
	for _, r := range known { // among equals the one that may be bootstrapped
		if r.seqno == best.seqno && r.safe() && !best.safe() {
			best = r
		}
	}

	name := func(r *remnant) string { return r.Name }
	h := analyze.History{ID: best.uuid.String(), Nodes: lists.Map(known, name)}
	for _, equals := range rank.Ranks(known, func(a, b *remnant) int { return cmp.Compare(a.seqno, b.seqno) }) {
		h.Ranking = append(h.Ranking, lists.Map(equals, name))
	}

	c.Histories, c.Verdict.MostRecent = []analyze.History{h}, h.Ranking[0]
	c.Verdict.Decided, c.Verdict.Recommended = true, best.Name
	c.Verdict.Reason = fmt.Sprintf("%s stopped at %s, the highest seqno among the provided nodes.",
		best.Name, prose.Seqno(best.seqno))

	for _, r := range known {
		if r.safe() && r.seqno < best.seqno {
			detail := fmt.Sprintf("It has safe_to_bootstrap: 1, but %s is %s ahead. A bootstrap from this node "+
				"loses them.", best.Name, prose.Count(best.seqno-r.seqno, "transaction"))
			c.Findings = append(c.Findings, analyze.Finding{ID: "LWG018", Node: r.Name, Detail: detail})
		}
	}
	if best.safe() {
		best.node.Start = analyze.Start{Outcome: analyze.Clean, Why: "safe_to_bootstrap is 1 in grastate.dat"}
	}

	d := draftExcerptBootstrap(best, known)
	if c.ShownProduct != "" {
		d.Title.Lead += " The input names no product; the commands assume " + prose.Either(c.Product == ondisk.MariaDB, "MariaDB.", "Percona XtraDB Cluster.")
	}
	return d
}

// isLastMember reports whether the files show that no node outside of the input went on after this one. Either it
// was alone at the end, or all members of its last Primary Component were provided, and ended in that component.
func (r *remnant) isLastMember(nodes []*remnant) bool {
	if r.safe() { // of two flags, one was set by hand or by a second cluster
		return len(lists.Where(nodes, (*remnant).safe)) == 1
	}
	if r.view == nil || !r.view.Complete || len(r.view.Members) == 0 {
		return false
	}

	views := lists.Map(nodes, func(o *remnant) *galera.ViewFile { return o.view })
	same := lists.Where(views, func(v *galera.ViewFile) bool { return provider.IsSameView(v, r.view) })
	return len(provider.AbsentMembers(r.view, same)) == 0
}

// bootstrapHeadline begins with the order only if the files show that no other node went on, and otherwise with the condition.
func bootstrapHeadline(best *remnant, nodes []*remnant) string {
	rest := prose.If(len(nodes) > 1, " Start the others afterwards.")
	switch {
	case !best.isLastMember(nodes):
	case best.safe():
		return "Bootstrap " + best.Name + recovery.UnlessEditedOrSplit + rest
	default:
		return "Set safe_to_bootstrap: 1 on " + best.Name + ", then bootstrap it" + recovery.UnlessSplit + rest
	}

	doubt := "It is not marked as the last to leave"
	switch {
	case best.safe():
		doubt = "Several nodes are marked as the last to leave"
	case best.view != nil && len(best.view.Members) > len(nodes):
		doubt = "Its last view had " + prose.Count(len(best.view.Members), "member")
	}
	return recovery.ConditionalBootstrap(best.Name, len(nodes), doubt)
}

func draftExcerptBootstrap(best *remnant, nodes []*remnant) plan.Draft {
	p := plan.Draft{ID: "continue-from-" + best.Name, Base: best.Name, Kind: analyze.Begin}
	p.Title.Lead = bootstrapHeadline(best, nodes)
	p.Manual = true // a script recognizes its node by the data files

	// The steps are also printed without the headline.
	if !best.isLastMember(nodes) {
		p.Preface = []analyze.Command{recovery.CheckMembers(best.Name, remnantNames(nodes))}
	}

	others := lists.Where(nodes, func(r *remnant) bool { return r != best })
	marked := lists.Where(others, (*remnant).safe)
	p.Actions = plans.StopEverywhere(lists.Map(nodes, (*remnant).host))
	for _, r := range marked {
		p.Actions = append(p.Actions, do.Run{
			Text: analyze.Task("Copy the data directory to a safe place."),
			Why: "this node is marked as the last member, so it may have writes of its own, " +
				"and a state transfer overwrites them",
		}.With(step.Saves).On(r.host()))
	}

	if !best.safe() {
		const why = "the command sets safe_to_bootstrap: 1. A backup of the file is kept"
		p.Actions = append(p.Actions, best.setBootstrapFlag("1", why))
	}
	for _, r := range marked {
		p.Actions = append(p.Actions, r.setBootstrapFlag("0", "only one node may have safe_to_bootstrap: 1"))
	}
	if !best.safe() || len(marked) > 0 {
		p.Kind = analyze.Edit
	}

	p.Actions = slices.Concat(p.Actions, plans.Bootstrapping(best.host(), plans.Committed(uint64(best.seqno))))
	for _, r := range others {
		p.Actions = append(p.Actions, do.Start{Later: true,
			Why: "start one node at a time, and wait until wsrep_local_state_comment is Synced"}.On(r.host()))
	}
	p.Actions = append(p.Actions, do.Settle{Later: true, Why: plans.Settled}.On(best.host()))

	return p
}

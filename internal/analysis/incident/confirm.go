package incident

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/health"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/previous"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A Comparison compares the history of a node during the outage with that of a node now. It
// returns nil if it cannot, as when only a report of the outage is at hand.
type Comparison func(before, now string) *analyze.Section

// A confirmation checks one cluster against the analysis of its outage.
type confirmation struct {
	before  *previous.Cluster
	now     *analyze.Cluster
	servers []*analyze.Node    // the nodes of now that hold data
	earlier []*analyze.Node    // the nodes of the outage, if more than its report is at hand
	runs    []nodestate.Record // of the scripts since the outage
	lost    []string
	compare Comparison

	earlierFindings []analyze.Finding // on the nodes of earlier
}

// Confirm checks that a cluster has recovered as the analysis of its outage planned: it is
// healthy, and its history contains the data that the plan keeps. It replaces the cluster's
// incident by that of the outage, and, on success, its answer.
func Confirm(c *analyze.Cluster, before *previous.Cluster, lost []string, compare Comparison, earlier ...analyze.Cluster) {
	k := &confirmation{before: before, now: c, compare: compare}
	for _, e := range earlier {
		k.earlier, k.earlierFindings = append(k.earlier, e.Nodes...), append(k.earlierFindings, e.Findings...)
	}
	k.servers = lists.Where(c.Nodes, func(n *analyze.Node) bool { return n.Role != "arbitrator" && !n.Observed.IsAuxiliary })
	x := analyze.Incident{Decision: "Plan: " + prose.Ended(before.Answer.Headline)}
	if before.Incident != nil {
		x = *before.Incident
	}
	k.runs = runsAfter(c, x.Outages)
	k.lost = slices.Concat(lost, analyze.Gather(k.runs, func(r nodestate.Record) []string { return r.Lost }))
	planned := answer.StoredLosses(before.Answer.Loses)

	plan, kept := k.followedPlan()
	if plan != nil && k.wasDecidedLater() {
		x.Decision = keptData(plan.Base, "")
		planned = answer.StoredPlanLosses(plan)
	} else if plan != nil && before.Answer.Kind == analyze.Wait { // its loss was unknown only for the time of the wait
		planned = answer.StoredPlanLosses(plan)
	}

	if kept.problem+kept.unknown != "" {
		c.Answer.Loses = answer.UnconfirmedLosses()
	}

	gaps := k.checkHealth(kept)
	if problems := append(gaps.Failed().Clauses(), k.otherProblems()...); len(problems) > 0 {
		x.Loss = prose.Ended(prose.Sentence(answer.AcceptedLosses(k.runs)))
		x.Recovery = &analyze.RecoveryCheck{Text: "The recovery is NOT confirmed: " + prose.Ended(strings.Join(problems, "; "))}
		k.withdrawHealthy(kept)
	} else {
		plans := lists.Map(before.Plans, func(p previous.Plan) string { return p.ID })
		loses := answer.Outcome{Planned: planned, Plans: plans, Runs: k.runs, WasDecidedLater: k.wasDecidedLater(), WasCompared: kept.isProven()}.Losses()
		if kept.unknown != "" {
			loses = answer.UnconfirmedLosses()
		}
		x.Loss = prose.Ended(prose.Sentence(loses.Text))
		x.Recovery = &analyze.RecoveryCheck{
			Confirmed: len(gaps) == 0, PositionsOnly: !kept.isProven(), Unseen: gaps.OfMembers().String(),
			Text: k.success(kept, gaps.OfMembers()) + k.duration(x.Outages),
		}
		c.Answer = analyze.Answer{Kind: analyze.Fine, Headline: x.Recovery.Text, Loses: loses}
		x.Recovery.NeedsRows = k.needsRows(kept)

		// A recovery changes the verdict, and may change the UUID of a node.
		c.Plans, c.Findings = nil, lists.Where(c.Findings, func(f analyze.Finding) bool { return f.ID != "LWX004" && f.ID != "LWX026" })
	}
	summarize(c, &x)
	c.Incident = &x
}

// withdrawHealthy corrects an answer that was made without the earlier analysis, and found nothing to recover.
func (k *confirmation) withdrawHealthy(kept keptHistory) {
	c := k.now
	if len(c.Plans) == 0 {
		return
	}

	// An answer with a lead or a step has more to say than that.
	p := &c.Plans[0]
	running := lists.Where(k.servers, func(n *analyze.Node) bool { return n.Observed.IsUp() })
	isIdle := p.Kind == analyze.Begin && len(p.Commands) == 0 && len(c.Answer.Parts.Causes)+len(c.Answer.Parts.First) == 0
	isWrong := p.Kind == analyze.Fine || isIdle && kept.problem != ""
	if !isWrong || len(running) == 0 {
		return
	}

	state := prose.Verb(len(running), "A server is up on ", "Servers are up on ") + prose.Join(prose.Shortened(lists.Map(running, nameOf)))
	advice := prose.If(kept.problem != "", "Check the data for the last writes before the outage, and keep all earlier copies and backups")
	title := state + prose.If(advice != "", ". %s", advice)

	c.Answer.Kind, c.Answer.Headline = analyze.Begin, title
	c.Answer.Parts = analyze.AnswerParts{State: []string{state + "."}, Do: advice, Decision: title}
	p.Kind = analyze.Begin
	p.Retitle(title)
}

// wasDecidedLater reports whether the earlier answer left the plan open: it asked for a side, or for members that a script then declared lost.
func (k *confirmation) wasDecidedLater() bool {
	kind := k.before.Answer.Kind
	return kind == analyze.Choose || kind == analyze.Wait && len(k.runs) > 0
}

// wasServer reports whether a node of the earlier report stands for a host. A backup beside its single server has no outage.
func (k *confirmation) wasServer(n previous.Node) bool {
	if k.before.Incident == nil || len(k.now.Sources) == 0 {
		return true
	}
	return slices.ContainsFunc(k.before.Incident.Outages, func(o analyze.Outage) bool { return o.Node == n.Name })
}

// checkHealth applies the rule for a healthy cluster.
func (k *confirmation) checkHealth(kept keptHistory) health.Gaps {
	evidence := health.Cluster{Members: analyze.HealthEvidence(k.servers...), Absent: k.absentMembers(), IsHistoryUnseen: !kept.isProven()}
	evidence.HasDifferentRows = analyze.HaveDifferentRows(k.servers)
	if k.now.Unread == nil && (len(k.now.Histories) > 1 || k.now.Answer.Kind == analyze.Choose) {
		evidence.BrokenHistory = []string{"the nodes are not in one history"}
	}
	if kept.problem != "" {
		evidence.BrokenHistory = append(evidence.BrokenHistory, kept.problem)
	}
	return evidence.Check()
}

// absentMembers names the members, of now or of the outage, that were neither collected nor declared lost.
func (k *confirmation) absentMembers() []string {
	absent := lists.Where(k.now.Verdict.Missing, func(name string) bool { return !slices.Contains(k.lost, name) })
	for _, n := range lists.Where(k.before.Nodes, k.wasServer) {
		present := slices.ContainsFunc(k.now.Nodes, func(x *analyze.Node) bool { return x.Name == n.Name })
		if !present && len(k.now.Verdict.Missing) == 0 && !slices.Contains(k.lost, n.Name) && !slices.Contains(k.lost, n.Identity.Address) {
			absent = append(absent, n.Name)
		}
	}
	return absent
}

// otherProblems returns the signs of an unfinished recovery that the state of the servers does not show.
func (k *confirmation) otherProblems() (problems []string) {
	add := func(nodes []*analyze.Node, one, many string) {
		if len(nodes) > 0 {
			problems = append(problems, prose.Join(prose.Shortened(lists.Map(nodes, nameOf)))+" "+prose.Verb(len(nodes), one, many))
		}
	}

	held := lists.Where(k.now.Nodes, func(n *analyze.Node) bool { return len(n.Observed.Holds()) > 0 })
	add(held, "is held or masked, and would not start at a boot", "are held or masked, and would not start at a boot")
	add(lists.Where(k.servers, k.showsNoService), "is not known to be serving", "are not known to be serving")
	add(lists.Where(k.servers, k.hasMalformedDatabase), "has a malformed database", "have malformed databases")
	problems = append(problems, k.damagedTables()...)
	if k.now.Unread != nil {
		problems = append(problems, "not every file was read")
	}
	if ids := k.errorsWithSteps(); len(ids) > 0 {
		problems = append(problems, "the steps for "+prose.Join(ids)+" remain to be done")
	}
	return problems
}

// errorsWithSteps returns the errors of a cluster that serves on all nodes and still has steps to take, such as the removal
// of a forced bootstrap. A confirmation would hide those steps.
func (k *confirmation) errorsWithSteps() []string {
	hasSteps := len(k.now.Plans) > 0 && len(k.now.Plans[0].Commands) > 0
	if !hasSteps || slices.ContainsFunc(k.servers, func(n *analyze.Node) bool { return !n.Observed.Serves() }) {
		return nil
	}

	errors := lists.Where(k.now.Findings, func(f analyze.Finding) bool { return f.Level() == analyze.Error })
	return lists.Distinct(errors, func(f analyze.Finding) string { return f.ID })
}

// hasMalformedDatabase reports whether SQLite's check has found damage, which the server logs only once a query reads it.
func (k *confirmation) hasMalformedDatabase(n *analyze.Node) bool {
	return slices.ContainsFunc(k.now.Findings, func(f analyze.Finding) bool { return f.Node == n.Name && f.ID == "LWC111" })
}

func nameOf(n *analyze.Node) string { return n.Name }

// showsNoService reports whether only a process speaks for a server: neither a reply, nor its log, nor a position
// that has grown since the outage, which takes a quorum.
func (k *confirmation) showsNoService(n *analyze.Node) bool {
	if !n.Observed.MayServe() || n.Observed.State() != "" {
		return false
	}
	return slices.ContainsFunc(k.before.Nodes, func(old previous.Node) bool {
		term, index := uint64(old.Position.Term), uint64(old.Position.Index)
		return n.Position.Term < term || n.Position.Term == term && n.Position.Index <= index
	})
}

func (k *confirmation) place(index uint64) string { return k.now.Units.Place(index) }

// needsRows reports whether a comparison of the running members can add to what is known.
func (k *confirmation) needsRows(kept keptHistory) bool {
	return !kept.isProven() && !kept.hasEqualRows && len(k.now.Comparable) == len(k.servers)
}

// success words a recovery that nothing contradicts. unseen are the facts about the servers that could not be checked.
func (k *confirmation) success(kept keptHistory, unseen health.Gaps) string {
	opening, verb, closing := "The recovery is confirmed", "serve", ""
	if len(unseen) > 0 {
		opening, verb = "The data is back, but the service was not fully checked", "run"
		closing = " " + unseen.String() + ": check that clients can write."
	}

	lowest := slices.Min(lists.Map(k.servers, func(n *analyze.Node) uint64 { return n.Position.Index }))
	state := fmt.Sprintf("%s %s in one history, at %s or later",
		prose.Join(prose.Shortened(lists.Map(k.servers, nameOf))), prose.Verb(len(k.servers), verb+"s", verb), k.place(lowest))
	if kept.source != "" {
		return fmt.Sprintf("%s: %s. It continues from %s.%s", opening, state, kept.source, closing)
	}
	if kept.isProven() {
		return fmt.Sprintf("%s: %s. It contains the history of %s up to %s.%s", opening, state, kept.base, k.place(kept.index), closing)
	}

	const notCompared = "The service is back, but its data was not compared: "
	if kept.unknown != "" {
		return fmt.Sprintf(notCompared+"%s. %s. Look up the last writes before the outage.%s", state, prose.Sentence(kept.unknown), closing)
	}
	if k.needsRows(kept) {
		return fmt.Sprintf(notCompared+"%s. Positions do not prove that the members have the data of %s, so compare their rows.%s", state, kept.base, closing)
	}
	if kept.hasEqualRows {
		return fmt.Sprintf(notCompared+"%s. All members have the same rows, but nothing shows that %s has kept its data of %s. "+
			"Look up the last writes before the outage.%s", state, kept.base, k.place(kept.index), closing)
	}
	if kept.needsQuiet {
		return fmt.Sprintf(notCompared+"%s. Its transactions could not be counted back to the tables of %s. "+
			"If clients are writing, pause them and collect again; otherwise look up the last writes before the outage.%s", state, kept.base, closing)
	}
	return fmt.Sprintf(notCompared+"%s. %s was at %s; only the positions%s could be compared, "+
		"and those do not prove the data. To compare the data, copy a stopped node, and run: lastwrite diff%s OLD_COPY NEW_COPY.%s",
		state, kept.base, k.place(kept.index), prose.If(kept.compared, " of %s", prose.Join(prose.Shortened(kept.unproven))),
		prose.If(k.now.System == "galera", " --tables"), closing)
}

// duration returns a sentence on how long all nodes were down, "" if that is not known. The first
// host that was collected serving gives an upper bound.
func (k *confirmation) duration(outages []analyze.Outage) string {
	since := downSince(k.now.Nodes, outages)
	var spans []time.Duration
	for _, n := range k.servers {
		if read := n.Observed.Facts.ReadAt(); !read.IsZero() && !since.IsZero() {
			spans = append(spans, read.Sub(since))
		}
	}
	if len(spans) == 0 || slices.Min(spans) <= 0 {
		return ""
	}
	minutes := int(slices.Min(spans).Minutes()) + 1
	return fmt.Sprintf(" All nodes were down for at most %d h %d min.", minutes/60, minutes%60)
}

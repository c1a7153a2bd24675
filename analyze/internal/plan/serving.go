package plan

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/health"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

func nodeNames(nodes []*analyze.Node) string {
	return prose.Join(lists.Map(nodes, func(n *analyze.Node) string { return n.Name }))
}

// AskToWait returns the draft that leaves starts and transfers in progress alone, and false if there are none. The nodes need their Status.
func AskToWait(base string, nodes []*analyze.Node) (Draft, bool) {
	if outdated := lists.Where(nodes, func(n *analyze.Node) bool { return n.Observed.IsOutdated }); len(outdated) > 0 {
		return askToCollectAgain(base, nodeNames(outdated)), true
	}

	busy := lists.Where(nodes, func(n *analyze.Node) bool { return n.Status.IsInProgress() })
	names := nodeNames(busy)
	d := Ask("wait", "Wait until any state transfer has ended and the start of "+names+" is complete, then analyze again", "a start is still in progress")
	d.Base, d.Sought = base, true
	d.Never = []analyze.Command{{Why: "stop " + names + " while data arrives: the transfer would start again from the beginning"}}
	d.addEarlierCauses(busy)
	if stalled := lists.Where(busy, func(n *analyze.Node) bool { return n.Status.IsStalled() }); len(stalled) > 0 {
		if len(stalled) == len(busy) {
			d.Title.Lead, d.Never = "Find out whether "+names+" is busy or hangs", nil
		}
		hosts := strings.Join(lists.Map(stalled, func(n *analyze.Node) string { return n.Name }), ", ")
		d.Preface = []analyze.Command{{Node: hosts, Does: "watch the server's process", Run: analyze.Task("While it uses CPU or disk, wait. " +
			"Otherwise read the logs of the other members, and restart it with verbose logging" + recovery.StopAdvice(stalled...) +
			". Then collect and analyze again.")}}
	}
	return d, len(busy) > 0
}

func askToCollectAgain(base, outdated string) Draft {
	d := Ask("collect-again", "Collect all nodes and analyze again: "+outdated+" may have joined by now", "the cluster changed while it was read")
	d.Base, d.Sought = base, true
	d.Never = []analyze.Command{recovery.Never("stop or change " + outdated + " before you have collected again")}
	return d
}

// addEarlierCauses keeps a draft from advising a wait that cannot end well.
func (d *Draft) addEarlierCauses(busy []*analyze.Node) {
	doubted := lists.Where(busy, func(n *analyze.Node) bool { return n.Status.UnrefutedCause() != nil })
	for _, n := range doubted {
		cause := n.Status.UnrefutedCause()
		d.Preface = append(d.Preface, recovery.FixUnlessDone(cause.Node, cause.Fix))
	}
	if len(doubted) > 0 {
		d.Title.Lead = "Fix that cause now, unless that was done: otherwise this start fails too. " + d.Title.Lead
	}

	doomed := lists.Where(busy, func(n *analyze.Node) bool { return n.Status.IsDoomed() })
	others := lists.Where(busy, func(n *analyze.Node) bool { return !n.Status.IsDoomed() })
	switch {
	case len(doomed) == 0:
	case len(others) == 0:
		d.Title.Lead, d.Never = "Waiting does not help: this start cannot succeed. Stop the server on "+nodeNames(doomed)+", and start it again after the fix", nil
	default: // a stop during another transfer could cost the quorum
		d.Title.Suffix = ". The start of " + nodeNames(doomed) + " will fail, and only one after the fix can succeed"
	}
}

// SetIdleTitle completes the draft for a serving cluster in which no analyzed node has to be started. absent are its other members.
func (d *Draft) SetIdleTitle(up []*analyze.Node, absent []string) {
	d.Witnesses = lists.Map(up, (*analyze.Node).WitnessPremise)
	evidence := health.Cluster{Members: analyze.HealthEvidence(up...), Absent: absent, IsHistoryUnseen: !d.isOneHistory()}
	evidence.HasDifferentRows = analyze.HaveDifferentRows(up)
	if replaced := lists.Where(up, (*analyze.Node).HasLostHistory); len(replaced) > 0 {
		evidence.BrokenHistory = []string{"an SST has replaced the history of " + nodeNames(replaced)}
	}
	for _, p := range d.Problems {
		if p.Impact.IsEarlier && p.Impact.LossUnknown != "" {
			evidence.EarlierLosses = append(evidence.EarlierLosses, p.Impact.LossUnknown)
		}
	}

	gaps := evidence.Check()
	errors := lists.Where(d.Problems, func(p check.Problem) bool { return p.Severity == analyze.Error })
	if len(gaps) == 0 && len(errors) == 0 {
		d.Kind, d.Never = analyze.Fine, nil
		d.Title = Title{Lead: "There is nothing to recover"}
		d.Title.Tell("The cluster is healthy: it is up on " + nodeNames(up))
		return
	}

	// The steps for an error that no plan repairs may need a restart or a restore.
	hasOwnSteps := slices.ContainsFunc(errors, func(p check.Problem) bool { return p.Remedy == "" })
	mayRestartServing := slices.ContainsFunc(gaps.In(health.HasRoom), func(g health.Gap) bool { return g.RestartIf != "" })
	mayNeedStop := hasOwnSteps || mayRestartServing || len(gaps.Failed().In(health.IsIntact, health.HasSameRows, health.ContinuesHistory)) > 0
	if mayNeedStop && !isChangingSchema(up) {
		d.Never = []analyze.Command{{Why: "stop a server or force a new cluster, unless the steps for an error say so"}}
	}

	if state, advice := idleAdvice(gaps, up, len(errors) > 0); advice != "" {
		d.Title.Suffix = ""
		d.Title.Remark(state)
		d.Title.Suffix = ". " + advice
	}
}

// gapsOf says what is not known of the members, as a sentence that follows their names.
func gapsOf(gaps health.Gaps, up []*analyze.Node) string {
	return gaps.OfMembers().About(lists.Map(up, func(n *analyze.Node) string { return n.Name })...)
}

// idleAdvice words the most urgent reason why a serving cluster is not called healthy. Both are "" if a finding leads the headline with that.
func idleAdvice(gaps health.Gaps, up []*analyze.Node, hasErrors bool) (state, advice prose.Text) {
	full, cutOff := gaps.Fixable().In(health.HasRoom), gaps.Fixable().In(health.Answers, health.HasQuorum)
	absent, lost := gaps.In(health.IsPresent).Members(), analyze.DeclaredLost(up)
	behind, closed := gaps.In(health.KeepsUp), gaps.In(health.TakesQueries)
	desynced := gaps.In(health.IsSynced)

	switch {
	case len(full) > 0:
		return "", "Free disk space on " + prose.Join(full.Members()) + ", then collect again"
	case len(cutOff) > 0:
		return cutOff.String(), "Check the network" + prose.If(len(cutOff.In(health.Answers)) > 0, ", and whether the server hangs")
	case len(gaps.In(health.Commits)) > 0:
		return "", "Collect again once commits continue"
	case len(gaps.In(health.HasSameRows)) > 0:
		return "", "Decide which side has the right data, and give the other side a full copy"
	case len(closed) > 0:
		return "", "Set wsrep_reject_queries to NONE on " + prose.Join(closed.Members())
	case len(gaps.In(health.IsInService)) > 0:
		return "", "End the maintenance of " + prose.Join(gaps.In(health.IsInService).Members())
	case len(gaps.In(health.HasWriter)) > 0:
		return "", "Turn read_only off on the member that is to take the writes"
	case len(absent) > 0 && len(lost) > 0:
		return "", "The recovery declared " + prose.Join(lost) + " lost: do not start a server on " + prose.Verb(len(lost), "its", "their") + " old data" +
			prose.If(len(absent) > len(lost), ". Any other member that is down needs a normal start")
	case len(absent) > 0:
		return "", "The data of " + prose.Join(absent) + " was not analyzed. A member that is down needs a normal start"
	case len(desynced) > 0 && !hasErrors:
		return desynced.String(), "Keep clients away from " + prose.Join(desynced.Members()) + ". If a backup is running there, let it finish. " +
			"Otherwise end the session that holds a lock, such as FLUSH TABLES WITH READ LOCK, or turn wsrep_desync off. Then collect again"
	case len(behind) > 0 && !hasErrors:
		return behind.String(), "Collect again in a minute"
	case len(gaps.Failed()) > 0:
		return "", ""
	case hasErrors:
		return "", "Fix the errors below before the next restart"
	case len(gaps.In(health.HasEarlierWrites)) > 0: // the loss statement has the reason
		return "", "Check that the data has the last writes before the outage"
	case len(gaps.OfMembers()) > 0:
		return gapsOf(gaps, up), "If clients can write, there is nothing to recover"
	}
	return "", prose.Sentence(gaps.String()) + ": compare them with lastwrite diff"
}

func (d *Draft) isOneHistory() bool {
	return !slices.ContainsFunc(d.Nodes, func(n Node) bool {
		isDoubted := slices.ContainsFunc(n.Comparison.Premises, func(p analyze.Premise) bool { return !p.Holds() })
		return n.Name != d.Base && (n.Comparison.Relation != Contained || isDoubted)
	})
}

package answer

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/catalog"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// Explain says what happened, and why the plan departs from the vendor's guide. It follows the incident and its confirmation.
func Explain(c *analyze.Cluster) {
	a := &c.Answer
	markDecisive(c)
	a.Happened, a.Parts.TellsWhatHappened = happened(c)
	a.Reason = departure(c)
	if faults := faultsBesideService(c); faults != "" {
		a.Headline = prose.Paragraph(faults, a.Headline)
	}
	a.Parts.Causes = withAccount(c)
	for _, n := range c.Nodes {
		if ending, ok := endingOf(c, n); ok {
			n.Ended = runEnds[ending]
		}
	}

	// A program that reads only the headline must not see "healthy" after a recovery that lost data.
	if c.Incident != nil && c.Incident.Recovery.HasFailed() {
		a.Headline = prose.Paragraph(a.Happened, a.Headline)
	}
}

// faultsBesideService says why a plan touches some nodes of a cluster that serves, "" if its headline begins with a cause already.
func faultsBesideService(c *analyze.Cluster) string {
	isConfirmation := c.Incident != nil && c.Incident.Recovery != nil
	isTold := len(c.Answer.Parts.Causes) > 0 || c.Answer.Parts.TellsWhatHappened || isConfirmation
	if isTold || !c.Answer.Kind.HasPlan() || !slices.ContainsFunc(c.Nodes, isUp) {
		return ""
	}
	return describeAccounts(c, lists.Where(nodeAccounts(c), func(a account) bool { return !slices.Contains(endingOrder, a.predicate) }))
}

// happened returns the first account that the evidence supports, from the most to the least specific.
func happened(c *analyze.Cluster) (text string, isInHeadline bool) {
	parts := &c.Answer.Parts
	switch {
	case c.Incident != nil && c.Incident.Recovery != nil:
		return c.Incident.Recovery.Text, true
	case c.FromText:
		return prose.FirstSentence(c.Answer.Headline), true
	case c.Unread != nil:
		return c.Unread.Summary, true
	case c.IsLoneRestore():
		return whyRestored(c.Nodes[0].BackupSet), false
	case divergence(c) != "":
		return divergence(c), false
	case parts.Account != "":
		return parts.Account, true
	}

	if accounts := nodeAccounts(c); len(accounts) > 0 {
		return describeAccounts(c, accounts), false
	}
	if len(parts.Causes) > 0 {
		return parts.Causes[0].Text, true
	}
	return cmp.Or(firstError(c), noAccount(c)), false
}

// whyRestored is the account of an input that consists of backups. set may be nil.
func whyRestored(set *analyze.BackupSet) string {
	switch {
	case set.DescribeDamage() != "":
		return set.DescribeDamage()
	case set != nil && set.HasTarget:
		return "A restore to a chosen point was requested."
	}
	return "The analyzed data is a backup, not the last state of a server."
}

// splitBrains are the errors that prove writes on two sides of one history.
var splitBrains = []string{"LWC042", "LWG015", "LWM029", "LWW020"}

// divergence tells of nodes that do not share one history, "" if they do.
func divergence(c *analyze.Cluster) string {
	differences := errorsWithID(c, splitBrains...)
	switch {
	case len(c.Sides) > 1:
		first := slices.Min(lists.Map(c.Sides, func(s analyze.ForkSide) uint64 { return s.First }))
		return "Split brain: the nodes have different writes from " + c.Units.Place(first) + " on."
	case len(differences) > 0 && !slices.ContainsFunc(differences, func(f analyze.Finding) bool { return !f.IsOneHistory }):
		return "" // their leads have the cause
	case len(differences) > 0:
		return "Split brain: the nodes have different writes" + prose.If(sidesOf(c) != "", " (%s)", sidesOf(c)) + "."
	case c.Answer.Kind == analyze.Choose && len(c.Histories) > 1:
		return "The nodes have different histories" + prose.If(sidesOf(c) != "", " (%s)", sidesOf(c)) + "."
	}
	return ""
}

// sidesOf names the nodes of two histories, "" if there are more, or too many nodes. A common ancestor is on neither side.
func sidesOf(c *analyze.Cluster) string {
	if len(c.Histories) != 2 || len(c.Nodes) > prose.MostNamed || len(c.Nodes) < 3 {
		return ""
	}

	var sides []string
	for i, h := range c.Histories {
		own := lists.Where(h.Nodes, func(name string) bool { return !slices.Contains(c.Histories[1-i].Nodes, name) })
		if len(own) == 0 {
			return ""
		}
		sides = append(sides, nameList(own))
	}
	if len(c.Plans) > 0 && !slices.Contains(c.Histories[0].Nodes, c.Plans[0].Base) { // as in the headline
		slices.Reverse(sides)
	}
	return sides[0] + " against " + sides[1]
}

// An account is the fault of a node, or the end of its last run.
type account struct {
	node string
	predicate
}

// mostClauses is how many different accounts one sentence has.
const mostClauses = 3

// nodeAccounts returns the accounts that explain an outage, faults first.
func nodeAccounts(c *analyze.Cluster) []account {
	var faults, endings []account
	for _, n := range c.Nodes {
		if p, ok := faultOf(c, n); ok {
			faults = append(faults, account{n.Name, p})
		} else if p, ok := endingOf(c, n); ok {
			if p == stoppedCleanly && hasFailed(n) { // its last start is told too, and did not end so
				p = stoppedEarlier
			}
			endings = append(endings, account{n.Name, p})
		}
	}

	// A Raft cluster restarts by itself after a crash, so only a fault or an error explains the outage.
	if !c.Units.Seqnos && (len(faults) > 0 || firstError(c) != "") {
		endings = lists.Where(endings, func(a account) bool { return a.predicate == isRunning })
	}
	if slices.ContainsFunc(endings, func(a account) bool { return a.predicate == crashedOrCopied }) {
		for i := range endings {
			if endings[i].predicate == crashed { // one clause holds for both
				endings[i].predicate = crashedOrCopied
			}
		}
	}
	slices.SortStableFunc(endings, func(a, b account) int {
		return cmp.Compare(slices.Index(endingOrder, a.predicate), slices.Index(endingOrder, b.predicate))
	})
	return slices.Concat(faults, endings)
}

// describeAccounts has a clause for each group of nodes with the same account. It is "" if there is none.
func describeAccounts(c *analyze.Cluster, accounts []account) string {
	groups := lists.GroupBy(accounts, func(a account) string { return a.one })
	clauses := lists.Map(groups[:min(len(groups), mostClauses)], func(same []account) string {
		return subjectOf(c, lists.Map(same, func(a account) string { return a.node })) + " " + prose.Verb(len(same), same[0].one, same[0].many)
	})
	return prose.Ended(strings.Join(clauses, "; "))
}

// subjectOf names some nodes at the start of a clause.
func subjectOf(c *analyze.Cluster, nodes []string) string {
	analyzed := prose.If(len(c.Verdict.Missing) > 0, "analyzed ")
	switch {
	case c.IsSingleServer() && len(c.Nodes) == 1:
		return "The server"
	case len(nodes) < len(c.Nodes) || len(nodes) == 1 || c.IsSingleServer():
		return nameList(nodes)
	case len(nodes) == 2:
		return "Both " + analyzed + "nodes"
	}
	return fmt.Sprintf("All %d %snodes", len(nodes), analyzed)
}

func nameList(nodes []string) string {
	return prose.Join(prose.Shortened(lists.Map(slices.Sorted(slices.Values(nodes)), prose.Name)))
}

// A predicate completes a clause about one node, or about several.
type predicate struct{ one, many string }

var (
	stoppedCleanly  = predicate{"stopped cleanly", "stopped cleanly"}
	stoppedEarlier  = predicate{"had stopped cleanly before", "had stopped cleanly before"}
	leftCluster     = predicate{"left the cluster", "left the cluster"}
	crashed         = predicate{"crashed", "crashed"}
	crashedOrCopied = predicate{"crashed, or was copied while running", "crashed, or were copied while running"}
	savedNoPosition = predicate{"has seqno -1 in grastate.dat, as after a crash", "have seqno -1 in grastate.dat, as after a crash"}
	savedPosition   = predicate{"has a seqno in grastate.dat, as after a clean stop", "have a seqno in grastate.dat, as after a clean stop"}
	closedLog       = predicate{"has no open segment, as after a clean stop", "have no open segment, as after a clean stop"}
	isRunning       = predicate{"is running", "are running"}

	endingOrder = []predicate{stoppedCleanly, stoppedEarlier, savedPosition, closedLog, leftCluster, crashed, crashedOrCopied, savedNoPosition, isRunning}
)

var runEnds = map[predicate]analyze.RunEnd{
	stoppedCleanly: analyze.EndedCleanly, savedPosition: analyze.SeemsEndedCleanly, closedLog: analyze.SeemsEndedCleanly,
	crashed: analyze.EndedInCrash, crashedOrCopied: analyze.SeemsEndedInCrash, savedNoPosition: analyze.SeemsEndedInCrash,
	leftCluster: analyze.EndedOutside,
}

// signsOfShutdown words the endings that point to a clean stop. Only the first proves one.
var signsOfShutdown = map[analyze.Ending]predicate{
	analyze.EndingClean:         stoppedCleanly,
	analyze.EndingSavedPosition: savedPosition,
	analyze.EndingClosedLog:     closedLog,
}

// endingOf returns how the last run of a node ended. ok is false if neither its files nor its log show that, or if they disagree.
func endingOf(c *analyze.Cluster, n *analyze.Node) (_ predicate, ok bool) {
	seen := &n.Observed
	switch {
	case c.IsSourceOnly(n), n.BackupSet != nil, n.Role == "arbitrator":
		return predicate{}, false
	case n.Running || seen.IsUp():
		return isRunning, true
	case seen.Running: // its start has changed the files, and the headline says why it does not complete
		return predicate{}, false
	}

	sign, looksClean := signsOfShutdown[n.Ending]
	switch outageKind(c, n) {
	case analyze.OutageCrash:
		return crashed, !looksClean
	case analyze.OutageShutdown:
		return stoppedCleanly, n.Ending != analyze.EndingUnclean
	case analyze.OutageLeft:
		return leftCluster, true
	}

	switch n.Ending {
	case analyze.EndingUnclean: // only its host tells a killed server from one that runs
		if seen.Stopped {
			return crashed, true
		}
		return crashedOrCopied, true
	case analyze.EndingNoPosition:
		return savedNoPosition, true
	}
	return sign, looksClean && seen.State() != analyze.StateServing && seen.State() != analyze.StateNoQuorum
}

func outageKind(c *analyze.Cluster, n *analyze.Node) analyze.OutageKind {
	if c.Incident == nil {
		return analyze.OutageUnknown
	}
	return lists.First(c.Incident.Outages, func(o analyze.Outage) bool { return o.Node == n.Name }).Kind
}

// firstError returns the title of the first error as a sentence, "" if there is none.
func firstError(c *analyze.Cluster) string {
	f := lists.First(c.Findings, func(f analyze.Finding) bool { return f.Level() == analyze.Error })
	title, _, _, _ := catalog.Catalog{}.Lookup(f.ID)
	return prose.Ended(cmp.Or(f.Title, title))
}

func noAccount(c *analyze.Cluster) string {
	isOnlyExcerpts := !slices.ContainsFunc(c.Nodes, func(n *analyze.Node) bool { return !n.IsExcerpt })
	if isOnlyExcerpts {
		return "The input has no data files, and does not show what happened."
	}
	return "The files do not show how the " + prose.Either(len(c.Nodes) == 1 || c.IsSingleServer(), "server", "servers") + " stopped."
}

// errorsWithID returns the errors of a cluster that have one of some IDs.
func errorsWithID(c *analyze.Cluster, ids ...string) []analyze.Finding {
	return lists.Where(c.Findings, func(f analyze.Finding) bool { return slices.Contains(ids, f.ID) && f.Level() == analyze.Error })
}

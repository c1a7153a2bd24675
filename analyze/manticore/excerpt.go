package manticore

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// Recognises takes the listing of a data directory, and a state file or a log
// that names searchd.
func (System) Recognises(e *analyze.Excerpt) bool {
	isNamed := (e.State != nil || e.Log != nil) && e.OfManticore()
	hasConfiguration := e.Has("manticore.json") || e.Has("manticore.json.new") || e.Has("manticore.json.old")
	return hasConfiguration || isNamed || e.HasLogOf("manticore")
}

// An excerptNode is a node of which no table was provided.
type excerptNode struct {
	*analyze.Node
	isMarkedSafe bool
}

// JudgeExcerpts says what names, sizes and grastate.dat prove.
func (System) JudgeExcerpts(list []*analyze.Excerpt, o analyze.Options) []analyze.Cluster {
	// A server without a state file may be a member of any cluster, and ahead in it.
	if slices.ContainsFunc(list, func(e *analyze.Excerpt) bool { return e.State == nil }) {
		return []analyze.Cluster{judgeExcerpts(list, o)}
	}

	var clusters []analyze.Cluster
	for _, dir := range lists.Distinct(list, func(e *analyze.Excerpt) string { return e.ClusterDir }) {
		members := lists.Where(list, func(e *analyze.Excerpt) bool { return e.ClusterDir == dir })
		clusters = append(clusters, judgeExcerpts(members, o))
	}
	return clusters
}

func judgeExcerpts(list []*analyze.Excerpt, o analyze.Options) analyze.Cluster {
	c := analyze.Cluster{System: "manticore", Product: "manticore"}

	var nodes []excerptNode
	var hosts []*recovery.Host
	var found analyze.Findings
	for _, e := range list {
		n := excerptNode{Node: e.Node("manticore", "manticore")}
		summary := n.readPosition(e)
		checkListedFiles(&found, e)
		found.Add("LWM060", e.Name, nil, "%s", summary)

		nodes = append(nodes, n)
		c.Nodes = append(c.Nodes, n.Node)
		hosts = append(hosts, recovery.ExcerptHost(e, "manticore", o.Host))
	}

	c.Findings = found.Found
	c.Plans = plan.Build(plan.AskForFiles(rankExcerpts(&c.Verdict, nodes), hosts))
	recovery.DiagnoseLogs(&c, "LWM110", list)
	return c
}

// readPosition takes the position of grastate.dat, and returns what the excerpt shows of it.
func (n *excerptNode) readPosition(e *analyze.Excerpt) (summary string) {
	view := prose.If(e.Has("gvwstate.dat"), " gvwstate.dat exists, so it is running, or went down, as a member of a cluster.")
	switch {
	case e.State == nil && e.Log != nil:
		return "Its log does not show its position." + view
	case e.State == nil:
		return "Neither its grastate.dat nor its tables were provided, so its position is unknown." + view
	}

	s := galera.ParseState("grastate.dat", e.State, int64(len(e.State)))
	n.Ending = provider.Ending(s, e.Has("gvwstate.dat"))
	switch torn := s.Unclear("uuid", "seqno"); {
	case torn != "":
		return fmt.Sprintf("%q in grastate.dat is ambiguous, so the position is unknown. Send the file again.", torn)
	case !provider.HasHistory(s):
		return "grastate.dat has no state UUID, so the position is unknown." + view
	case !provider.HasPosition(s):
		return "seqno is -1 in grastate.dat: the node was running or crashed. " +
			"Its position must be read from its tables." + view
	}

	n.Position = analyze.Position{History: s.UUID.String(), Index: uint64(s.Seqno), Bound: analyze.Exact}
	n.isMarkedSafe = provider.IsMarkedSafe(s) && s.Unclear("safe_to_bootstrap") == ""
	return fmt.Sprintf("It was stopped cleanly at %s.", prose.Seqno(s.Seqno)) + view
}

func checkListedFiles(found *analyze.Findings, e *analyze.Excerpt) {
	if e.Empty("manticore.json") || e.Lacks("manticore.json") {
		found.Add("LWM002", e.Name, e.Quote("manticore.json", ""), "manticore.json is missing or empty, so searchd "+
			"starts without its tables and clusters. Look for manticore.json.new and manticore.json.old in the "+
			"same directory.")
	}
	if e.State == nil && (e.Empty("grastate.dat") || e.Lacks("grastate.dat") && e.Has("galera.cache")) {
		found.Add("LWM005", e.Name, e.Quote("grastate.dat", ""), "grastate.dat is missing or empty, so the node "+
			"joins by SST, which replaces its tables.")
	}
}

// rankExcerpts names the most advanced nodes if all positions are known, and returns the headline.
func rankExcerpts(v *analyze.Verdict, nodes []excerptNode) string {
	const askForData = "Do not start searchd yet: the input has no tables, and does not show which node is " +
		"ahead. Analyze the data directories of all nodes."

	known := lists.Where(nodes, func(n excerptNode) bool { return n.Position.Bound == analyze.Exact })
	if len(lists.Distinct(known, func(n excerptNode) string { return n.Position.History })) > 1 {
		v.Reason = "The nodes have different histories, so their seqnos are not comparable."
		return askForData
	}

	// A crashed node may be ahead of all that stopped cleanly, and one position is no ranking.
	if len(known) < len(nodes) || len(nodes) == 1 && !nodes[0].isMarkedSafe {
		v.Reason = "No data files were provided."
		return askForData
	}

	best := slices.MaxFunc(nodes, func(a, b excerptNode) int { return cmp.Compare(a.Position.Index, b.Position.Index) })

	// A plain start of searchd can begin a new history, which counts none of the writes in the tables.
	if best.Position.Index == 0 {
		v.Reason = "Seqno 0 is the beginning of a history, and does not show what the tables had before."
		return askForData
	}

	for _, n := range lists.Where(nodes, func(n excerptNode) bool { return n.Position == best.Position }) {
		v.MostRecent = append(v.MostRecent, n.Name)
		if n.isMarkedSafe {
			best = n
		}
	}

	seqno := prose.Seqno(best.Position.Index)
	v.Decided, v.Recommended = true, best.Name
	v.Reason = fmt.Sprintf("%s stopped at %s, the highest seqno among the provided nodes.", best.Name, seqno)

	const forSteps = " The tables were not provided: for the steps, analyze the data directories."
	marked := lists.Where(nodes, func(n excerptNode) bool { return n.isMarkedSafe })
	if best.isMarkedSafe && len(marked) == 1 {
		return fmt.Sprintf("%s stopped last, at %s: bootstrap the cluster there", best.Name, seqno) + recovery.UnlessEditedOrSplit + forSteps
	}

	doubt := prose.Either(best.isMarkedSafe, "Several nodes are marked", "It is not marked")
	return recovery.ConditionalBootstrap(best.Name, len(nodes), doubt+" as the last to leave") + forSteps
}

package galera

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// decideRemnants ranks the nodes if each has stated its final position. Otherwise it asks for more evidence.
func decideRemnants(c *analyze.Cluster, nodes []*remnant, logs *logDiagnosis) {
	known := lists.Where(nodes, (*remnant).hasExactPosition)
	slices.SortStableFunc(known, func(a, b *remnant) int { return cmp.Compare(b.seqno, a.seqno) })
	objection := rankingObjection(c, nodes, known)

	for _, r := range nodes {
		f := analyze.Finding{ID: "LWG060", Node: r.Name, Detail: r.summary()}
		if objection != "" && len(logs.troubles) == 0 { // then it is all that there is
			f.Severity = analyze.Warning
		}
		c.Findings = append(c.Findings, f)
	}

	if objection == "" {
		c.Plans = plan.Build(withRemnants(logs.withCause(rankRemnants(c, known)), nodes))
		return
	}

	d := plan.AskForFiles(objection, lists.Map(nodes, (*remnant).host))
	logs.advise(&d)
	d.Preface = append(d.Preface, offerPositionRecovery(nodes)...)
	c.Plans = plan.Build(d)
}

func (r *remnant) hasExactPosition() bool { return r.ended && r.seqno >= 0 }

// isRankable reports whether the position is that of grastate.dat, or the result of --wsrep-recover. Any
// other line of a log, and any status, is a moment in a run: the text does not show what came after it.
func (r *remnant) isRankable() bool {
	return r.hasExactPosition() && !r.runs() && (r.from == "grastate.dat" || r.end.isRecovered)
}

// rankingObjection returns why the nodes cannot be ranked, as a headline, and sets the verdict's reason.
// It returns "" if they can. known are the nodes with an exact position, the highest first.
func rankingObjection(c *analyze.Cluster, nodes, known []*remnant) string {
	if slices.ContainsFunc(nodes, (*remnant).runs) {
		c.Verdict.Reason = "A status shows one server at one time, not which node is the most advanced."
		return describeStatus(nodes)
	}

	histories := map[galera.UUID][]string{}
	for _, r := range known {
		histories[r.uuid] = append(histories[r.uuid], r.Name)
	}
	if len(histories) > 1 {
		return splitRemnants(c, histories)
	}

	unknown := lists.Where(nodes, func(r *remnant) bool { return !r.hasExactPosition() })
	if len(unknown) > 0 {
		return unreadRemnants(c, known, unknown)
	}

	best := known[0]
	if objection := logObjection(c, nodes, best); objection != "" {
		return objection
	}

	logged := lists.Where(nodes, func(r *remnant) bool { return !r.isRankable() })
	if len(logged) > 0 {
		c.Verdict.Reason = "Only a log has the position of " + remnantNames(logged) + "."
		return "Do not bootstrap yet: a log does not show the present state of a node, or of the others. " +
			"Compare all nodes."
	}

	// One position is no ranking.
	if len(known) == 1 && !best.safe() {
		c.Verdict.Reason = best.Name + " is not marked as the last to leave, and no other node was provided."
		return "Do not bootstrap " + best.Name + " yet: another node may be ahead. Compare all nodes."
	}

	return ""
}

// offerPositionRecovery names the server's own way to the position that grastate.dat lacks after a crash.
func offerPositionRecovery(nodes []*remnant) []analyze.Command {
	needsRecovery := func(r *remnant) bool { return r.state != nil && r.crashed() && !r.hasExactPosition() }
	crashed := lists.Where(nodes, needsRecovery)
	if len(crashed) == 0 || slices.ContainsFunc(nodes, (*remnant).runs) {
		return nil
	}

	return []analyze.Command{recovery.RecoverPositions(remnantNames(crashed))}
}

// splitRemnants: seqnos of different histories don't compare.
func splitRemnants(c *analyze.Cluster, histories map[galera.UUID][]string) (title string) {
	var sides []string
	for u, names := range histories {
		c.Histories = append(c.Histories, analyze.History{ID: u.String(), Nodes: names, Ranking: [][]string{}})
		sides = append(sides, prose.Join(names)+" have "+u.String())
	}
	slices.SortFunc(c.Histories, func(a, b analyze.History) int { return cmp.Compare(a.ID, b.ID) })
	slices.Sort(sides)
	c.Verdict.Reason = "The nodes have different histories, so their seqnos are not comparable."
	detail := "The state UUIDs differ: " + strings.Join(sides, "; ") +
		". Two clusters were bootstrapped at different times, or a directory belongs to another cluster."
	c.Findings = append(c.Findings, analyze.Finding{ID: "LWG014", Detail: detail})
	return "Do not bootstrap yet: the nodes have different histories. Analyze the data files to see the writes of each side."
}

// unreadRemnants: some positions aren't in what was given.
func unreadRemnants(c *analyze.Cluster, known, unknown []*remnant) (title string) {
	names := lists.Map(unknown, func(r *remnant) string { return r.Name })
	if torn := lists.Where(unknown, func(r *remnant) bool { return r.torn != "" }); len(torn) > 0 {
		c.Verdict.Reason = fmt.Sprintf("%q of %s is ambiguous.", torn[0].torn, torn[0].Name)
		if len(known) > 0 {
			c.Verdict.Reason += fmt.Sprintf(" %s may be ahead of %s (%s).", torn[0].Name, known[0].Name, prose.Seqno(known[0].seqno))
		}
		names := lists.Map(torn, func(r *remnant) string { return r.Name })
		return fmt.Sprintf("Do not bootstrap yet: send grastate.dat of %s again, as a file. The text %q is ambiguous.", prose.Join(names), torn[0].torn)
	}
	if !slices.ContainsFunc(unknown, func(r *remnant) bool { return !r.partial() }) {
		c.Verdict.Reason = "Only part of grastate.dat was pasted."
		return "Do not bootstrap yet: a seqno is meaningless without its uuid. Send the complete files."
	}
	c.Verdict.Reason = fmt.Sprintf("The inputs do not show the position of %s.", prose.Join(names))
	if len(known) > 0 {
		subject := prose.Sentence(prose.Verb(len(names), "it", "they"))
		c.Verdict.Reason += fmt.Sprintf(" %s may be ahead of %s (%s).", subject, known[0].Name, prose.Seqno(known[0].seqno))
	}
	if !slices.ContainsFunc(unknown, (*remnant).crashed) {
		return "Do not bootstrap yet: these files do not show each node's position. Read the positions on every node."
	}
	return "Do not bootstrap yet: the positions of the crashed nodes are in InnoDB. Read them on every node."
}

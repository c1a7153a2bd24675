package galera

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/startlog"
	"github.com/lastwrite/lastwrite/analyze/galera/checks"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// decideRemnants ranks the nodes if each has stated its final position. Otherwise it asks for more evidence.
// remarks are sentences about the quoted lines of earlier starts.
func decideRemnants(c *analyze.Cluster, nodes []*remnant, logs *recovery.LogReading, remarks []string) {
	known := lists.Where(nodes, (*remnant).hasExactPosition)
	slices.SortStableFunc(known, func(a, b *remnant) int { return cmp.Compare(b.seqno, a.seqno) })

	isText := isOnlyText(nodes)
	objection := ""
	if !isText {
		objection = rankingObjection(c, nodes, known)
		isText = objection != "" && len(nodes) == 1 && nodes[0].Log != nil && !nodes[0].isListed()
	}

	for _, r := range nodes {
		f := analyze.Finding{ID: "LWG060", Node: r.Name, Detail: r.summary()}
		if objection != "" && !isText && len(logs.Troubles) == 0 { // then it is all that there is
			f.Severity = analyze.Warning
		}
		c.Findings = append(c.Findings, f)
	}

	switch {
	case isText:
		c.Plans = plan.Build(explainText(c, nodes, logs, remarks))
	case objection == "":
		c.Plans = plan.Build(withRemnants(withCause(rankRemnants(c, known), logs, remarks), nodes))
	default:
		c.Plans = plan.Build(draftUnranked(objection, nodes, logs, remarks))
	}
}

// isOnlyText reports whether there is nothing to rank. A status shows one server at one time, and a log neither the
// other members nor what followed its last line. Only the results of --wsrep-recover on several nodes compare.
func isOnlyText(nodes []*remnant) bool {
	hasFiles := func(r *remnant) bool { return r.State != nil || r.View != nil || r.Log == nil || r.isListed() }
	recovered := lists.Where(nodes, (*remnant).isRankable)
	return slices.ContainsFunc(nodes, (*remnant).runs) || !slices.ContainsFunc(nodes, hasFiles) && len(recovered) < 2
}

// isListed reports whether the input has the names in the node's data directory.
func (r *remnant) isListed() bool {
	return (r.Pasted || r.Has("ibdata1") || r.Has("sst_in_progress")) && slices.ContainsFunc(dataDirectoryNames, r.Has)
}

// withCause makes the fix the first step of a plan that starts servers.
func withCause(p plan.Draft, logs *recovery.LogReading, remarks []string) plan.Draft {
	switch {
	case len(logs.Troubles) == 0:
	case logs.Troubles[0].IsCertain():
		p.Title.Instruct("Fix this cause before any other step.")
		p.Title.Tell(logs.Failure())
		p.Preface = slices.Insert(p.Preface, 0, logs.Troubles[0].Remedy())
	case logs.Troubles[0].Run.State == startlog.Failed:
		p.Title.Tell(logs.Failure())
	}
	return withRemarks(p, remarks)
}

// withRemarks puts sentences on the text in front of the title.
func withRemarks(d plan.Draft, remarks []string) plan.Draft {
	for _, remark := range slices.Backward(remarks) {
		d.Title.Tell(remark)
	}
	return d
}

// draftUnranked is the answer for state files and listings that cannot be ranked.
func draftUnranked(objection string, nodes []*remnant, logs *recovery.LogReading, remarks []string) plan.Draft {
	remarks = slices.Concat(remarks, describeBareSeqnos(nodes), []string{logs.Failure()})
	d := withRemarks(plan.AskForFiles(objection, lists.Map(nodes, (*remnant).host)), remarks)

	host := nodes[0].host()
	if _, isGuess := nodes[0].shownProduct(); isGuess {
		host.Service.Client = "mysql"
	}
	d.Preface = []analyze.Command{logs.CollectRequest(host)}

	// A log or a seqno of -1 may be that of a running server.
	if slices.ContainsFunc(nodes, func(r *remnant) bool { return r.Log != nil || r.crashed() }) {
		d.Preface = append(logs.Remedies(), checkEveryStatus(host, logs.Place(host)), logs.CollectRequest(host))
		d.Never = append(d.Never, recovery.NeverDisturbPrimary())
	}

	d.Preface = append(d.Preface, offerPositionRecovery(nodes)...)
	return d
}

// describeBareSeqnos returns a sentence with the seqnos that were pasted without their UUIDs, if no node has more.
func describeBareSeqnos(nodes []*remnant) []string {
	if slices.ContainsFunc(nodes, func(r *remnant) bool { return !r.partial() }) {
		return nil
	}

	seqnos := lists.Map(nodes, func(r *remnant) string { return prose.Number(r.state.Seqno) + " for " + r.Name })
	return []string{"The text has seqno " + prose.JoinFirst(seqnos, 9) + ", but no cluster UUID."}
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

	// Galera zeroes the UUID when the data may differ from the position: during a schema change, and after a lost vote.
	if unsafe := lists.Where(nodes, (*remnant).hasZeroUUID); len(unsafe) > 0 {
		c.Verdict.Reason = "grastate.dat of " + remnantNames(unsafe) + " has a zero UUID."
		return "Do not bootstrap yet: with a zero UUID, the data of " + remnantNames(unsafe) + " may differ from its position. Analyze the data files."
	}

	best := known[0]
	if best.seqno == 0 {
		c.Verdict.Reason = "Seqno 0 is the beginning of a history, and does not show what the tables had before."
		return "Do not bootstrap yet: seqno 0 counts no write. Analyze the data files of all nodes."
	}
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

	return []analyze.Command{recovery.RecoverPositions(prose.Either(len(nodes) > 1, remnantNames(crashed), "each node"))}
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
		return "Do not bootstrap yet: seqnos compare only within one cluster UUID."
	}
	c.Verdict.Reason = fmt.Sprintf("The inputs do not show the position of %s.", prose.Join(names))
	if len(known) > 0 {
		subject := prose.Sentence(prose.Verb(len(names), "it", "they"))
		c.Verdict.Reason += fmt.Sprintf(" %s may be ahead of %s (%s).", subject, known[0].Name, prose.Seqno(known[0].seqno))
	}
	if !slices.ContainsFunc(unknown, (*remnant).crashed) {
		return "Do not bootstrap yet: these files do not show each node's position. Read the positions on every node."
	}
	return "Do not bootstrap yet: while a node runs, and after a crash, its position is only in InnoDB. Read it on every node."
}

// logObjection returns what the logs show against a bootstrap of best, as a headline; "" if nothing.
func logObjection(c *analyze.Cluster, nodes []*remnant, best *remnant) string {
	if a, b, view := divergedLogs(nodes); a != nil {
		seqno := prose.Seqno(view.Position.Seqno)
		c.Verdict.Reason = fmt.Sprintf("%s and %s were in different Primary Components at %s, so their seqnos are "+
			"not comparable.", a.Name, b.Name, seqno)
		return fmt.Sprintf("Do not bootstrap yet: the logs show a split brain between %s and %s from %s on.", a.Name, b.Name, seqno)
	}

	if ahead := lists.Where(nodes, func(r *remnant) bool { return r != best && r.hasUnsharedWrites() }); len(ahead) > 0 {
		c.Verdict.Reason = remnantNames(ahead) + " may have transactions that " + best.Name + " does not have, although its seqno is not lower."
		return "Do not bootstrap yet: analyze the data files to see the writes of each side."
	}

	if best.mayBeDamaged() {
		c.Verdict.Reason = "The last start of " + best.Name + " failed with an error that may be caused by its data."
		return fmt.Sprintf("Do not bootstrap yet: the data of %s may be damaged.", best.Name)
	}

	if absent := best.absentMembers(nodes); len(absent) > 0 && !best.safe() {
		c.Verdict.Reason = fmt.Sprintf("The last primary view of %s also had %s.", best.Name, prose.Join(absent))
		return fmt.Sprintf("Do not bootstrap yet: %s may be ahead of %s, or still running.", prose.Join(absent), best.Name)
	}
	return ""
}

// mayBeDamaged reports whether the last start failed with an error that is not known to lie outside of the data.
func (r *remnant) mayBeDamaged() bool {
	run := r.Diagnosis().Run
	if run.State != startlog.Failed || run.Error == nil || run.Cause != nil {
		return false
	}
	page := run.Error.Answer
	return !page.HasStage("connect") && !page.HasStage("transfer") && !checks.IsRefusedBootstrap(run.Error.Text)
}

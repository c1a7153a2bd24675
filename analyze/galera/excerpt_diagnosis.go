package galera

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/docs/messages"
)

// A logDiagnosis is what the logs of a cluster show about its servers.
type logDiagnosis struct {
	nodes    []*remnant
	troubles []recovery.Trouble
	remarks  string     // for the headline: what earlier starts and the status show
	serving  []*remnant // their logs end in a Primary Component
	waiting  []*remnant // their logs end without quorum
	failed   []*remnant // their last start failed, or they aborted
	joining  []*remnant // their logs end in a state transfer, without an error
}

func remnantNames(nodes []*remnant) string {
	return prose.Join(lists.Map(nodes, func(r *remnant) string { return r.Name }))
}

// diagnoseLogs reads the logs of the nodes and of their donors' backups, and adds their failures as findings.
func diagnoseLogs(c *analyze.Cluster, nodes []*remnant, backups []*analyze.Excerpt) *logDiagnosis {
	d := &logDiagnosis{nodes: nodes}
	d.remarks = strings.TrimSpace(reportHistory(c, nodes) + " " + strings.Join(lists.Map(nodes, (*remnant).unsyncedState), " "))
	excerpts := append(lists.Map(nodes, func(r *remnant) *analyze.Excerpt { return r.Excerpt }), backups...)
	all := recovery.Troubles(excerpts)
	hasFailed := slices.ContainsFunc(all, func(t recovery.Trouble) bool { return t.IsOwn() && !t.Run.IsBackup })
	for _, t := range all {
		// A server that came up has survived its earlier errors.
		hasSurvived := t.Run.State != messages.UnknownState && t.Run.State != messages.NonPrimary && !t.Quote.Answer.Persists
		if !t.IsOwn() && t.Cause == nil && hasSurvived {
			continue
		}
		// The joiner's own cause is more exact than what its peers saw of it.
		if !t.IsOwn() && t.Cause != nil && slices.ContainsFunc(d.troubles, recovery.Trouble.IsCertain) {
			continue
		}
		for _, f := range t.Findings("LWG110", excerpts) {
			if t.Run.IsBackup && len(backups) > 0 {
				f.Node = ""
			}
			c.Findings = append(c.Findings, f)
		}
		if t.Run.State != messages.NonPrimary || t.Cause != nil || hasFailed {
			d.troubles = append(d.troubles, t)
		}
	}
	for _, r := range nodes {
		switch state := r.logState(); {
		case r.runs():
		case r.mayServe(nodes):
			d.serving = append(d.serving, r)
		case state == messages.NonPrimary && !r.ended:
			d.waiting = append(d.waiting, r)
		case state == messages.NonPrimary, r.Log == nil, r.IsBackupLog():
		case r.Diagnosis().Run.Error != nil:
			d.failed = append(d.failed, r)
		case state == messages.Starting && r.end.isJoiner:
			d.joining = append(d.joining, r)
		}
	}
	return d
}

// cause returns the failure as a sentence, "" if there is none. The cause of a joiner's failure
// may be in another log.
func (d *logDiagnosis) cause() string {
	if len(d.troubles) == 0 {
		return ""
	}
	t := d.troubles[0]
	isElsewhere := !t.IsOwn() || t.Run.IsBackup
	if isElsewhere && t.Cause != nil && len(d.failed) > 0 {
		return fmt.Sprintf("The join of %s failed because %s.", remnantNames(d.failed), t.Cause.Clause)
	}
	return t.Sentence()
}

// certainCause returns the root cause that has to be removed before any start, or nil.
func (d *logDiagnosis) certainCause() *messages.Cause {
	if len(d.troubles) == 0 || !d.troubles[0].IsCertain() {
		return nil
	}
	return d.troubles[0].Cause
}

// withCause makes the fix the first step of a plan that starts servers.
func (d *logDiagnosis) withCause(p plan.Draft) plan.Draft {
	if d.certainCause() != nil {
		p.Title.Lead = d.cause() + " Fix this cause before any other step. " + p.Title.Lead
		p.Preface = slices.Insert(p.Preface, 0, d.troubles[0].Remedy())
	} else if len(d.troubles) > 0 && d.troubles[0].Run.State == messages.Failed {
		p.Title.Lead = d.cause() + " " + p.Title.Lead
	}
	d.addRemarks(&p)
	return p
}

func (d *logDiagnosis) addRemarks(p *plan.Draft) {
	if d.remarks != "" {
		p.Title.Lead = strings.Join(strings.Fields(d.remarks+" "+p.Title.Lead), " ")
	}
}

// hasOnlyRunEvidence reports whether nothing but a log or a status was provided of each node.
func (d *logDiagnosis) hasOnlyRunEvidence() bool {
	return !slices.ContainsFunc(d.nodes, func(r *remnant) bool {
		hasFiles := r.State != nil || r.View != nil || r.Log == nil || r.Has("ibdata1")
		return hasFiles && !r.runs()
	})
}

// advise rewrites the plan that asks for files, if a server may be running. Text cannot tell a running server
// from a killed one, so the commands only check and collect: none starts, restarts or promotes a server.
func (d *logDiagnosis) advise(p *plan.Draft) {
	defer d.addRemarks(p)

	hasStatus := slices.ContainsFunc(d.nodes, (*remnant).runs)
	isInconclusive := len(d.troubles)+len(d.serving)+len(d.waiting)+len(d.joining) == 0
	needsLog := len(d.troubles) > 0 && d.troubles[0].Quote.Answer.IsSymptom() && d.troubles[0].Run.Start.IsZero()
	switch {
	case hasStatus:
		p.Title.Lead = strings.TrimSpace(d.cause() + " " + p.Title.Lead)
	case !isInconclusive:
		p.Title.Lead = strings.Join(strings.Fields(d.headline(p.Title.Lead)), " ")
	case !d.hasOnlyRunEvidence():
		return
	case !slices.ContainsFunc(d.nodes, (*remnant).hasExactPosition):
		p.Title.Lead = "The input shows no cause, and the cluster may be up. " +
			"Do not bootstrap yet: check each node, and provide its log since the last start."
		needsLog = true
	}

	host := d.nodes[0].host()
	if others := slices.Concat(d.serving, d.waiting); len(others) > 0 {
		host = others[0].host()
	}

	steps := append(d.remedies(), checkEveryStatus(host))
	if needsLog {
		steps = append(steps, recovery.CollectLog(host)...)
	}
	if len(d.waiting) > 0 || slices.ContainsFunc(d.nodes, (*remnant).lacksQuorum) {
		steps = append(steps, recovery.AwaitQuorum())
	}

	p.Preface = append(steps, recovery.CollectEveryNode(host))
	p.Never = append(p.Never, recovery.NeverDisturbPrimary())
}

// remedies returns the steps that remove or narrow down the cause of a failure.
func (d *logDiagnosis) remedies() []analyze.Command {
	if len(d.troubles) == 0 && len(d.joining) > 0 {
		return []analyze.Command{recovery.OpenTransferPorts(remnantNames(d.joining))}
	}
	if len(d.troubles) == 0 {
		return nil
	}

	t := d.troubles[0]
	remedy := t.Remedy()
	if t.Cause == nil && t.Quote.Answer.HasStage("connect") { // the rest of the page's advice is what follows
		remedy.Run = analyze.Task("Check wsrep_cluster_address, and that this host can reach the others on " +
			"port 4567. Their logs may show the reason.")
	}
	return append([]analyze.Command{remedy}, d.networkTest(t)...)
}

func checkEveryStatus(host *recovery.Host) analyze.Command {
	query := recovery.SQL("SHOW STATUS LIKE %s", "wsrep_cluster_status")
	check := recovery.Commands([]recovery.Action{{Op: recovery.Query, Host: host, Text: query}})[0]
	check.Node, check.Why = "", "on every node, check whether the server is running and Primary"
	return check
}

// networkTest returns the test of the connections of a node that reached no peer for an unknown reason.
func (d *logDiagnosis) networkTest(t recovery.Trouble) []analyze.Command {
	at := slices.IndexFunc(d.nodes, func(r *remnant) bool { return r.Name == t.Nodes[0] })
	if at < 0 || t.IsCertain() || !t.IsOwn() || !t.Quote.Answer.HasStage("connect") {
		return nil
	}
	if step, ok := recovery.TestPeers(d.nodes[at].Log); ok {
		return []analyze.Command{step}
	}
	return nil
}

// mayRejoin reports whether the error of the last start lies outside of the data.
func (r *remnant) mayRejoin() bool {
	run := r.Diagnosis().Run
	return run.Cause != nil || run.Error.Answer.HasStage("connect") || run.Error.Answer.HasStage("transfer")
}

func (d *logDiagnosis) headline(withoutLogs string) string {
	n := len(d.serving)
	ends := prose.Verb(n, "The log of %s ends", "The logs of %s end")
	switch {
	case len(d.joining) > 0 && len(d.troubles)+len(d.waiting) == 0:
		return "The last start of " + remnantNames(d.joining) + " has not completed: the log ends in a state transfer, so a donor was up. " +
			"Do not bootstrap while a node runs."
	case n > 0 && len(d.troubles)+len(d.waiting) > 0:
		return fmt.Sprintf("%s %s "+ends+" in a Primary Component: the cluster may still be up.", d.cause(), d.quorumLoss(), remnantNames(d.serving))
	case n > 0:
		return fmt.Sprintf("Do not bootstrap yet. "+ends+
			" in a Primary Component: %s crashed, or still %s. Read the position of a crashed node on its host.",
			remnantNames(d.serving), prose.Verb(n, "it", "they"), prose.Verb(n, "runs", "run"))
	case len(d.waiting) > 0:
		return d.cause() + " " + d.quorumLoss() + " Do not restart a node that is still running."
	case d.troubles[0].Cause == nil && len(d.nodes) > 1:
		return d.cause() + " " + withoutLogs
	}
	return d.cause()
}

func (d *logDiagnosis) quorumLoss() string {
	if len(d.waiting) == 0 {
		return ""
	}
	return "Quorum is lost: " + remnantNames(d.waiting) + prose.Verb(len(d.waiting), " is", " are") + " non-Primary."
}

// logObjection returns what the logs show against a bootstrap of best, as a headline; "" if nothing.
func logObjection(c *analyze.Cluster, nodes []*remnant, best *remnant) string {
	if a, b, seqno := divergedLogs(nodes); a != nil {
		c.Verdict.Reason = fmt.Sprintf("%s and %s were in different Primary Components at %s, so their seqnos are "+
			"not comparable.", a.Name, b.Name, prose.Seqno(seqno))
		return fmt.Sprintf("Do not bootstrap yet: the logs show a split brain between %s and %s from %s on.", a.Name, b.Name, prose.Seqno(seqno))
	}
	if ahead := lists.Where(nodes, func(r *remnant) bool { return r != best && r.hasUnsharedWrites() }); len(ahead) > 0 {
		c.Verdict.Reason = remnantNames(ahead) + " may have transactions that " + best.Name + " does not have, although its seqno is not lower."
		return "Do not bootstrap yet: analyze the data files to see the writes of each side."
	}
	if run := best.Diagnosis().Run; run.State == messages.Failed && run.Error != nil && !best.mayRejoin() && !isRefusedBootstrap(run.Error.Text) {
		c.Verdict.Reason = "The last start of " + best.Name + " failed with an error that may be caused by its data."
		return fmt.Sprintf("Do not bootstrap yet: the data of %s may be damaged.", best.Name)
	}
	if absent := best.absentMembers(nodes); len(absent) > 0 && !best.safe() {
		c.Verdict.Reason = fmt.Sprintf("The last primary view of %s also had %s.", best.Name, prose.Join(absent))
		return fmt.Sprintf("Do not bootstrap yet: %s may be ahead of %s, or still running.", prose.Join(absent), best.Name)
	}
	return ""
}

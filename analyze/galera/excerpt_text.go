package galera

import (
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
)

// explainText answers for logs and status output: it quotes lines, and asks for what would decide. Text cannot tell
// a running server from a killed one, so no command starts, restarts or promotes a server.
func explainText(c *analyze.Cluster, nodes []*remnant, logs *recovery.LogReading, remarks []string) plan.Draft {
	c.Verdict.Reason = "Logs and status output show neither all members, nor what followed their last line."
	host := nodes[0].host()
	logs.LimitToText(host)

	for _, r := range nodes {
		r.quoteStatus(logs)
		r.quoteStateFile(logs)
		r.quotePosition(logs)
	}

	remarks = slices.Concat(remarks, describeStatus(nodes, logs), quoteSplit(nodes, logs))
	d := plan.AskForFiles("", lists.Map(nodes, (*remnant).host)).Because(logs.Headline(remarks...))

	d.Preface = slices.Concat(logs.Remedies(), []analyze.Command{checkEveryStatus(host, logs.Place(host))}, logs.LogRequest(host))
	if logs.HasQuorumLoss() || slices.ContainsFunc(nodes, (*remnant).lacksQuorum) {
		d.Preface = append(d.Preface, recovery.AwaitQuorum())
	}
	d.Preface = slices.Concat(d.Preface, []analyze.Command{logs.CollectRequest(host)}, offerPositionRecovery(nodes))
	d.Never = append(d.Never, recovery.NeverDisturbPrimary())
	return d
}

func checkEveryStatus(host *recovery.Host, place string) analyze.Command {
	query := recovery.SQL("SHOW STATUS LIKE %s", "wsrep_cluster_status")
	check := recovery.Commands([]recovery.Action{do.Query{SQL: query, OnlyReads: true}.On(host)})[0]
	check.Node, check.Why = "", prose.Either(place == "", "on every node", "in every "+place)+", check whether the server is running and Primary"
	check.Spec.Traits |= step.OnEveryNode
	return check
}

// quoteLine quotes a message of the node's log. Of a view it takes the lines up to its status.
func (r *remnant) quoteLine(logs *recovery.LogReading, span parse.Span, at time.Time, meaning string, isMinor bool) {
	if span.Offset < 0 || span.Length <= 0 || span.Offset+span.Length > int64(len(r.Log)) {
		return
	}

	text, _, _ := strings.Cut(string(r.Log[span.Offset:][:span.Length]), "protocol_version:")
	text = strings.Join(slices.DeleteFunc(strings.Fields(text), func(word string) bool { return strings.HasPrefix(word, "====") }), " ")
	logs.Quote(r.Excerpt, text, at, meaning, isMinor)
}

// quotePosition quotes the last position in the log. Only a final one is on the first screen, and not beside a failure.
func (r *remnant) quotePosition(logs *recovery.LogReading) {
	if r.from != "the log" {
		return
	}

	meaning := "The position was " + prose.If(!r.ended, "at least ") + prose.Seqno(r.seqno) + " at that time."
	r.quoteLine(logs, r.end.source.Span, r.end.source.Time, meaning, !r.ended || logs.Failure() != "")
}

// quoteStateFile quotes the position and the flag of grastate.dat.
func (r *remnant) quoteStateFile(logs *recovery.LogReading) {
	var rows []string
	for line := range strings.Lines(string(r.State)) {
		if strings.HasPrefix(line, "uuid") || strings.HasPrefix(line, "seqno") || strings.HasPrefix(line, "safe_to_bootstrap") {
			rows = append(rows, strings.TrimSpace(line))
		}
	}
	if len(rows) == 0 {
		return
	}

	meaning := "The file has no position while the server runs, after a crash, and before the first join."
	switch {
	case r.torn != "":
		meaning = "This text of grastate.dat is ambiguous."
	case r.state.Seqno >= 0:
		meaning = "The position was " + prose.Seqno(r.state.Seqno) + " when the file was written. Another node may be ahead."
	}
	logs.Quote(r.Excerpt, strings.Join(rows, ", "), time.Time{}, meaning, false)
}

// quoteSplit returns a sentence if the quoted lines do not fit one Primary Component.
func quoteSplit(nodes []*remnant, logs *recovery.LogReading) []string {
	const advice = " If they are of one cluster and one time, that is a split brain: copy the data of each side before a node joins another."

	if a, b, view := divergedLogs(nodes); a != nil {
		a.quoteLine(logs, view.Span, view.Time, "The log of "+b.Name+" passes this seqno without this view.", false)
		return []string{"Two logs have different views at " + prose.Seqno(view.Position.Seqno) + "." + advice}
	}

	serving := lists.Where(nodes, (*remnant).endsAsPrimary)
	if len(lists.Distinct(serving, func(r *remnant) string { return r.history.primary.String() })) > 1 {
		for _, r := range serving {
			r.quoteLine(logs, r.end.source.Span, r.end.source.Time, "The cluster UUID was "+r.history.primary.String()+".", false)
		}
		return []string{"The logs end with different cluster UUIDs." + advice}
	}

	if !fitOneComponent(lists.Where(nodes, (*remnant).primary)) {
		return []string{"The cluster sizes or UUIDs do not fit one component." + advice}
	}
	return nil
}

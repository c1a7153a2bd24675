package recovery

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/docs/messages"
)

// A Trouble is a failure that the logs of some nodes show.
type Trouble struct {
	Nodes []string
	*messages.Diagnosis
}

// Troubles returns the failures in the logs of excerpts, those that explain most first. Nodes
// that fail in the same way share one.
func Troubles(list []*analyze.Excerpt) (out []Trouble) {
	for _, e := range list {
		if e.Log == nil || e.Diagnosis().Quote == nil {
			continue
		}
		d := e.Diagnosis()
		i := slices.IndexFunc(out, func(t Trouble) bool {
			return t.Quote.Answer.Title == d.Quote.Answer.Title && t.outcome() == Trouble{nil, d}.outcome()
		})
		if i < 0 {
			i, out = len(out), append(out, Trouble{Diagnosis: d})
		}
		out[i].Nodes = append(out[i].Nodes, e.Name)
	}
	slices.SortStableFunc(out, func(a, b Trouble) int { return b.rank() - a.rank() })
	return out
}

// IsOwn reports whether the nodes themselves are down, as opposed to logging an error while they run.
func (t Trouble) IsOwn() bool { return t.Quote == t.Run.Error && t.Run.State != messages.NonPrimary }

// IsCertain reports whether the log leaves no doubt about the root cause.
func (t Trouble) IsCertain() bool { return t.Cause != nil && !t.Cause.Probable }

// IsUnexplained reports whether no page names a reason for the quoted line.
func (t Trouble) IsUnexplained() bool { return t.Quote.Answer.Unknown || t.Quote.Answer.Consequence }

func (t Trouble) rank() int {
	if t.IsCertain() {
		return 10 + t.Weight()
	}
	return t.Weight()
}

// outcome returns what happened to the nodes, as a format for their names.
func (t Trouble) outcome() string {
	switch {
	case t.Run.IsBackup && t.IsOwn():
		return "The donor's backup failed%.0s"
	case !t.IsOwn() && t.Cause != nil:
		return "The log of %s shows that a node could not join"
	case !t.IsOwn():
		return "The log of %s shows an error"
	case t.Run.State == messages.Crashed:
		return "The server on %s aborted"
	case t.Run.State == messages.Disconnected:
		return "The server on %s left the cluster"
	case t.Run.State == messages.Starting:
		return "The last start of %s hangs or failed"
	}
	return "The last start of %s failed"
}

// Sentence names the nodes, their failure and its cause.
func (t Trouble) Sentence() string {
	subject := fmt.Sprintf(t.outcome(), prose.Join(t.Nodes))
	switch {
	case t.Cause == nil:
		return subject + ". " + t.Quote.Answer.Title + "."
	case t.Cause.Probable:
		return subject + ", probably because " + t.Cause.Clause + "."
	}
	return subject + " because " + t.Cause.Clause + "."
}

// Remedy returns the step that removes the cause, or the advice of the error's page, below the line of the log.
func (t Trouble) Remedy() analyze.Command {
	task := strings.ReplaceAll(t.Quote.Answer.Next, "`", "")
	if t.Cause != nil {
		task = t.Cause.Fix
	}
	why := fmt.Sprintf("the error log of %s reports \"%s\"", t.Nodes[0], t.Quote.Message())
	return analyze.Command{Run: analyze.Task(task), Why: why, Does: "remove the cause"}
}

// Findings returns the trouble as one finding for each node, with the line of its log.
func (t Trouble) Findings(id string, list []*analyze.Excerpt) []analyze.Finding {
	var found analyze.Findings
	for _, e := range lists.Where(list, func(e *analyze.Excerpt) bool { return slices.Contains(t.Nodes, e.Name) }) {
		q := e.Diagnosis().Quote
		meaning := strings.ReplaceAll(q.Answer.Meaning+" Data: "+q.Answer.Data, "`", "")
		found.Add(id, e.Name, e.Quote("log", q.Text), "%s", strings.Join(strings.Fields(meaning), " "))
		f := &found.Found[len(found.Found)-1]
		f.IsOfLog = true
		f.Impact.Harmless = "it concerns a failed start, not data that a plan keeps"
		if !t.IsOwn() && t.Cause == nil {
			f.Severity = analyze.Warning
		}
	}
	return found.Found
}

// IsLogFinding reports whether a finding is one of a Trouble.
func IsLogFinding(f analyze.Finding) bool { return f.IsOfLog }

// DiagnoseLogs puts the failures in the logs of a cluster before its first plan, which asks for files.
// id is the family's finding for them.
func DiagnoseLogs(c *analyze.Cluster, id string, list []*analyze.Excerpt) {
	host := ExcerptHost(list[0], c.Product, c.Nodes[0].Host)
	host.Standalone = c.ShowsNoCluster
	troubles := Troubles(list)
	for _, t := range troubles {
		c.Findings = append(c.Findings, t.Findings(id, list)...)
	}
	analyze.SortFindings(c.Findings)
	p := &c.Plans[0]
	onlyLogs := !slices.ContainsFunc(list, func(e *analyze.Excerpt) bool { return e.Log == nil || e.State != nil || e.Pasted && e.Listing != nil })
	switch {
	case len(troubles) == 0 && onlyLogs:
		p.Title = "The last run shows no known error. " + list[0].Diagnosis().Run.Summary()
		if list[0].Diagnosis().Run.State == messages.Starting {
			p.Title += " It may still be replaying its log" + prose.If(!host.Standalone, ", or waiting for other nodes") + "."
		}
		p.Commands = slices.Concat(askIfServing(host), CollectLog(host), p.Commands)
	case len(troubles) == 0:
	case troubles[0].Cause != nil || onlyLogs:
		p.Title = troubles[0].Sentence()
		if len(p.Commands) > 0 {
			p.Commands[0].Why = "to check the data, collect a diagnostic bundle (metadata only, not a backup)"
		}
		steps := []analyze.Command{troubles[0].Remedy()}
		if troubles[0].IsUnexplained() {
			steps = slices.Concat(steps, askIfServing(host), CollectLog(host))
		}
		p.Commands = append(steps, p.Commands...)
	default:
		p.Title = troubles[0].Sentence() + " " + p.Title
	}
}

// askIfServing returns the read-only check whether a server runs, if one is known.
func askIfServing(h *Host) []analyze.Command {
	query := h.serves()
	if h.Standalone { // it has no status of a cluster
		query = h.environment().ask(h, "SELECT 1")
	}
	if query.IsEmpty() {
		return nil
	}

	return []analyze.Command{withCode(analyze.Command{Why: "check whether the server runs. If this shows a result, do not stop it"}, query)}
}

// CollectLog returns the step that analyzes the complete log of a server on its host, if its unit is known.
func CollectLog(h *Host) []analyze.Command {
	s := h.Service
	units := Line("-u %s", s.Unit)
	switch {
	case h.Remote() || h.Bare() || s.Unit == jujuUnit || s.Unit+s.Snap == "":
		return nil
	case s.Snap != "":
		units = prose.If(s.Unit != "", "%s ", units) + Line("-u %s", "snap."+s.Snap+"*")
	}
	return []analyze.Command{{
		Run: "journalctl -b " + units + " | lastwrite analyze -",
		Why: "analyze the complete log. If the server writes a log file, provide that instead",
	}}
}

// CollectEveryNode returns the command that collects what text does not show. Unlike a bundle
// of a directory, it also works while the servers run.
func CollectEveryNode(h *Host) analyze.Command {
	targets := prose.Either(h.Remote(), "--kubernetes NAMESPACE/STATEFULSET", "--ssh HOST,...")
	return analyze.Command{
		Run: "lastwrite collect " + targets + " --out incident",
		Why: "for a recovery plan, collect from all nodes. This stops and changes nothing",
	}
}

// BundleEveryNode returns the command that collects the evidence of a stopped server.
//
// Deprecated: use CollectEveryNode.
func BundleEveryNode(h *Host) analyze.Command {
	return analyze.Command{
		Run: Line("lastwrite bundle %s -o NODE.tar.zst", h.Data),
		Why: "if no server is running, collect a diagnostic bundle on every node and analyze them together",
	}
}

// AwaitQuorum returns the way back to a Primary Component that promotes no node.
func AwaitQuorum() analyze.Command {
	return analyze.Command{
		Why: "if no running node is Primary",
		Run: analyze.Task("Start the stopped nodes, or restore the network between the nodes. " +
			"Quorum then returns automatically."),
	}
}

// NeverDisturbPrimary forbids what would take down or split a cluster that still serves.
func NeverDisturbPrimary() analyze.Command {
	return analyze.Command{Why: "bootstrap while any node is Primary. Keep every Primary node running"}
}

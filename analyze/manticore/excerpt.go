package manticore

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// Recognises takes the listing of a data directory, and a state file or a log
// that names searchd.
func (System) Recognises(e *analyze.Excerpt) bool {
	isNamed := (e.State != nil || e.Log != nil) && e.OfManticore()
	return e.Has("manticore.json") || isNamed || e.HasLogOf("manticore")
}

// JudgeExcerpts says what names, sizes and grastate.dat prove.
func (System) JudgeExcerpts(list []*analyze.Excerpt, o analyze.Options) []analyze.Cluster {
	c := analyze.Cluster{System: "manticore", Product: "manticore"}
	var hosts []*recovery.Host
	var ahead string // the node with the largest seqno
	var most int64 = -1
	unknown := 0 // nodes without a position
	histories := map[string]bool{}
	var found analyze.Findings
	for _, e := range list {
		n := e.Node("manticore", "manticore")
		c.Nodes = append(c.Nodes, n)
		hosts = append(hosts, recovery.ExcerptHost(e, "manticore", o.Host))
		summary := "Only file names were provided, so its position is unknown."
		if e.Log != nil {
			summary = "Its log does not show its position. " + e.Diagnosis().Run.Summary()
		}
		unknown++
		if e.State != nil {
			s := galera.ParseState("grastate.dat", e.State, int64(len(e.State)))
			summary = "seqno is -1 in grastate.dat: the node was running or crashed. Its position must be read from its tables."
			if torn := s.Unclear("uuid", "seqno"); torn != "" {
				summary = fmt.Sprintf("%q in grastate.dat is ambiguous, so the position is unknown. Send the file again.", torn)
			} else if !provider.HasHistory(s) {
				summary = "grastate.dat has no state UUID, so the position is unknown."
			} else if provider.HasPosition(s) {
				unknown--
				histories[s.UUID.String()] = true
				n.Position = analyze.Position{History: s.UUID.String(), Index: uint64(s.Seqno), Bound: analyze.Exact}
				summary = fmt.Sprintf("It was stopped cleanly at %s.", prose.Seqno(s.Seqno))
				if s.Seqno > most {
					ahead, most = e.Name, s.Seqno
				}
			}
		}
		if e.Empty("manticore.json") || e.Lacks("manticore.json") {
			found.Add("LWM002", e.Name, e.Quote("manticore.json", ""), "manticore.json is missing or empty, so searchd starts without its tables and "+
				"clusters. Look for manticore.json.new and manticore.json.old in the same directory.")
		}
		if e.State == nil && (e.Empty("grastate.dat") || e.Lacks("grastate.dat") && e.Has("galera.cache")) {
			found.Add("LWM005", e.Name, e.Quote("grastate.dat", ""), "grastate.dat is missing or empty, so the node joins by SST, which "+
				"replaces its tables.")
		}
		if e.Has("gvwstate.dat") {
			summary += " gvwstate.dat exists, so it went down as a member of a cluster."
		}
		found.Add("LWM060", e.Name, nil, "%s", summary)
	}
	title := "Do not start searchd yet: copy the data directories of all nodes first."
	c.Verdict.Reason = "No data files were provided."
	switch {
	case len(histories) > 1:
		c.Verdict.Reason = "The nodes have different histories, so their seqnos are not comparable."
	case len(list) > 1 && unknown == 0:
		title = fmt.Sprintf("Stop all nodes. Start %s first, then the others: it stopped last, at %s.", ahead, prose.Seqno(most))
		c.Verdict.Reason = fmt.Sprintf("Of %s, %s has the largest seqno.", prose.Count(len(list), "node"), ahead)
	}
	c.Findings = found.Found
	c.Plans = plan.Build(plan.AskForFiles(title, hosts))
	recovery.DiagnoseLogs(&c, "LWM110", list)
	return []analyze.Cluster{c}
}

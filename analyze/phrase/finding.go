package phrase

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A Topic is all that a cluster's findings say about one thing: the findings
// with one ID and severity, those that differ in the node alone as one.
type Topic struct {
	ID       string
	Severity analyze.Severity
	Title    prose.Text
	Points   []Point
}

// A Point is a detail, with the nodes that it holds for. No nodes means the
// cluster.
type Point struct {
	Nodes    []string
	Detail   prose.Text
	Evidence []analyze.Evidence
}

// Topics groups findings, which come sorted by severity.
func Topics(findings []analyze.Finding) []Topic {
	var topics []Topic
	for _, f := range findings {
		i := slices.IndexFunc(topics, func(t Topic) bool { return t.ID == f.ID && t.Severity == f.Severity && t.Title == f.Title })
		if i < 0 {
			i, topics = len(topics), append(topics, Topic{ID: f.ID, Severity: f.Severity, Title: f.Title})
		}
		topics[i].add(&f)
	}
	return topics
}

// add adds a finding to the point that says the same of other nodes, or as a new one.
func (t *Topic) add(f *analyze.Finding) {
	i := slices.IndexFunc(t.Points, func(p Point) bool { return p.Detail == f.Detail && f.Node != "" && len(p.Nodes) > 0 })
	if i < 0 {
		i, t.Points = len(t.Points), append(t.Points, Point{Detail: f.Detail})
	}
	p := &t.Points[i]
	if f.Node != "" && !slices.Contains(p.Nodes, f.Node) {
		p.Nodes = append(p.Nodes, f.Node)
	}
	p.Evidence = append(p.Evidence, f.Evidence...)
}

// Nodes returns the nodes that t is about, each once.
func (t *Topic) Nodes() []string {
	return lists.Distinct(analyze.Gather(t.Points, func(p Point) []string { return p.Nodes }), func(name string) string { return name })
}

// Tally returns "2 errors, 1 warning and 3 notes".
func Tally(findings []analyze.Finding) string {
	var parts []string
	for _, severity := range []analyze.Severity{analyze.Error, analyze.Warning, analyze.Info} {
		if same := lists.Where(findings, func(f analyze.Finding) bool { return f.Severity == severity }); len(same) > 0 {
			parts = append(parts, prose.Count(len(same), Severity(severity)))
		}
	}
	return prose.Join(parts)
}

// Place returns where e is: "file@offset+length field", with the node in
// front unless it is one that the reader knows already.
func Place(e *analyze.Evidence, known []string) string {
	out := e.File
	if e.Offset != 0 || e.Length != 0 {
		out += fmt.Sprintf("@%d+%d", e.Offset, e.Length)
	}
	if e.Node != "" && !(len(known) == 1 && known[0] == e.Node) {
		out = e.Node + ":" + out
	}
	return strings.TrimSpace(out + " " + e.Field)
}

// Loss returns what a plan gives up on one node.
func Loss(l *analyze.Loss) string {
	var parts []string
	if l.Entries > 0 || l.To > 0 {
		parts = append(parts, Range(l.Entries, l.From, l.To))
	}
	if l.Text != "" {
		parts = append(parts, l.Text)
	}
	return cmp.Or(strings.Join(parts, ": "), "nothing")
}

// Severity returns what a severity is called: an info is a note.
func Severity(severity analyze.Severity) string {
	if severity == analyze.Info {
		return "note"
	}
	return string(severity)
}

// A Work is what a plan makes of one node's directory.
type Work struct {
	Node string
	Text string // "12 files copied, 1 written, 2 left out"
}

// Steps sums up the steps of a plan by node, in the plan's order.
func Steps(steps []analyze.Step) []Work {
	nodes := lists.Distinct(steps, func(s analyze.Step) string { return s.Node })
	return lists.Map(nodes, func(node string) Work {
		var parts []string
		for _, op := range []struct {
			op   analyze.StepOp
			done string
		}{
			{analyze.Copy, "copied"}, {analyze.Cut, "cut"}, {analyze.Assemble, "assembled"},
			{analyze.Write, "written"}, {analyze.SQL, "edited with SQL"},
			{analyze.Archive, "packed"}, {analyze.LeaveOut, "omitted"},
		} {
			n := len(lists.Where(steps, func(s analyze.Step) bool { return s.Node == node && s.Op == op.op }))
			switch {
			case n == 0:
			case len(parts) == 0:
				parts = append(parts, prose.Count(n, "file")+" "+op.done)
			default:
				parts = append(parts, fmt.Sprintf("%d %s", n, op.done))
			}
		}
		return Work{node, strings.Join(parts, ", ")}
	})
}

// Whole returns all of a finding's text.
func Whole(detail string) string { return detail }

// Lead returns the first sentence of a finding's text: the fact, in front of
// what follows from it.
func Lead(detail string) string {
	for i := 1; i+2 < len(detail); i++ {
		if detail[i] == '.' && detail[i+1] == ' ' && 'A' <= detail[i+2] && detail[i+2] <= 'Z' {
			return detail[:i+1]
		}
	}
	return detail
}

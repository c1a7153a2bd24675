package cowsql

import (
	"bytes"
	"fmt"
	"regexp"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// judgeWithLogs judges listed directories and the logs of daemons as one cluster.
func judgeWithLogs(nodes []*listed, logs []*analyze.Excerpt, o analyze.Options) analyze.Cluster {
	var c analyze.Cluster
	if len(nodes) > 0 {
		c = judgeListed(nodes)
	} else {
		c = analyze.Cluster{System: "cowsql", Product: productOfLog(logs[0].Log)}
		c.Verdict.Reason = "Without the Raft files, nothing shows which node is most advanced."
		hosts := lists.Map(logs, func(e *analyze.Excerpt) *recovery.Host { return recovery.ExcerptHost(e, c.Product, o.Host) })
		const title = "The Raft files were not provided. Copy the directories before you change anything."
		c.Plans = plan.Build(plan.AskForFiles(title, hosts))
	}
	for _, e := range logs {
		n := e.Node("cowsql", c.Product)
		n.Facts, n.Host = state.NewFacts(), o.Host
		c.Nodes = append(c.Nodes, n)
	}
	unexplained := lists.Where(nodes, func(l *listed) bool { return l.advised == "" })
	if list := append(lists.Map(unexplained, func(l *listed) *analyze.Excerpt { return l.Excerpt }), logs...); len(list) > 0 {
		recovery.DiagnoseLogs(&c, "LWC110", list)
	}
	return c
}

func productOfLog(log []byte) string {
	log = bytes.ToLower(log)
	for _, product := range []string{"microk8s", "k8s-dqlite", "microceph", "microovn", "microcloud", "incus", "juju", "lxd"} {
		if bytes.Contains(log, []byte(product)) {
			return product
		}
	}
	return unnamed
}

// rejectedSegment is how the raft library names the closed segment that it cannot load.
var rejectedSegment = regexp.MustCompile(`load closed segment (\d{16}-\d{16})`)

// judgeLoggedDamage combines a failed start with the names: the error tells which segment is
// damaged, and the names tell whether a snapshot covers it.
func (l *listed) judgeLoggedDamage() {
	if l.Log == nil || l.Diagnosis().Quote == nil {
		return
	}
	line := l.Diagnosis().Quote.Text
	m := rejectedSegment.FindStringSubmatch(line)
	if m == nil || l.File(m[1]) == nil {
		return
	}
	name := l.File(m[1]).Name
	l.node.Start = analyze.Start{Outcome: analyze.Refuses, Why: "its log shows the failed start", Error: line}
	consequence := fmt.Sprintf("No listed snapshot covers %s: look for these entries on another node, and do not delete the segment.",
		prose.Range("index", name.First, name.Last))
	if n := len(l.Pairs); n > 0 && l.Pairs[n-1].Index >= name.Last {
		consequence = fmt.Sprintf("Back up the directory. If the snapshot at index %s is intact, "+
			"move this segment and all older segments out of the data directory: the snapshot replaces them.", prose.Number(l.Pairs[n-1].Index))
	}
	l.advised = fmt.Sprintf("The last start of %s failed because segment %s is damaged. %s", prose.Name(l.Name), name.File, consequence)
	l.add("LWC110", name.File, line, "\"%s\"", line)
	l.Found[len(l.Found)-1].IsOfLog = true
	l.Found[len(l.Found)-1].Impact.Harmless = "it concerns a failed start, not data that a plan keeps"
}

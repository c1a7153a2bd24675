package wesql

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
)

// Recognises takes a listing with WeSQL's storage engine, and a log with its messages. The names
// of its Raft log are no evidence: they are those of any binary log.
func (System) Recognises(e *analyze.Excerpt) bool {
	return e.Has("smartengine") || e.HasLogOf("wesql")
}

// logNumbers returns the numbers of the listed log files, sorted.
func logNumbers(e *analyze.Excerpt) (out []int64) {
	if e.Listing == nil {
		return nil
	}
	for _, f := range e.Listing.Files {
		if base, n := binlog.SplitName(f.Name); n >= 0 && !f.IsDir && e.Has(base+".index") {
			out = append(out, n)
		}
	}
	slices.Sort(out)
	return out
}

// JudgeExcerpts says what the names and sizes of files prove.
func (System) JudgeExcerpts(list []*analyze.Excerpt, o analyze.Options) []analyze.Cluster {
	c := analyze.Cluster{System: "wesql", Product: "wesql"}
	var hosts []*recovery.Host
	for _, e := range list {
		c.Nodes = append(c.Nodes, e.Node("wesql", "wesql"))
		hosts = append(hosts, recovery.ExcerptHost(e, "wesql", o.Host))
		if e.Listing != nil && (e.Has("smartengine") || e.Has("ibdata1")) {
			c.Findings = append(c.Findings, judgeNames(e)...)
		}
	}
	c.Verdict.Reason = "Only file names were provided, and they do not show which node is the most advanced."
	c.Plans = plan.Build(plan.AskForFiles("Copy the data directories of all nodes before you start one: any start can truncate the log.", hosts))
	recovery.DiagnoseLogs(&c, "LWW110", list)
	return []analyze.Cluster{c}
}

// judgeNames says what missing and empty files mean.
func judgeNames(e *analyze.Excerpt) []analyze.Finding {
	var out analyze.Findings
	add := func(id, file, format string, args ...any) { out.Add(id, e.Name, e.Quote(file, ""), format, args...) }
	numbers := logNumbers(e)
	var missing []string
	for i := 1; i < len(numbers); i++ {
		for n := numbers[i-1] + 1; n < numbers[i] && len(missing) < 10; n++ {
			missing = append(missing, fmt.Sprintf("%06d", n))
		}
	}
	if len(missing) > 0 {
		add("LWW007", missing[0], "%s %s missing from the sequence. The server does not start if its index lists them. "+
			"Another node may have the same entries.",
			prose.Verb(len(missing), "Log file number ", "Log files number ")+prose.Join(missing), prose.Verb(len(missing), "is", "are"))
	}
	for _, f := range e.Listing.Files {
		_, number := binlog.SplitName(f.Name)
		switch {
		case f.Size != 0 || f.IsDir:
		case number >= 0:
			add("LWW008", f.Name, "%s is empty, and the server does not start with an empty log file.", f.Name)
		case strings.HasSuffix(f.Name, ".index"):
			add("LWW009", f.Name, "%s is empty, so the server would start a new log and no longer find the old entries.", f.Name)
		}
	}
	for _, name := range []string{"ibdata1", "mysql.ibd"} {
		if e.Lacks(name) || e.Empty(name) {
			add("LWW060", name, "%s is missing or empty, and InnoDB does not start without it.", name)
		}
	}
	text := "Only file names were provided."
	if n := len(numbers); n > 0 {
		text += fmt.Sprintf(" The log has %s, up to number %d.", prose.Count(n, "file"), numbers[n-1])
	}
	out.Add("LWW070", e.Name, nil, "%s", text)
	return out.Found
}

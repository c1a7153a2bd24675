package answer

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// A fault says in an operator's words what some errors have in common. Their titles and details follow on the page.
type fault struct {
	predicate
	ids []string
}

func newFault(one, many, ids string) fault { return fault{predicate{one, many}, strings.Fields(ids)} }

// knownFaults are ordered by what explains more: a missing file can make the rest look damaged.
var knownFaults = []fault{
	newFault("did not finish a state transfer (SST)", "did not finish a state transfer (SST)", "LWG005"),
	newFault("is partly restored", "are partly restored", "LWG195"),
	newFault("was voted out as inconsistent", "were voted out as inconsistent", "LWG007"),
	newFault("ran without replication", "ran without replication", "LWG069"),
	newFault("belongs to another cluster", "belong to another cluster", "LWC044"),
	newFault("is missing database files", "are missing database files", "LWG046 LWG063 LWG071 LWG076 LWG078 LWG094 LWM049 LWW060 LWW062 LWW064"),
	newFault("has an incomplete snapshot", "have incomplete snapshots", "LWC030 LWC033"),
	newFault("has a misnamed or misplaced log file", "have misnamed or misplaced log files", "LWC019"),
	newFault("is missing part of its log", "are missing parts of their logs", "LWC010 LWC011 LWC024 LWC026 LWC029 LWW005 LWW007"),
	newFault("has a damaged log", "have damaged logs",
		"LWC012 LWC013 LWC014 LWC015 LWC017 LWC020 LWC023 LWC025 LWC064 LWC065 LWC070 LWW002 LWW003 LWW004 LWW006 LWW008"),
	newFault("has log files that overlap", "have log files that overlap", "LWC016"),
	newFault("dropped a damaged part of its log at an earlier start", "dropped damaged parts of their logs at an earlier start", "LWC027"),
	newFault("has a damaged snapshot", "have damaged snapshots", "LWC032 LWC034 LWC036 LWC039"),
	newFault("has damaged Raft metadata", "have damaged Raft metadata", "LWC001 LWC002 LWC003 LWC008"),
	newFault("has lost its Raft metadata", "have lost their Raft metadata", "LWC004 LWC005 LWW037"),
	newFault("has a damaged redo log", "have damaged redo logs", "LWG026"),
	newFault("has a damaged binlog", "have damaged binlogs", "LWM011"),
	newFault("has a table that does not load", "have tables that do not load", "LWM017"),
	newFault("has transactions that a start would skip", "have transactions that a start would skip", "LWM051"),
	newFault("has damaged database files", "have damaged database files", "LWG048 LWG049 LWG051 LWG054 LWG074 LWG180 LWW140"),
	newFault("has files on which InnoDB cannot start", "have files on which InnoDB cannot start", "LWG025"),
	newFault("has damaged or incomplete smartengine files", "have damaged or incomplete smartengine files", "LWW040 LWW041 LWW043"),
	newFault("has different data than another replica at the same index", "have different data than another replica at the same index", "LWC041"),
	newFault("has a file that stops the application from starting", "have files that stop the application from starting", "LWC054"),
	newFault("has a missing, empty or half-saved manticore.json", "have a missing, empty or half-saved manticore.json", "LWM002"),
}

// graveWarnings count as faults: the server would start, but a plan repairs them first.
var graveWarnings = []string{"LWC004", "LWM002"}

var isEmpty = predicate{"has no data", "have no data"}

// faultOf returns the first fault of a node. ok is false if it has none of these.
func faultOf(c *analyze.Cluster, n *analyze.Node) (_ predicate, ok bool) {
	if n.Empty && !n.IsExcerpt && !n.Observed.Running && n.Role != "spare" { // a spare replicates nothing
		return isEmpty, true
	}

	own := lists.Where(c.Findings, func(f analyze.Finding) bool {
		isGrave := f.Level() == analyze.Warning && (f.Decisive || slices.Contains(graveWarnings, f.ID))
		return f.Node == n.Name && (f.Level() == analyze.Error || isGrave)
	})
	for _, f := range knownFaults {
		if slices.ContainsFunc(own, func(found analyze.Finding) bool { return slices.Contains(f.ids, found.ID) }) {
			return f.predicate, true
		}
	}
	return predicate{}, false
}

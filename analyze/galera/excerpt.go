package galera

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/startlog"
	"github.com/lastwrite/lastwrite/analyze/galera/checks"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
	"github.com/lastwrite/lastwrite/parse/text/listing"
)

// Recognises takes the state files of Galera, lines of a server's log, and the
// listing of a data directory.
func (System) Recognises(e *analyze.Excerpt) bool {
	isForeign := e.OfManticore() || e.Has("smartengine") || e.HasLogOf("manticore") || e.HasLogOf("wesql")
	if isForeign || strings.HasSuffix(e.Path, ".bak") {
		return false
	}
	if e.Has("sst_in_progress") || e.Has("backup-my.cnf") {
		return true
	}
	if e.Has("ibdata1") || e.Has("ib_logfile0") || e.Has("mysql") {
		return slices.ContainsFunc(slices.Concat(galeraFileNames, mariaDBFileNames, mySQLFileNames), e.Has)
	}
	hasLog := e.HasGaleraLog() || e.HasLogOf("galera")
	return e.State != nil || e.View != nil || e.Status != nil || hasLog
}

// A remnant is a node of which no data file was given.
type remnant struct {
	analyze.Findings
	*analyze.Excerpt
	node  *analyze.Node
	state *galera.StateFile // nil if it was not given
	view  *galera.ViewFile  // nil if it was not given
	log   ondisk.ErrorLog
	end   logEnd

	history logHistory

	uuid  galera.UUID // of the position
	seqno int64       // -1 if nothing tells
	from  string      // where the position is
	ended bool        // nothing can have been written after it
	torn  string      // the line of the state file that can't be read for certain
}

// JudgeExcerpts compares what state files and logs say of the nodes' positions.
func (System) JudgeExcerpts(list []*analyze.Excerpt, o analyze.Options) (out []analyze.Cluster) {
	var nodes []*remnant
	loose := lists.Where(list, (*analyze.Excerpt).IsBackupLog) // logs that are no nodes
	if len(loose) == len(list) {
		loose = nil
	}
	for _, e := range lists.Where(list, func(e *analyze.Excerpt) bool { return !slices.Contains(loose, e) }) {
		r := newRemnant(e)
		r.node.Host = o.Host
		if r.isQuotedBeside(list) {
			loose = append(loose, e)
		} else {
			nodes = append(nodes, r)
		}
	}
	clusters := separated(nodes)
	for _, of := range clusters {
		if first := of[0]; len(clusters) > 1 {
			first.Add("LWG047", "", first.Quote(cmp.Or(first.from, "grastate.dat"), first.uuid.String()), checks.Unlinked, prose.Join(lists.Map(of, func(r *remnant) string { return r.Name })))
		}
		out = append(out, judgeRemnants(of, loose))
	}
	return out
}

// isQuotedBeside reports whether the excerpt is only the error that a ticket quotes beside its state files. With a
// name, a position, a running server or possible damage, a log stays a node, which prevents a ranking without it.
func (r *remnant) isQuotedBeside(all []*analyze.Excerpt) bool {
	hasMore := r.State != nil || r.View != nil || r.runs() || r.isListed()
	isAnonymous := r.Label(false) == "" && r.log.Name == "" && r.seqno < 0
	if r.Log == nil || hasMore || !isAnonymous {
		return false
	}

	concernsData := len(r.Found) > 0 || r.mayBeDamaged() || r.hasUnsharedWrites()
	if concernsData || r.Diagnosis().Run.State != startlog.Failed {
		return false
	}
	return slices.ContainsFunc(all, func(e *analyze.Excerpt) bool { return e.Pasted && e.State != nil && e.Path == r.Path })
}

// judgeRemnants judges the nodes of one cluster.
func judgeRemnants(nodes []*remnant, loose []*analyze.Excerpt) analyze.Cluster {
	if !slices.ContainsFunc(nodes, (*remnant).showsGalera) && len(loose) == 0 {
		return judgePlainRemnants(nodes)
	}

	c := analyze.Cluster{System: "galera"}
	setProducts(&c, nodes)

	var moments []analyze.Moment
	for _, r := range nodes {
		r.reportUnreplicatedRun()
		c.Nodes = append(c.Nodes, r.node)
		c.Name = cmp.Or(c.Name, r.log.ClusterName)
		c.Findings = append(c.Findings, r.Found...)
		moments = append(moments, r.moments(nodes)...)
	}
	c.Timeline = state.Merged(moments)

	excerpts := append(lists.Map(nodes, func(r *remnant) *analyze.Excerpt { return r.Excerpt }), loose...)
	logs := recovery.ReadLogs(&c, "LWG110", excerpts)
	decideRemnants(&c, nodes, logs, quoteHistories(&c, nodes, logs))
	return c
}

func remnantNames(nodes []*remnant) string {
	return prose.Join(lists.Map(nodes, func(r *remnant) string { return r.Name }))
}

// newRemnant reads what was pasted of a node: the log first, as a state file knows
// better where the node ended.
func newRemnant(e *analyze.Excerpt) *remnant {
	r := &remnant{Excerpt: e, seqno: -1, node: e.Node("galera", "mariadb")}
	f := &state.Facts{JoinsBy: map[string]string{}, Condition: "no data files", Views: []state.ViewFacts{}}
	r.node.Facts = f
	r.readLog()
	if e.State != nil {
		r.readState(f)
	}
	if e.View != nil {
		r.view = galera.ParseView("gvwstate.dat", e.View, int64(len(e.View)))
		f.Gvwstate = state.NewGvwstateFacts(r.view, func(galera.UUID) string { return "" })
	}
	if e.State != nil || e.Has("grastate.dat") { // an arbitrator has a view, too
		r.node.Ending = provider.Ending(r.state, r.view != nil || e.Has("gvwstate.dat"))
	}
	if r.runs() {
		r.readStatus()
		r.node.Running = true
	}
	if r.seqno >= 0 {
		r.node.Position = analyze.Position{History: r.uuid.String(), Index: uint64(r.seqno), Bound: analyze.AtLeast}
		if r.ended {
			r.node.Position.Bound = analyze.Exact
		}
		f.RecoveredPosition, f.RecoveredFrom = fmt.Sprintf("%s:%d", r.uuid, r.seqno), r.from
	}
	if slices.ContainsFunc(dataDirectoryNames, e.Has) {
		r.judgeNames()
	}
	return r
}

// safe reports whether grastate.dat marks the node as the only member of its last Primary Component.
func (r *remnant) safe() bool {
	return provider.IsMarkedSafe(r.state) && r.state.Unclear("safe_to_bootstrap") == ""
}

// crashed reports whether the node didn't stop cleanly, or still runs.
func (r *remnant) crashed() bool {
	if r.view != nil || r.Has("gvwstate.dat") || r.Has("ibtmp1") {
		return true
	}
	return r.wholeState() && r.state.UUIDField.Present && r.state.Seqno < 0
}

// wholeState reports whether grastate.dat was given with nothing cut off.
func (r *remnant) wholeState() bool { return r.state != nil && r.torn == "" }

func (r *remnant) hasZeroUUID() bool {
	return r.wholeState() && r.state.UUIDField.Present && r.state.UUID.IsZero()
}

// partial reports whether only the seqno was pasted, as grep prints it.
func (r *remnant) partial() bool {
	return r.Pasted && r.wholeState() && r.state.Seqno >= 0 && !r.state.UUIDField.Present
}

func (r *remnant) readState(f *state.Facts) {
	s := galera.ParseState("grastate.dat", r.State, int64(len(r.State)))
	r.state = s
	f.Grastate = &state.GrastateFacts{Version: s.Version, UUID: s.UUID.String(), Seqno: s.Seqno, SafeToBootstrap: s.SafeToBootstrap}
	r.torn = s.Unclear("uuid", "seqno")
	f.CleanShutdown = s.Seqno >= 0 && r.torn == ""
	switch {
	case r.torn != "":
		f.Grastate.Seqno = -1
		r.add("LWG013", "grastate.dat", r.torn, "%q is ambiguous, so the node's position is unknown.", r.torn)
	case r.partial():
	case len(r.State) == 0, !s.UUIDField.Present:
		r.add("LWG013", "grastate.dat", "", "grastate.dat is missing, empty or damaged. The node's position must be recovered from InnoDB.")
	case s.UUID.IsZero():
		r.add("LWG009", "grastate.dat", s.String(), "The state UUID is zero. The node is either new and empty, or it was killed during a schema change "+
			"and has all its data. InnoDB's position shows which.")
	case s.Seqno >= 0:
		r.uuid, r.seqno, r.from, r.ended = s.UUID, s.Seqno, "grastate.dat", true
	}
	if !s.SafeToBootstrap {
		r.node.Start = analyze.Start{Outcome: analyze.Refuses, Why: "safe_to_bootstrap is 0", Error: state.NotSafe, Joins: true}
	}
}

func (r *remnant) add(id, file, quote, format string, args ...any) {
	if r.Listing != nil {
		file = path.Join(r.Listing.Path, file)
	}
	r.Add(id, r.Name, r.Quote(file, quote), format, args...)
}

// dataDirectoryNames tell the listing of a data directory from a folder of logs, and from words that only look like a listing.
var dataDirectoryNames = []string{
	"ibdata1", "ib_logfile0", "#innodb_redo", "aria_log_control", "performance_schema", "galera.cache", "grastate.dat", "gvwstate.dat",
	"sst_in_progress", ".sst", "backup-my.cnf",
}

// hasOtherRedoLog reports whether a listing has the log of MySQL 8.0.30, or an archived one.
func (r *remnant) hasOtherRedoLog() bool {
	return r.Has("#innodb_redo") || slices.ContainsFunc(r.Listing.Files, func(f listing.File) bool { return innodb.IsArchivedLog(f.Name) })
}

// judgeNames says what missing and empty files mean.
func (r *remnant) judgeNames() {
	switch {
	case r.Has("sst_in_progress"), r.Has(".sst"):
		r.node.Position = analyze.Position{Bound: analyze.None}
		r.add("LWG005", "sst_in_progress", "", "An SST to this node never finished. Its files are a mix of old and new, so it is not a valid copy "+
			"of the data.")
	case r.Lacks("ibdata1"), r.Empty("ibdata1"):
		r.add("LWG046", "ibdata1", "missing or empty", "The system tablespace ibdata1 is missing or empty. "+
			"InnoDB does not start without it, or creates a new, empty one. Check innodb_data_home_dir.")
	case r.Lacks("ib_logfile0") && !r.hasOtherRedoLog(), r.Empty("ib_logfile0"):
		r.add("LWG025", "ib_logfile0", "missing or empty", "The redo log ib_logfile0 is missing or empty. "+
			"After a crash it contains the latest transactions. Check innodb_log_group_home_dir, and look for another copy.")
	case r.Lacks("mysql"):
		r.add("LWG005", "mysql", "missing", "The mysql directory with the system tables is missing: the copy is incomplete, or an SST never finished.")
	}
	if r.State == nil && r.Lacks("grastate.dat") && r.Has("galera.cache") {
		r.add("LWG010", "grastate.dat", "missing", "grastate.dat is missing. The node will join by SST, which replaces its data. "+
			"Its position is in InnoDB.")
	}
	for _, f := range []struct{ name, id string }{{"grastate.dat", "LWG013"}, {"gvwstate.dat", "LWG013"}, {"tc.log", "LWG054"}, {"aria_log_control", "LWG054"}} {
		if r.State == nil && r.Empty(f.name) {
			r.add(f.id, f.name, "0 bytes", "%s is empty, which is typical after a power loss or a full disk, and stops the server. Rename the file: "+
				"InnoDB tables do not depend on it.", f.name)
		}
	}
}

func (r *remnant) summary() string {
	var s []string
	say := func(format string, args ...any) { s = append(s, fmt.Sprintf(format, args...)) }
	switch {
	case r.runs() && r.seqno >= 0:
		say("The status has %s.", prose.Seqno(r.seqno))
	case r.from == "grastate.dat", r.ended && r.seqno >= 0 && r.end.isStopped:
		say("It was stopped cleanly at %s.", prose.Seqno(r.seqno))
	case r.ended && r.seqno >= 0:
		say("According to the log, InnoDB's position is %s.", prose.Seqno(r.seqno))
	case r.seqno >= 0:
		say("According to the log, it reached %s, and may have continued.", prose.Seqno(r.seqno))
	case r.torn != "":
		say("%q in grastate.dat is ambiguous, so the position is unknown. This node may be the most advanced.", r.torn)
	case r.partial():
		say("seqno is %s, but the uuid line is missing. Seqnos are comparable only within one cluster UUID.", prose.Number(r.state.Seqno))
	case r.state != nil && !provider.HasHistory(r.state):
		say("grastate.dat does not show its position.")
	case r.state != nil:
		say("seqno is -1: the node was running or crashed. Its position is in InnoDB, not in this file.")
	default:
		say("None of the inputs shows its position.")
	}
	if r.log.Name != "" && r.log.Name != r.Name {
		say("Its wsrep_node_name is %s.", r.log.Name)
	}
	switch {
	case r.State != nil || r.View != nil:
	case r.crashed():
		say("It crashed or is still running: a clean shutdown removes gvwstate.dat and ibtmp1.")
	case r.Has("ibdata1") && r.Lacks("gvwstate.dat") && r.Lacks("ibtmp1"):
		say("The listing suggests a clean shutdown, which removes gvwstate.dat and ibtmp1. In that case the position is in grastate.dat.")
	}
	if text := r.Incomplete(); text != "" {
		say("%s", text)
	}
	if r.safe() && r.seqno >= 0 {
		say("It is marked as the last to leave the cluster (safe_to_bootstrap: 1).")
	}
	if r.view != nil {
		cluster := "a cluster"
		if n := len(r.view.Members); n > 0 {
			cluster += " of " + prose.Count(n, "node")
		}
		say("gvwstate.dat exists, so it is running, or went down, as a member of %s.", cluster)
	}
	return strings.Join(s, " ")
}

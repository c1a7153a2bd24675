package recovery

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/startlog"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// ExcerptHost returns the host that an excerpt is of. options is Options.Host. A
// listing names the live directory if it has a whole path.
func ExcerptHost(e *analyze.Excerpt, product, options string) *Host {
	h := NewHost(e.Name, product, e.Path, options, "")
	if e.Listing != nil && path.IsAbs(e.Listing.Path) {
		h.Data = e.Listing.Path
	}
	return h
}

// An order to bootstrap that rests on state files names what no state file shows: an edit, and a component
// that was bootstrapped apart from these nodes, by hand or by a plain start.
const (
	UnlessSplit         = ", unless a second cluster was bootstrapped."
	UnlessEditedOrSplit = ", unless its grastate.dat was edited or a second cluster was bootstrapped."
)

// ConditionalBootstrap returns the headline for the most advanced of some nodes that may not be all. doubt says why they may not.
func ConditionalBootstrap(best string, nodes int, doubt string) string {
	return fmt.Sprintf("Only if these %d are all nodes of the cluster, and no second cluster was bootstrapped, bootstrap %s. "+
		"%s, so any other node may be ahead, or still running.", nodes, best, doubt)
}

const AskForFilesID = "give-the-files"

// AskForFiles returns the plan for nodes of which no data files were given. It
// asks for bundles, which are small enough to be sent.
func AskForFiles(title string, hosts []*Host) analyze.Plan {
	p := analyze.Request(AskForFilesID, title, "no data files were provided", lists.Map(hosts, func(h *Host) analyze.Loss {
		return analyze.Loss{Node: h.Node, Text: "unknown: no data files were provided", Unknown: true}
	})...)
	analyse := "lastwrite analyze"
	for _, h := range hosts {
		p.Commands = append(p.Commands, analyze.Command{Node: h.Node, Run: Line("lastwrite bundle %s -o %s", h.Data, h.Node+".tar.zst"), Why: "collect " +
			"a diagnostic bundle (metadata only, not a backup)"})
		analyse += Line(" %s", h.Node+".tar.zst")
	}
	if len(hosts) > 1 {
		p.Commands = append(p.Commands, analyze.Command{Run: analyse, Later: true, Why: "once you have the bundles of all nodes, run"})
	}
	return p
}

// CheckMembers returns the step on a Galera node that confirms that the provided nodes are all.
func CheckMembers(node, provided string) analyze.Command {
	return analyze.Command{
		Node: node, Does: "check the members", Why: "they are listed in wsrep_cluster_address",
		Run: analyze.Task("If there is a database node besides " + provided +
			", do not continue: analyze its state file too."),
	}
}

// RecoverPositions names the server's own way to the position of crashed Galera nodes.
func RecoverPositions(crashed string) analyze.Command {
	return analyze.Command{
		Later: true, Why: "or let the server of " + crashed + " recover its position",
		Run: analyze.Task("While it is down, run mariadbd or mysqld with --wsrep-recover, which changes the " +
			"data files. Provide its \"Recovered position\" line together with the node's grastate.dat."),
	}
}

// hintEnvironment returns the environment that --host or a path has given the host.
func (h *Host) hintEnvironment() startlog.Environment {
	if h.Remote() {
		return startlog.Kubectl
	}
	return startlog.Environment(h.Traits().Engine)
}

// environment returns the environment for hints. The text decides only if nothing else does.
func (r *LogReading) environment(h *Host) startlog.Environment {
	isNamed := len(r.cluster.Nodes) > 0 && r.cluster.Nodes[0].Host != ""
	if isNamed || !h.Traits().IsPackaged {
		return h.hintEnvironment()
	}

	for _, e := range r.excerpts {
		if program := e.ContainerProgram(r.cluster.System); program != "" {
			return startlog.Environment(program)
		}
	}
	return ""
}

// CollectRequest returns the command that collects what text does not show, in the environment that the text suggests.
func (r *LogReading) CollectRequest(h *Host) analyze.Command { return collectFrom(r.environment(h)) }

func collectFrom(environment startlog.Environment) analyze.Command {
	targets := "--" + string(environment)
	switch environment {
	case "":
		targets = "--ssh HOST,..."
	case startlog.Kubectl:
		targets = "--kubernetes NAMESPACE/STATEFULSET"
	}

	return analyze.Command{
		Run: "lastwrite collect " + targets + " --out incident",
		Why: "for a plan and its loss, collect from every server. This changes nothing",
	}
}

// Place returns where a command for h has to be typed if only the text shows a container: "pod" or "container". Otherwise it returns "".
func (r *LogReading) Place(h *Host) string {
	environment := r.environment(h)
	if environment == h.hintEnvironment() {
		return ""
	}
	return prose.Either(environment == startlog.Kubectl, "pod", "container")
}

func analyzeContainerLog(environment startlog.Environment) []analyze.Command {
	return []analyze.Command{{
		Run: environment.LogCommand() + " | lastwrite analyze -",
		Why: "analyze the complete log" + prose.If(environment == startlog.Kubectl, ". If the pod has restarted, add --previous"),
	}}
}

// A Trouble is a failure that the logs of some nodes show.
type Trouble struct {
	Nodes []string
	*startlog.Diagnosis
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
func (t Trouble) IsOwn() bool { return t.Quote == t.Run.Error && t.Run.State != startlog.NonPrimary }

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

// isQuorumLoss reports whether the line only shows that a running server had no quorum.
func (t Trouble) isQuorumLoss() bool { return t.Run.State == startlog.NonPrimary && t.Cause == nil }

// outcome returns what the lines show of the run, or "" if they show only the error itself.
func (t Trouble) outcome() string {
	switch state := t.Run.State; {
	case t.isQuorumLoss():
		return "a server had no quorum"
	case !t.IsOwn() && t.Cause != nil: // an excerpt may be of the joiner itself
		return "a node could not join"
	case !t.IsOwn():
		return ""
	case t.Run.IsBackup:
		return "a backup failed"
	case state == startlog.Failed && !t.Run.Start.IsZero():
		return "a start failed"
	case state == startlog.Failed, state == startlog.Crashed: // without its first lines, a crash looks like a failed start
		return "a server failed"
	case state == startlog.Disconnected:
		return "a server left its cluster"
	case state == startlog.Starting:
		return "a start did not complete"
	}
	return ""
}

// Sentence names the failure and its cause. It claims no order of events, and names Nodes only as the origin of the lines.
func (t Trouble) Sentence() string {
	outcome, title := t.outcome(), t.Quote.Answer.Title+"."
	origin := prose.If(len(t.Nodes) > 0, "In the lines of %s", prose.Join(t.Nodes))

	var rest string
	switch {
	case t.isQuorumLoss():
		rest = "."
	case t.Cause == nil && t.Quote.Answer.Unknown:
		rest = ", and no line shows a known cause."
	case t.Cause == nil && outcome == "":
		return prose.If(origin != "", "%s: ", origin) + title
	case t.Cause == nil:
		rest = ". " + title
	default:
		rest = prose.Either(t.Cause.Probable, ", probably because ", " because ") + t.Cause.Clause + "."
	}

	outcome = cmp.Or(outcome, "an error was logged")
	if origin == "" {
		return prose.Sentence(outcome) + rest
	}
	return origin + ", " + outcome + rest
}

// Remedy returns the step that removes the cause, or the advice of the error's page.
func (t Trouble) Remedy() analyze.Command {
	task, why := plainText(t.Quote.Answer.Next), "the usual advice for this message"
	switch {
	case t.Cause != nil:
		task, why = t.Cause.Fix, prose.Either(t.Cause.Probable, "if that is the cause", "to remove the cause")
	case t.Quote.Answer.Family == "galera" && t.Quote.Answer.HasStage("connect"): // the rest of the page's advice needs the state of the other nodes
		task = "Check wsrep_cluster_address, and that this host can reach the others on port 4567. " +
			"Their logs may show the reason."
	}
	return analyze.Command{Run: analyze.Task(task), Why: why, Does: "remove the cause"}
}

// plainText returns a paragraph of a page without its markup.
func plainText(markdown string) string {
	return strings.Join(strings.Fields(strings.ReplaceAll(markdown, "`", "")), " ")
}

// Findings returns the trouble as one finding for each node, with the line of its log.
func (t Trouble) Findings(id string, list []*analyze.Excerpt) []analyze.Finding {
	var found analyze.Findings
	for _, e := range lists.Where(list, func(e *analyze.Excerpt) bool { return slices.Contains(t.Nodes, e.Name) }) {
		q := e.Diagnosis().Quote
		found.Add(id, e.Name, e.Quote("log", q.Text), "%s", plainText(q.Answer.Meaning+" Data: "+q.Answer.Data))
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

// dataFileNames are in the listing of a data directory of Manticore, MariaDB, MySQL or WeSQL.
var dataFileNames = []string{"manticore.json", "galera.cache", "grastate.dat", "ibdata1", "aria_log_control", "auto.cnf", "smartengine"}

// DiagnoseLogs puts what the logs of a cluster say into its first plan, which asks for files.
// id is the family's finding for failures.
func DiagnoseLogs(c *analyze.Cluster, id string, list []*analyze.Excerpt) {
	logs := ReadLogs(c, id, list)
	p := &c.Plans[0]

	hasFiles := func(e *analyze.Excerpt) bool {
		// The words of a ticket can look like a listing. cowsql has recognized its own by the names.
		isListed := e.Pasted && e.Listing != nil && (c.System == "cowsql" || slices.ContainsFunc(dataFileNames, e.Has))
		return e.Log == nil || e.State != nil || isListed
	}
	if len(list) < len(c.Nodes) || slices.ContainsFunc(list, hasFiles) {
		*p = p.Stating(logs.Failure())
		p.Commands = slices.Concat(logs.Remedies(), p.Commands)
		return
	}

	host := ExcerptHost(list[0], c.Product, c.Nodes[0].Host)
	host.Standalone = c.ShowsNoCluster
	logs.LimitToText(host)

	p.Retitle("")
	*p = p.Stating(logs.Headline())
	p.Commands = logs.Remedies()
	if request := logs.LogRequest(host); len(request) > 0 {
		p.Commands = slices.Concat(p.Commands, askIfServing(host, logs.Place(host)), request)
	}
	p.Commands = append(p.Commands, logs.CollectRequest(host))
}

// askIfServing returns the read-only check whether a server runs, if one is known.
func askIfServing(h *Host, place string) []analyze.Command {
	query := h.Serves()
	if h.Standalone { // it has no status of a cluster
		query = h.Environment().Ask(h, "SELECT 1")
	}
	if query.IsEmpty() {
		return nil
	}

	why := prose.If(place != "", "in the %s, ", place) + "check whether the server runs. If this shows a result, do not stop it"
	return []analyze.Command{WithCode(analyze.Command{Why: why}, step.Reads, query)}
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
	return analyzeJournal(units)
}

func analyzeJournal(units string) []analyze.Command {
	return []analyze.Command{{
		Run: "journalctl -b " + units + " | lastwrite analyze -",
		Why: "analyze the complete log. If the server writes a log file, provide that instead",
	}}
}

// AwaitQuorum returns the way back to a Primary Component that promotes no node.
func AwaitQuorum() analyze.Command {
	return analyze.Command{
		Why: "if no running node is Primary",
		Run: analyze.Task("Start the stopped nodes, or restore the network between the nodes. " +
			"Quorum returns once all members of the last Primary Component meet again."),
	}
}

// NeverDisturbPrimary forbids what would take down or split a cluster that still serves.
func NeverDisturbPrimary() analyze.Command {
	return analyze.Command{Why: "bootstrap while any node is Primary. Keep every Primary node running"}
}

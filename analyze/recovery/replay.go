package recovery

import (
	"cmp"
	"path"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/steps/shell"
	"github.com/lastwrite/lastwrite/internal/steps/step"
)

// replayScript is what extract writes with --format script, followed by the client.
const replayScript = "sh OUT/replay.sh "

// CanReplay reports whether the host's server can be bootstrapped alone, and be given a
// file of SQL before any other node starts.
func (h *Host) CanReplay() bool {
	startsWithOthers := h.Managed() || h.Together() || h.ElectsByFlag()
	return !startsWithOthers && !h.Remote() && h.program().isGalera
}

// ReplayAction applies the extracted transactions on a host for which CanReplay holds.
func (h *Host) ReplayAction(transactions uint64) Action {
	line := replayScript + h.Service.Client
	switch e := h.environment().(type) {
	case replayer:
		line = e.replay(h)
	case clientProvider:
		line = replayScript + e.client(h)
	}
	return Action{
		Host: h, Text: line, From: ".", Later: true, Does: "replay " + prose.Count(transactions, "transaction"),
		Why: "if it stops, run it again: it continues where it stopped",
	}.runWith(step.Commits).withTraits(step.EndsReplay)
}

// The server of a roll-forward listens only on this socket, in its data directory. report/script/engine/replay.sh has the name too.
const privateSocket = "lastwrite-replay.sock"

// bootstrapOptions is the variable that galera_new_cluster sets, and that the unit passes to the server
// (MariaDB/server support-files/mariadb.service.in).
const bootstrapOptions = "_WSREP_NEW_CLUSTER"

// CanKeepClientsOut reports whether the server can be started so that no application reaches it.
func (h *Host) CanKeepClientsOut() bool {
	const maxSocketPath = 107 // sun_path in unix(7)
	socket := h.privateSocket()
	isUsable := Quote(socket) == socket && len(socket) <= maxSocketPath // the unit splits its options at spaces
	return h.UsesSystemd() && h.Service.Bootstrap == "galera_new_cluster" && isUsable
}

func (h *Host) privateSocket() string { return path.Join(cmp.Or(h.Live, h.Data), privateSocket) }

// WithReplay completes the bootstrap of a host, and its check, with the replay. Where it can, it keeps clients
// and the server's own writers out from the start: a write between the replayed transactions would conflict with them.
func WithReplay(bootstrap, check Action, transactions uint64) []Action {
	h := bootstrap.Host
	if !h.CanKeepClientsOut() {
		return []Action{bootstrap, check, h.ReplayAction(transactions)}
	}
	private := *h
	private.public = h
	private.Service.Bootstrap = ""
	private.Service.Options = bootstrapOptions
	private.Service.Client += " -S " + h.privateSocket()
	bootstrap.Host = &private
	bootstrap.Does = "bootstrap the cluster, closed to clients"
	bootstrap.Text = "--wsrep-new-cluster --skip-networking --skip-slave-start --event-scheduler=OFF --socket=" + h.privateSocket()
	check.Host = &private
	replay := private.ReplayAction(transactions).withTraits(0) // the next step ends it
	return []Action{bootstrap, check, replay, Action{
		Host: h, Later: true, Does: "bootstrap the cluster again, open to clients", Why: "only after the replay is complete",
		Code: shell.And(shell.Cmd("systemctl unset-environment "+bootstrapOptions), shell.Cmd("systemctl stop "+h.Service.Unit), shell.Cmd(h.Service.Bootstrap)),
	}.runWith(step.Stops | step.Starts).withTraits(step.EndsReplay)}
}

// client is a command that passes SQL from standard input to the server's container.
func (e *container) client(h *Host) string {
	return e.exec(h) + "-i " + e.containers(h, "-q") + " " + h.statement("-B", "--skip-force").Line()
}

// offerReplays gives each plan that rolls forward its extract command.
func offerReplays(c *analyze.Cluster, given Request) {
	for _, p := range c.Plans {
		r := p.Replay
		if r == nil {
			continue
		}
		switch source := nodeNamed(c, r.Node); {
		case source.Bundled: // the files are still where the bundle was made
			r.Extract = ExtractReplay([]string{source.Path}, "", "", r.First, r.Last)
		case r.Node == p.Base || nodeNamed(c, p.Base).Bundled:
			r.Extract = given.extractReplay(r.Node, "", r.First, r.Last)
		default:
			r.Extract = given.extractReplay(r.Node, p.Base, r.First, r.Last)
		}
	}
}

// ExtractReplay words the command that writes a range of seqnos as a resumable script. The
// table definitions of base name the columns. Either node may be "".
func ExtractReplay(paths []string, source, base string, first, last uint64) string {
	return Request{Paths: paths}.extractReplay(source, base, first, last)
}

func (r Request) extractReplay(source, base string, first, last uint64) string {
	nodes := prose.If(source != "", "%s", Line(" --node %s", source)) + prose.If(base != "", "%s", Line(" --not-in %s", base))
	return r.Line("extract") + nodes + Line(" --from %d --to %d --format script --out OUT", first, last)
}

func nodeNamed(c *analyze.Cluster, name string) *analyze.Node {
	return lists.First(c.Nodes, func(n *analyze.Node) bool { return n.Name == name })
}

// prepareReplay returns the steps that bring the transactions to the host of the base. They
// precede all others, because an SST may overwrite their source.
func prepareReplay(c *analyze.Cluster, p *analyze.Plan) []analyze.Command {
	if p.Replay == nil {
		return nil
	}
	extract := analyze.Command{Run: p.Replay.Extract, Does: "extract the transactions that " + p.Base + " lacks", Why: "continue only if it ends with status 0"}
	if nodeNamed(c, p.Replay.Node).Bundled {
		if extract.Node = p.Replay.Node; extract.Node == p.Base {
			return []analyze.Command{extract}
		}
	}
	send := analyze.Task("copy ./OUT to your working directory on " + printable(p.Base))
	return []analyze.Command{extract, {Node: extract.Node, Run: send}}
}

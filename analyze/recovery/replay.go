package recovery

import (
	"cmp"
	"path"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// replayScript is what extract writes with --format script, followed by the client.
const replayScript = "sh OUT/replay.sh "

// CanReplay reports whether the host's server can be bootstrapped alone, and be given a
// file of SQL before any other node starts.
func (h *Host) CanReplay() bool {
	startsWithOthers := h.Managed() || h.Together() || h.ElectsByFlag()
	return !startsWithOthers && !h.Remote() && h.Program().IsGalera
}

// ReplayAction applies the extracted transactions on a host for which CanReplay holds.
func (h *Host) ReplayAction(transactions uint64) Action {
	line := replayScript + h.Service.Client
	switch e := h.Environment().(type) {
	case replayer:
		line = e.replay(h)
	case clientProvider:
		line = replayScript + e.client(h)
	}
	return Action{
		Host: h, Text: line, From: ".", Later: true, Does: "replay " + prose.Count(transactions, "transaction"),
		Why: "if it stops, run it again: it continues where it stopped",
	}.RunWith(step.Commits).WithTraits(step.EndsReplay)
}

// The server of a roll-forward listens only on this socket, in its data directory. report/script/engine/replay.sh has the name too.
const PrivateSocket = "lastwrite-replay.sock"

// CanKeepClientsOut reports whether the server can be started so that no application reaches it.
func (h *Host) CanKeepClientsOut() bool {
	const maxSocketPath = 107 // sun_path in unix(7)
	socket := h.PrivateSocket()
	isUsable := Quote(socket) == socket && len(socket) <= maxSocketPath // the unit splits its options at spaces
	return h.UsesSystemd() && h.Service.Bootstrap == "galera_new_cluster" && isUsable
}

func (h *Host) PrivateSocket() string { return path.Join(cmp.Or(h.Live, h.Data), PrivateSocket) }

func NodeNamed(c *analyze.Cluster, name string) *analyze.Node {
	return lists.First(c.Nodes, func(n *analyze.Node) bool { return n.Name == name })
}

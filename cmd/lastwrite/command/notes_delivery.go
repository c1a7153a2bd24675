package command

import (
	"path/filepath"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/analysis/conclude"
	"github.com/lastwrite/lastwrite/internal/repair"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// hostOutput is where the steps expect the copies on a host. Other users cannot put files there.
const hostOutput = "/root/OUT"

// A delivery describes how the repaired copies reach the steps that use them.
type delivery struct {
	out         string // the absolute path of the copies on this machine
	isOnOwnHost bool
	transfers   []copyTransfer
	unused      []string // the copies that no step uses
	needsLegend bool     // a step says OUT instead of the path
}

// A copyTransfer sends the directory of a node to a host.
type copyTransfer struct{ node, host string }

// newDelivery derives the transfers from the steps of a plan whose copies are below out.
func newDelivery(p *analyze.Plan, out string, isOnOwnHost bool) *delivery {
	d := &delivery{out: out, isOnOwnHost: isOnOwnHost}
	if absolute, err := filepath.Abs(out); err == nil {
		d.out = filepath.ToSlash(absolute)
	}

	nodes := conclude.RepairedNodes(p)
	isUsed := map[string]bool{}
	for _, c := range p.Installed().Commands {
		for _, node := range c.UsedCopies(nodes) {
			isUsed[node] = true
			d.add(&c, node)
		}
	}

	d.unused = lists.Where(nodes, func(node string) bool { return !isUsed[node] })
	return d
}

// add makes the copy of a node available to a command.
func (d *delivery) add(c *analyze.Command, node string) {
	switch {
	case c.Task() != "": // the operator decides where the copy goes
		d.needsLegend = true
	case d.isLocal(c):
		d.needsLegend = d.needsLegend || recovery.Quote(d.out) != d.out
	default:
		for _, host := range c.Nodes() {
			if t := (copyTransfer{node, host}); !slices.Contains(d.transfers, t) {
				d.transfers = append(d.transfers, t)
			}
		}
	}
}

// isLocal reports whether a command is typed on the machine that has the copies.
func (d *delivery) isLocal(c *analyze.Command) bool {
	return d.isOnOwnHost || c.Remote || c.Node == ""
}

// pathFor returns the directory in which the commands of a step find the copies.
func (d *delivery) pathFor(commands []analyze.Command) string {
	reader := lists.First(commands, analyze.UsesCopies)
	return prose.Either(d.isLocal(&reader), d.out, hostOutput)
}

// note writes the commands that send the copies, and names those that stay here.
func (d *delivery) note(line func(string, ...any), hostOf func(node string) string) {
	if len(d.transfers) > 0 {
		line("FIRST send the copies that the steps install, as %s/NODE. If that disk is too small, make %[1]s a link.", hostOutput)
		for _, t := range d.transfers {
			line("  %s", answer.SendCopyTo(hostOf(t.host), d.out, t.node, hostOutput))
		}
		line("")
	}

	if len(d.unused) > 0 {
		line("NOT SENT, because no step uses %s: %s.", prose.Verb(len(d.unused), "this copy", "these copies"), prose.Join(d.unused))
		line("")
	}

	if d.needsLegend {
		line("OUT in the steps stands for %s", d.out)
		line("")
	}
}

// isOnOwnHost reports whether the copies of a plan are made from the directories of this machine's servers.
func isOnOwnHost(a *invocation.Analysis, f *repair.File) bool {
	return !slices.ContainsFunc(conclude.RepairedNodes(&f.Plan), func(name string) bool { return !a.IsOnThisHost(name) })
}

// hostOf returns the ssh destination of a node, or a placeholder. The name of a directory or an archive proves no host.
func hostOf(a *invocation.Analysis, node string) string {
	if target := a.CollectedSSHTargets()[node]; target != "" {
		return target
	}

	isInFiles := func(n *analyze.Node) bool {
		return slices.ContainsFunc(n.Names, func(name analyze.Name) bool { return name.Kind == analyze.HostName && name.Text == node })
	}
	isNamedByFiles := a.Node(node) == nil || slices.ContainsFunc(a.Nodes(), isInFiles) // a member that was not provided has no directory to be named after
	if isNamedByFiles || slices.Contains(a.Options.SSHNodes, node) {
		return node
	}
	return "HOST-OF-" + node
}

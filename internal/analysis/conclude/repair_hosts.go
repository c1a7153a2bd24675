package conclude

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/internal/repair"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// Repairs returns the command lines that execute a plan file: one, or one for each host if the directories stayed
// there and only bundles came here. dirs are the paths that hold the data of the inputs.
func (a *Analysis) Repairs(p *analyze.Plan, given recovery.Request, dirs []string, file, out string) []analyze.Command {
	if !a.onHosts(p) {
		if a.BundleWithoutData(p.Steps) == nil {
			dirs = given.Paths
		}
		all := answer.Repair("", file, dirs, out, "it creates a new directory for each node")
		all.Run += given.InputFlags
		return []analyze.Command{all}
	}

	return lists.Map(RepairedNodes(p), func(node string) analyze.Command {
		own := (&repair.File{Plan: *p}).Only(node)
		sources := own.Sources()
		if len(sources) == 0 && a.Node(node) == nil { // a new member has no directory to pass on its host
			return answer.RepairNewNode(node, file, given.Paths, out)
		}
		return a.repairOnHost(node, own, file, out)
	})
}

// repairOnHost returns the command line that executes a node's part of a plan on its own host.
func (a *Analysis) repairOnHost(node string, own *repair.File, file, out string) analyze.Command {
	sources := own.Sources()
	if len(sources) == 0 || slices.Equal(sources, []string{node}) {
		const why = "it creates a new directory next to the old one"
		return answer.Repair(node, file, []string{a.Node(node).Path}, out, why)
	}

	// All hosts use the same path, so the files of another node need a place of their own.
	var dirs, copies []string
	for _, name := range sources {
		dir := a.Node(name).Path
		if name != node {
			part := commonDirectory(own.Plan.Steps, name)
			copies = append(copies, fmt.Sprintf("%s of %s to %s", path.Join(dir, part), name, path.Join("copy-of-"+name, part)))
			dir = "copy-of-" + name
		}
		dirs = append(dirs, name+"="+dir)
	}
	return answer.Repair(node, file, dirs, out, "it also needs files from other nodes: first copy "+prose.Join(copies))
}

// commonDirectory returns the top directory that has all files which steps read from a node, "." if there is none.
func commonDirectory(steps []analyze.Step, node string) string {
	parts := lists.Where(analyze.Gather(steps, func(s analyze.Step) []analyze.Part { return s.Parts }), func(p analyze.Part) bool { return p.Node == node })
	tops := lists.Distinct(parts, func(p analyze.Part) string {
		top, _, _ := strings.Cut(path.Dir(p.File), "/")
		return top
	})
	if len(tops) != 1 {
		return "."
	}
	return tops[0]
}

// RepairedNodes returns the nodes for which a plan writes a directory.
func RepairedNodes(p *analyze.Plan) []string {
	made := lists.Where(p.Steps, func(s analyze.Step) bool { return s.Op != analyze.LeaveOut && s.Node != "" })
	return lists.Distinct(made, func(s analyze.Step) string { return s.Node })
}

// takesFrom reports whether a command puts in place what repair wrote for a node.
func takesFrom(c *analyze.Command, node string) bool {
	return c.Work != nil && strings.HasPrefix(c.Spec.Object.Takes+"/", node+"/")
}

// onHosts reports whether the directories that a plan reads are on the nodes' own hosts.
func (a *Analysis) onHosts(p *analyze.Plan) bool {
	first := a.BundleWithoutData(p.Steps)
	if first == nil {
		return false
	}

	// Each host has sent a bundle of its own.
	isOtherBundle := func(in *pathlist.Input) bool { return in.Stored != nil && in.Stored.From != first }
	if slices.ContainsFunc(a.Inputs, isOtherBundle) {
		return true
	}

	// A single bundle may have been made from copies. Only on a host can it record whether the server runs.
	nodes := a.Nodes()
	return len(nodes) == 1 && (first.Origin != nil || nodes[0].Observed.Stopped || nodes[0].Observed.Running)
}

// hasNeedlessCopies reports whether repair would copy gigabytes for a plan that works in place.
func hasNeedlessCopies(c *analyze.Cluster, p *analyze.Plan) bool {
	const largeNode = 1 << 30
	isLarge := slices.ContainsFunc(c.Nodes, func(n *analyze.Node) bool { return n.DataBytes >= largeNode && n.BackupSet == nil })
	return isLarge && p.Script != "" && !answer.TakesCopies(p)
}

// withdrawOffers removes the scripts and the repaired copies that would need files which are not at hand, and needless copies.
func (k *conclusion) withdrawOffers(c *analyze.Cluster) {
	for i := range c.Plans {
		p := &c.Plans[i]
		if k.BundleWithoutData(p.Steps) != nil || slices.ContainsFunc(c.Nodes, func(n *analyze.Node) bool { return n.Observed.Running }) {
			p.Repair = ""
		}
		if hasNeedlessCopies(c, p) {
			p.Repair = ""
		}
		if p.Script != "" && k.needsStopBeforeScript(c, p) {
			p.StopFirst = p.Script
		}
		if p.Script == "" || !answer.TakesCopies(p) {
			continue
		}

		steps := k.ScriptSteps(p)
		if b := k.BundleWithoutData(steps); b != nil {
			if b.Origin != nil {
				p.Fetch = b.Origin.RecollectLine(steps)
			}
			p.Script = ""
		}
	}
}

// repairCommands is recovery.Request.Repairs. With only bundles, repair has nothing to work on here.
func (k *conclusion) repairCommands(c *analyze.Cluster, p *analyze.Plan, write, send analyze.Command) []analyze.Command {
	if k.BundleWithoutData(p.Steps) == nil {
		return []analyze.Command{write, send}
	}

	export := []analyze.Command{answer.WritePlan(p)}
	repairs := k.Repairs(p, k.CommandLine, k.Directories(), "PLAN.json", "OUT")
	if !k.onHosts(p) {
		return slices.Concat(export, repairs, []analyze.Command{send})
	}

	// repair refuses files that differ from those of its plan file, and a running server keeps changing them.
	if sources := k.runningSources(c, p); len(sources) > 0 {
		return k.repairFromNewCopies(c, p, sources, write, send)
	}

	here := lists.Where(repairs, func(r analyze.Command) bool { return r.Node == "" })
	remote := lists.Where(repairs, func(r analyze.Command) bool { // on the other hosts, the steps only edit lines
		return r.Node != "" && slices.ContainsFunc(p.Commands, func(c analyze.Command) bool { return takesFrom(&c, r.Node) })
	})
	return slices.Concat(export, here, []analyze.Command{answer.SendPlan()}, remote)
}

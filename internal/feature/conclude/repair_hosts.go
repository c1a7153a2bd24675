package conclude

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/input/inventory"
	"github.com/lastwrite/lastwrite/repair"
)

// Repairs are the command lines that carry a plan out: one, or one for each host
// where the directories stayed on them and only bundles came here. args are the
// paths that hold the data.
func (a *Analysis) Repairs(p *analyze.Plan, args []string, file, out string) []analyze.Command {
	if !a.onHosts(p) {
		return []analyze.Command{recovery.Repair("", file, args, out, "it creates a new directory for each node")}
	}
	var commands []analyze.Command
	f := &repair.File{Plan: *p}
	for _, node := range RepairedNodes(p) {
		from := f.Only(node).Sources()
		if len(from) == 0 {
			from = append(from, node)
		}
		why := "it creates a new directory next to the old one"
		var dirs []string
		for _, name := range from {
			dir := a.Node(name).Path
			if len(from) > 1 || name != node {
				dir, why = name+"="+dir, "it also needs files from other nodes: copy their directories here first"
			}
			dirs = append(dirs, dir)
		}
		commands = append(commands, recovery.Repair(node, file, dirs, out, why))
	}
	return commands
}

// RepairedNodes returns the nodes for which a plan writes a directory.
func RepairedNodes(p *analyze.Plan) []string {
	made := lists.Where(p.Steps, func(s analyze.Step) bool { return s.Op != analyze.LeaveOut && s.Node != "" })
	return lists.Distinct(made, func(s analyze.Step) string { return s.Node })
}

// takesFrom reports whether a command puts in place what repair wrote for a node.
func takesFrom(c *analyze.Command, node string) bool {
	return c.Work != nil && strings.HasPrefix(c.Work.Takes+"/", node+"/")
}

// onHosts reports whether the directories lie on several hosts: each sent a
// bundle of its own.
func (a *Analysis) onHosts(p *analyze.Plan) bool {
	first := a.BundleWithoutData(p.Steps)
	return first != nil && slices.ContainsFunc(a.Inputs, func(in *inventory.Input) bool { return in.Stored != nil && in.Stored.From != first })
}

// repairOnHosts puts the command lines of repairs into an answer that was made
// from bundles, where repair has nothing to work on here.
func (k *conclusion) repairOnHosts(c *analyze.Cluster) {
	for i := range c.Plans { // its script and its copies would need the files
		p := &c.Plans[i]
		if k.BundleWithoutData(p.Steps) != nil || slices.ContainsFunc(c.Nodes, func(n *analyze.Node) bool { return n.Observed.Running }) {
			p.Repair = ""
		}
		if recovery.TakesCopies(p) && k.BundleWithoutData(k.ScriptSteps(p)) != nil {
			p.Script = ""
		}
	}
	now := c.Answer.Now
	i := slices.IndexFunc(now, func(c analyze.Command) bool { return c.Repairs })
	if i < 0 || k.BundleWithoutData(c.Plans[0].Steps) == nil {
		return
	}
	commands := k.Repairs(&c.Plans[0], k.Directories(), "PLAN.json", "OUT")
	rest := i + 1
	if k.onHosts(&c.Plans[0]) {
		commands = slices.DeleteFunc(commands, func(r analyze.Command) bool { // all that changes there are lines
			return !slices.ContainsFunc(now, func(c analyze.Command) bool { return takesFrom(&c, r.Node) })
		})
		commands = slices.Insert(commands, 0, recovery.SendPlan())
		rest++ // OUT is made where it is needed
	}
	c.Answer.Now = slices.Concat(now[:i:i], []analyze.Command{recovery.WritePlan(&c.Plans[0])}, commands, now[rest:])
}

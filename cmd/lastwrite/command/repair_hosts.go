package command

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/input/inventory"
	"github.com/lastwrite/lastwrite/repair"
)

// repairs are the command lines that carry a plan out: one, or one for each host
// where the directories stayed on them and only bundles came here. args are the
// inputs as they were given.
func (a *analysis) repairs(p *analyze.Plan, args []string, file, out string) []analyze.Command {
	if a.bundledWithoutData(p.Steps) != nil {
		args = a.directories()
	}
	if !a.onHosts(p) {
		return []analyze.Command{recovery.Repair("", file, args, out, "it creates a new directory for each node")}
	}
	var commands []analyze.Command
	f := &repair.File{Plan: *p}
	for _, node := range nodeDirs(f) {
		from := f.Only(node).Sources()
		if len(from) == 0 {
			from = append(from, node)
		}
		why := "it creates a new directory next to the old one"
		var dirs []string
		for _, name := range from {
			dir := a.node(name).Path
			if len(from) > 1 || name != node {
				dir, why = name+"="+dir, "it also needs files from other nodes: copy their directories here first"
			}
			dirs = append(dirs, dir)
		}
		commands = append(commands, recovery.Repair(node, file, dirs, out, why))
	}
	return commands
}

// takesFrom reports whether a command puts in place what repair wrote for a node.
func takesFrom(c *analyze.Command, node string) bool {
	return c.Work != nil && strings.HasPrefix(c.Work.Takes+"/", node+"/")
}

// onHosts reports whether the directories lie on several hosts: each sent a
// bundle of its own.
func (a *analysis) onHosts(p *analyze.Plan) bool {
	first := a.bundledWithoutData(p.Steps)
	return first != nil && slices.ContainsFunc(a.inputs, func(in *inventory.Input) bool { return in.Stored != nil && in.Stored.From != first })
}

// repairOnHosts puts the command lines of repairs into an answer that was made
// from bundles, where repair has nothing to work on here.
func (a *analysis) repairOnHosts(c *analyze.Cluster) {
	for i := range c.Plans { // its script and its copies would need the files
		p := &c.Plans[i]
		if a.bundledWithoutData(p.Steps) != nil || slices.ContainsFunc(c.Nodes, func(n *analyze.Node) bool { return n.Observed.Running }) {
			p.Repair = ""
		}
		if recovery.TakesCopies(p) && a.bundledWithoutData(a.scriptSteps(p)) != nil {
			p.Script = ""
		}
	}
	now := c.Answer.Now
	i := slices.IndexFunc(now, func(c analyze.Command) bool { return c.Repairs })
	if i < 0 || a.bundledWithoutData(c.Plans[0].Steps) == nil {
		return
	}
	commands := a.repairs(&c.Plans[0], nil, "PLAN.json", "OUT")
	rest := i + 1
	if a.onHosts(&c.Plans[0]) {
		commands = slices.DeleteFunc(commands, func(r analyze.Command) bool { // all that changes there are lines
			return !slices.ContainsFunc(now, func(c analyze.Command) bool { return takesFrom(&c, r.Node) })
		})
		commands = slices.Insert(commands, 0, recovery.SendPlan())
		rest++ // OUT is made where it is needed
	}
	c.Answer.Now = slices.Concat(now[:i:i], []analyze.Command{recovery.WritePlan(&c.Plans[0])}, commands, now[rest:])
}

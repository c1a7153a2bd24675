package recovery

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// rowCommands returns the commands that read rows before a plan changes them: dump if it continues
// from damaged tables, and diff if it overwrites tables that may differ at the same position.
func rowCommands(c *analyze.Cluster, p *analyze.Plan, given []string) (commands []analyze.Command) {
	base := lists.First(c.Nodes, func(n *analyze.Node) bool { return n.Name == p.Base })
	if base == nil {
		return nil
	}
	if base.Rows.AreDamaged {
		flags := Line(" --node %s --out %s", base.Name, outputName(given, "rows-", base.Name)) + prose.If(base.Rows.NeedServer, " --unrecovered")
		commands = append(commands, analyze.Command{
			Run: "lastwrite dump " + stoppedInputs(c, given, base) + flags,
			Why: fmt.Sprintf("to save the readable rows of %s without a server, run", prose.Name(base.Name)),
		})
	}
	overwritten := lists.Where(c.Nodes, func(n *analyze.Node) bool {
		fate := p.FateOf(n.Name)
		return n != base && (fate.IsReplaced() || fate == analyze.FateResynced) && hasData(n) && !n.Rows.NeedServer
	})
	compared := lists.Where(overwritten, func(n *analyze.Node) bool { return n.Rows.MayDiverge })
	if len(compared) == 0 && base.Rows.MayDiverge { // one of the others stands for all
		compared = overwritten[:min(1, len(overwritten))]
	}
	isServing := base.Running || base.Observed.Running
	for i := 0; i < len(compared) && (isServing || !base.Rows.NeedServer); i++ {
		n := compared[i]
		commands = append(commands, analyze.Command{
			Run: "lastwrite diff " + stoppedInputs(c, given, base, n) + Line(" --node %s --node %s --tables", base.Name, n.Name),
			Why: fmt.Sprintf("to see which rows differ before %s is overwritten, run%s", prose.Name(n.Name),
				prose.If(isServing, " this with a backup of %s", prose.Name(base.Name))),
		})
	}
	return commands
}

// stoppedInputs returns the paths of this run, or placeholders if they lack the table files of stopped servers.
func stoppedInputs(c *analyze.Cluster, given []string, nodes ...*analyze.Node) string {
	if !slices.ContainsFunc(c.Nodes, func(n *analyze.Node) bool { return n.Bundled || n.Model == nil || n.Running || n.Observed.Running }) {
		return Words(given)
	}
	return Words(lists.Map(nodes, func(n *analyze.Node) string { return n.Name + "=DIRECTORY" }))
}

package answer

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// damagedPageCause is the catalogue's ID for a server that met a damaged InnoDB page.
const damagedPageCause = "page-damaged"

func hasDamagedRows(n *analyze.Node) bool {
	isLogged := n.System == "galera" && n.Status != nil && n.Status.Cause != nil && n.Status.Cause.ID == damagedPageCause
	return n.Rows.AreDamaged || isLogged
}

// offerDump returns the command that saves the rows of a base that are damaged, or that stop its server.
// Without a base, it does so if every copy is damaged.
func offerDump(c *analyze.Cluster, base string, given recovery.Request) []analyze.Command {
	if n := lists.First(c.Nodes, func(n *analyze.Node) bool { return n.Name == base && n.Rows.StopServer }); n != nil {
		return []analyze.Command{{
			Run: stoppedInputs(c, given, n).Line("extract") + recovery.Line(" --node %s --out %s", n.Name, outputName(given.Paths, "rows-", n.Name)),
			Why: "to get the database as an SQLite file for inspection, run",
		}}
	}
	copies := lists.Where(c.Nodes, func(n *analyze.Node) bool { return n.Name == base || base == "" && (hasData(n) || hasDamagedRows(n)) })
	if len(copies) == 0 || len(lists.Where(copies, hasDamagedRows)) < len(copies) {
		return nil
	}
	n := slices.MaxFunc(copies, func(a, b *analyze.Node) int { return cmp.Compare(a.Position.Index, b.Position.Index) })
	flags := recovery.Line(" --node %s --out %s", n.Name, outputName(given.Paths, "rows-", n.Name)) + prose.If(n.Rows.NeedServer, " --unrecovered")
	return []analyze.Command{{
		Run: stoppedInputs(c, given, n).Line("dump") + flags,
		Why: fmt.Sprintf("to save the readable rows of %s without a server, run", prose.Name(n.Name)),
	}}
}

// offerTableDiffs returns the commands that compare the base with the nodes that a plan overwrites, if their rows may differ at the same position.
func offerTableDiffs(c *analyze.Cluster, p *analyze.Plan, given recovery.Request) (commands []analyze.Command) {
	base := lists.First(c.Nodes, func(n *analyze.Node) bool { return n.Name == p.Base })
	if base == nil {
		return nil
	}
	overwritten := lists.Where(c.Nodes, func(n *analyze.Node) bool {
		fate := p.FateOf(n.Name)
		isOverwritten := fate.IsReplaced() || fate == analyze.FateResynced
		return n != base && isOverwritten && hasData(n) && !n.Rows.NeedServer
	})
	compared := lists.Where(overwritten, func(n *analyze.Node) bool { return n.Rows.MayDiverge })
	if len(compared) == 0 && base.Rows.MayDiverge { // one of the others stands for all
		compared = overwritten[:min(1, len(overwritten))]
	}
	isServing := base.Running || base.Observed.Running
	for i := 0; i < len(compared) && (isServing || !base.Rows.NeedServer); i++ {
		n := compared[i]
		commands = append(commands, analyze.Command{
			Run: stoppedInputs(c, given, base, n).Line("diff") + recovery.Line(" --node %s --node %s --tables", base.Name, n.Name),
			Why: fmt.Sprintf("to see which rows differ before %s is overwritten, run%s", prose.Name(n.Name),
				prose.If(isServing, " this with a backup of %s", prose.Name(base.Name))),
		})
	}
	return commands
}

// compareSides returns the diff of two nodes. It compares their rows where the write sets would not show how they differ.
func compareSides(c *analyze.Cluster, given recovery.Request, a, b string) []analyze.Command {
	nodes := recovery.Line(" --node %s --node %s", a, b)
	pair := lists.Where(c.Nodes, func(n *analyze.Node) bool { return n.Name == a || n.Name == b })
	mayDiverge := slices.ContainsFunc(pair, func(n *analyze.Node) bool { return n.Rows.MayDiverge })
	hasOtherUUID := slices.ContainsFunc(pair, func(n *analyze.Node) bool { return n.Rows.CanCompare && n.Position.History != pair[0].Position.History })
	isUnreadable := slices.ContainsFunc(pair, func(n *analyze.Node) bool { return n.Model == nil || n.Running || n.Rows.NeedServer })
	isBundled := slices.ContainsFunc(pair, func(n *analyze.Node) bool { return n.Bundled })

	why := "to compare " + a + " and " + b + ", run"
	needsRows := !isUnreadable && (mayDiverge || hasOtherUUID)
	switch {
	case !needsRows:
	case given.TableFetch != "":
		return []analyze.Command{
			{Run: given.TableFetch, Why: "to fetch the tables for a comparison, run"},
			{Run: recovery.Line("lastwrite diff %s", given.TableDir) + nodes + " --tables", Why: why},
		}
	case !isBundled:
		return []analyze.Command{{Run: given.Line("diff") + nodes + " --tables", Why: why}}
	case mayDiverge: // bundles have no rows, and their write sets may be identical
		return []analyze.Command{{Run: stoppedInputs(c, given, pair...).Line("diff") + nodes + " --tables", Why: why}}
	}
	return []analyze.Command{{Run: given.Line("diff") + nodes, Why: why}}
}

// stoppedInputs returns the paths of this run, or placeholders if they lack the table files of stopped servers.
func stoppedInputs(c *analyze.Cluster, given recovery.Request, nodes ...*analyze.Node) recovery.Request {
	if !slices.ContainsFunc(c.Nodes, func(n *analyze.Node) bool { return n.Bundled || n.Model == nil || n.Running || n.Observed.Running }) {
		return given
	}
	return recovery.Request{Paths: lists.Map(nodes, func(n *analyze.Node) string { return n.Name + "=DIRECTORY" })}
}

package conclude

import (
	"path/filepath"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/input/collect"
	"github.com/lastwrite/lastwrite/internal/repair"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// ChangingSources returns the nodes whose files on the hosts will not match a plan file when repair reads them there.
func (a *Analysis) ChangingSources(c *analyze.Cluster, p *analyze.Plan) []string {
	if !a.onHosts(p) {
		return nil
	}
	return a.runningSources(c, p)
}

// runningSources returns the nodes whose files a plan installs, and whose servers change them before repair reads them.
func (a *Analysis) runningSources(c *analyze.Cluster, p *analyze.Plan) []string {
	// A plan file can also describe directories that no step installs.
	targets := lists.Where(RepairedNodes(p), func(node string) bool {
		return slices.ContainsFunc(p.Commands, func(x analyze.Command) bool { return takesFrom(&x, node) })
	})
	installed := *p
	installed.Steps = lists.Where(p.Steps, func(s analyze.Step) bool { return slices.Contains(targets, s.Node) })

	roles := answer.RolesOf(c, p.Commands)
	return lists.Where((&repair.File{Plan: installed}).Sources(), func(name string) bool {
		n := a.Node(name)
		if n == nil || !n.Observed.IsUp() {
			return false
		}

		isRewrittenByStop := n.HasFixedLog && roles[name].StopsServing // its shutdown overwrites db.bin
		return !roles[name].IsStopped || isRewrittenByStop
	})
}

// repairFromNewCopies returns the commands that copy the files of running sources once, and repair from that copy.
func (k *conclusion) repairFromNewCopies(c *analyze.Cluster, p *analyze.Plan, sources []string, write, send analyze.Command) []analyze.Command {
	origin := k.onlyCollection()
	if origin == nil {
		return []analyze.Command{answer.CopyRunning(sources, "")}
	}

	// collect replaces no bundle, and the commands that save lost writes may have used the usual directory.
	target := *origin
	target.Dir = filepath.Clean(origin.Dir) + "-repair"
	fetch := answer.CopyRunning(sources, target.RecollectLine(p.Steps))

	// The new analysis has to make the same plan, or none: the next steps install its result.
	request := k.CommandLine
	request.Paths = []string{collect.DataDir(target.Dir)}
	write.Run = request.Line("repair")
	if len(k.Result.Clusters)+len(k.Others) > 1 {
		write.Run += recovery.Line(" --cluster %s", c.ID)
	}
	if !p.Chosen {
		write.Run += recovery.Line(" --plan %s", p.ID)
	}
	write.Run += " --out OUT"

	return []analyze.Command{fetch, write, send}
}

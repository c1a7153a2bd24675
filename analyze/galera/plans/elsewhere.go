package plans

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// askForExternalPaths asks for the directories without which nobody can tell who wrote
// last: only the redo log of a killed server knows where it ended.
func askForExternalPaths(g *state.Group) (plan.Draft, bool) {
	best := g.Node(g.Verdict.Recommended)
	wanted := lists.Where(g.Usable(), func(m *state.Model) bool {
		if best == nil || m == best {
			return m.Awaits()
		}
		ahead := !g.Reach[best].Floor.Covers(g.Reach[m].Ceiling) // perhaps
		return ahead && m.Awaits()
	})
	if len(wanted) == 0 || g.Node(g.Options.Choose) != nil {
		return plan.Draft{}, false
	}
	deciding := func(m *state.Model) []ondisk.Place { return lists.Where(m.Wanting(), ondisk.Place.DecidesPosition) }
	places := analyze.Gather(wanted, deciding)
	title := fmt.Sprintf("Do not start anything yet: the copies do not include %s. Copy %s from %s, then analyze again",
		places[0].Holds, pathList(places), prose.Join(state.Names(wanted)))
	p := plan.Ask("give-the-rest", title, "only part of each node was provided")
	for _, m := range wanted {
		for _, x := range deciding(m) {
			p.Actions = append(p.Actions, fetchPath(m, x))
		}
	}
	return p, true
}

// askForRedoLog asks for the redo logs of killed servers where none of them has one and
// no option file was given: that all of them lost it is less likely than that it lies
// on another disk.
func askForRedoLog(g *state.Group, list []*state.Model) (plan.Draft, bool) {
	if len(list) == 0 || slices.ContainsFunc(list, func(m *state.Model) bool { return !m.LacksLog() || len(m.Layout.Options) > 0 }) {
		return plan.Draft{}, false
	}
	title := fmt.Sprintf("Do not start anything yet: the copy of %s has no redo log, which determines the position. "+
		"It may be on another disk", prose.Join(state.Names(list)))
	search := do.OnEach(lists.Map(list, (*state.Model).Host), do.Run{
		Code: shell.Cmd("grep -rsE '^[[:space:]]*innodb[-_]log[-_]group[-_]home[-_]dir'", "/etc/my.cnf /etc/my.cnf.d /etc/mysql"),
		Why: "find the redo log directory on each host. Add it and the option files to the copy, and analyze again. " +
			"If there is no such setting and no ib_logfile0, -v shows the remaining options",
	}.With(step.Reads))
	return plan.Ask("give-the-rest", title, "the redo log was not provided", search...), true
}

// archive matches the path of something in an archive.
var archive = regexp.MustCompile(`\.(tar|tgz|zip|zst|gz)(/|$)`)

// fetchPath copies a place of the host into what was given, where it is found.
func fetchPath(m *state.Model, x ondisk.Place) recovery.Action {
	h := m.Host()
	line := recovery.Line("rsync -aR %s %s", cmp.Or(h.Address, m.Name())+":"+x.Path, path.Clean(m.Node.Path)+"/")
	if archive.MatchString(m.Node.Path) {
		line = analyze.Task(recovery.Line("Unpack %s, and copy %s of %s into it under the same path.", m.Node.Path, x.Path, m.Name()))
	}
	return do.Run{Text: line, Why: fmt.Sprintf("copy %s from %s", x.Path, m.Name())}.With(step.Reads).On(&recovery.Host{})
}

// pathList names places, each once.
func pathList(places []ondisk.Place) string {
	return ondisk.FileList(paths(places))
}

func paths(places []ondisk.Place) []string {
	return lists.Distinct(places, func(x ondisk.Place) string { return x.Path })
}

// mounted lets a person look whether the places are there that belong to the nodes
// and were not given: a server starts without a database whose disk is not
// mounted, and the others would take the loss over.
func mounted(kept []nodeAction) []recovery.Action {
	var out []recovery.Action
	for _, a := range kept {
		if list := a.Wanting(); len(list) > 0 && a.Kept && !a.Host().Bare() { // the shell of a host does not see what a container does
			out = append(out, do.Run{Decides: true, Code: shell.Cmd("ls -ld").With(lists.Map(paths(list), recovery.Quote)...),
				Does: "check that its other disks are mounted",
				Why: "part of the database is outside the data directory and was not analyzed. " +
					"If this command reports an error, mount the missing disk before you continue"}.With(step.Reads).On(a.Host()))
		}
	}
	return out
}

// externalPathsCondition returns what has to be true of the parts that were not copied, "" if there are none.
func externalPathsCondition(actions []nodeAction) string {
	kept := lists.Where(actions, func(a nodeAction) bool { return a.Kept && len(a.Wanting()) > 0 })
	if len(kept) == 0 {
		return ""
	}
	places := analyze.Gather(kept, func(a nodeAction) []ondisk.Place { return a.Wanting() })
	return fmt.Sprintf("%s %s present on %s", pathList(places), prose.Verb(len(paths(places)), "is", "are"), prose.Join(lists.Map(kept, nodeAction.Name)))
}

// lostBinlog is the index of a binary log of a node that is kept, whose newest file
// is not there, "" if there is none. nodes are all such nodes.
func lostBinlog(actions []nodeAction) (index string, nodes []string) {
	for _, a := range actions {
		if o := lists.First(a.Obstacles, func(o ondisk.Obstacle) bool { return o.Absent && o.OfBinlog() }); a.Kept && o.Absent {
			index, nodes = cmp.Or(index, prose.Join(lists.Map(o.Without, path.Base))), append(nodes, a.Name())
		}
	}
	return index, nodes
}

package plans

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

func bootstrapTitle(g *state.Group, base *state.Model, actions []nodeAction, edits []recovery.Action, lateJoiners []string) plan.Title {
	isLate := func(a recovery.Action) bool { return slices.Contains(lateJoiners, a.Host.Node) }
	t := plan.Title{
		Before: editClauses(slices.DeleteFunc(slices.Clone(edits), isLate), len(actions)),
		After:  []string{"bootstrap " + base.Name()},
		Later:  editClauses(lists.Where(edits, isLate), len(actions)),
	}

	early := lists.Where(actions, func(a nodeAction) bool { return !slices.Contains(lateJoiners, a.Name()) })
	switch index, nodes := lostBinlog(early); {
	case len(base.Lost) > 0:
		which := prose.Either(slices.ContainsFunc(base.Lost, base.ReplacedFile), "correct", "missing")
		t.Before = []string{fmt.Sprintf("restore the %s table files of %s", which, base.Name())}
	case base.Backup != nil:
		t.Before, t.After = []string{"restore the backup named " + base.Name()}, []string{"bootstrap the restored node"}
	case base.Aside() != "":
		dir := path.Base(base.Aside())
		host := strings.TrimSuffix(base.Name(), "/"+dir)
		t.Before, t.After = []string{fmt.Sprintf("rename %s to %s on %s", dir, path.Base(base.Host().Data), host)}, []string{"bootstrap " + host}
	case index != "":
		t.TellMissing("The last binary log is missing on " + prose.Join(nodes))
		t.Before = []string{fmt.Sprintf("rename the list of binary logs (%s) on %s", index, prose.Join(nodes))}
	}

	lost := lists.Where(actions, func(a nodeAction) bool { return a.Idle && g.IsLost(a.Model) })
	switch others := len(actions) - len(lost) - 1; {
	case others == 0:
	case g.WroteAlone(base) && !othersKept(base, actions):
		t.Tell(base.Name() + " " + base.Log.Unreplicated.Wrote() + " data without replication")
		t.After = append(t.After, prose.Verb(others, "rejoin the other node", "rejoin the others")+" with a full state transfer")
	default:
		t.After = append(t.After, prose.Verb(others+len(arbitratorNodes(g)), "start the other node", "start the others"))
	}
	return t
}

// editClauses summarizes the edits on some of total nodes: "edit grastate.dat on db1 and db2".
// Files are named together only if they change on the same nodes.
func editClauses(edits []recovery.Action, total int) (clauses []string) {
	on := func(actions []recovery.Action) string {
		nodes := slices.Sorted(slices.Values(lists.Distinct(actions, func(a recovery.Action) string { return a.Host.Node })))
		if len(nodes) > 2 {
			return fmt.Sprintf(" on %s%d nodes", prose.If(len(nodes) == total, "all "), len(nodes))
		}
		return " on " + prose.Join(nodes)
	}
	isRecovery := func(a recovery.Action) bool { return a.Op == recovery.Recover }
	if recoveries := lists.Where(edits, isRecovery); len(recoveries) > 0 {
		return append(editClauses(slices.DeleteFunc(slices.Clone(edits), isRecovery), total), "recover the seqno"+on(recoveries))
	}

	if titled := lists.Where(edits, func(a recovery.Action) bool { return a.Title != "" }); len(titled) > 0 {
		clauses = []string{prose.Join(lists.Distinct(titled, func(a recovery.Action) string { return a.Title })) + on(titled)}
	}
	edits = lists.Where(edits, func(a recovery.Action) bool { return a.Title == "" })
	fileOf := func(a recovery.Action) string { return prose.Either(a.Path == "", "other files", path.Base(a.Path)) }
	whereIs := func(file string) string {
		return on(lists.Where(edits, func(a recovery.Action) bool { return fileOf(a) == file }))
	}
	const mostNamed = 3
	switch files := lists.Distinct(edits, fileOf); {
	case len(files) == 0:
		return clauses
	case len(files) > mostNamed || edits[0].Path == "":
		return append(clauses, "edit files"+on(edits))
	default:
		return append(clauses, "edit "+prose.Join(lists.Map(lists.Distinct(files, whereIs), func(where string) string {
			return prose.Join(lists.Where(files, func(file string) bool { return whereIs(file) == where })) + where
		})))
	}
}

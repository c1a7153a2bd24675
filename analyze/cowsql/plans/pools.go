package plans

import (
	"fmt"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/checks"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// poolDirectories lists where the instances and the custom volumes of a database have their directories, in every kind of pool
// (lxc/incus internal/server/storage/drivers/utils.go GetVolumeMountPath, internal/server/project/project.go Instance and StorageVolume).
const poolDirectories = "SELECT iif(i.type, 'virtual-machines/', 'containers/') || iif(p.name = 'default', '', p.name || '_') || i.name " +
	"FROM instances i JOIN projects p ON p.id = i.project_id " +
	"UNION SELECT 'custom/' || p.name || '_' || v.name FROM storage_volumes v JOIN projects p ON p.id = v.project_id"

// comparePools ends a draft of Incus or LXD that may give up writes with a step that names what only the storage pools, or only the database, have.
func comparePools(g *state.Group, d *plan.Draft) {
	base := g.Member(d.Base)
	if base == nil || !base.IsIncusOrLXD() || !mayForgetObjects(g, d) {
		return
	}

	admin, tool := "incus admin", "incus admin recover"
	if base.Layout.Product == hostlayout.LXD {
		admin, tool = "lxd", "lxd recover"
	}
	for _, actions := range []*[]recovery.Action{&d.Actions, &d.Placement} {
		for _, a := range *actions {
			if a.Op == recovery.Start && (a.Host.UsesSystemd() || a.Host.Kind.UsesSnaps()) {
				*actions = append(*actions, listDifferences(a.Host, admin, tool, !base.HasPeers()))
			}
		}
	}
}

func mayForgetObjects(g *state.Group, d *plan.Draft) bool {
	found := foundStateOf(g, d)
	isOfClient := func(l analyze.Loss) bool { return !l.Uncommitted }
	isOtherState := found != nil && !found.IsProven || d.Restored || g.Options.Database != nil
	return isOtherState || slices.ContainsFunc(d.KnownLosses(), isOfClient) || mayLackLastWrites(g, d)
}

// mayLackLastWrites reports whether the loss of a single server depends on segments that are known to be missing.
func mayLackLastWrites(g *state.Group, d *plan.Draft) bool {
	base := g.Member(d.Base)
	if len(g.Members) > 1 || base.HasPeers() {
		return false
	}

	// The routine condition also fits a clean stop, but that leaves no db.bin which is newer than the log.
	isDoubt := func(x analyze.Premise) bool { return !x.IsRoutine || hasDumpAfterLog(g, base) }
	return slices.ContainsFunc(logEndPremises(g, base), isDoubt) || checks.LacksUsedOpenSegment(base)
}

// listDifferences lists the instances without a directory only if hasAllInstances: a member of a cluster lacks those of the others.
func listDifferences(h *recovery.Host, admin, tool string, hasAllInstances bool) recovery.Action {
	pools := recovery.Quote(path.Join(h.Data, "storage-pools"))
	isKnown := shell.Pipe(shell.Cmd(`printf %s "$known"`), shell.Cmd(`grep -qF " ${d#*/storage-pools/*/} "`))
	report := shell.Cmd(`printf '%s\n'`, `"`+tool+` can import $d"`)
	code := shell.And(
		shell.Cmd(admin+" waitready --timeout=300"),
		shell.Capture("known", shell.Cmd(admin+" sql global", `"`+poolDirectories+`"`)),
		shell.Loop(
			shell.Cmd("for d in", fmt.Sprintf("%[1]s/*/containers/* %[1]s/*/virtual-machines/* %[1]s/*/custom/*", pools)),
			shell.Or(shell.Cmd(`test ! -d "$d"`), isKnown, report)))
	if hasAllInstances {
		code = shell.And(code, listInstancesWithoutFiles(pools))
	}

	a := do.Run{Code: code, Later: true, Does: "compare the database with the storage pools"}.With(step.Reads).On(h)
	a.NeedsServer = true
	return a
}

// listInstancesWithoutFiles names those that were deleted or renamed by the lost writes.
func listInstancesWithoutFiles(pools string) shell.Code {
	hasFiles := shell.Cmd("ls -d " + pools + `/*/"$d" >/dev/null 2>&1`)
	report := shell.Cmd(`printf '%s\n'`, `"the database lists $d, but no storage pool has it"`)
	return shell.Pipe(
		shell.Cmd(`printf %s "$known"`),
		shell.Cmd(`grep -oE ' (containers|virtual-machines)/[^ ]+'`),
		shell.Loop(shell.Cmd("while read -r d"), shell.Or(hasFiles, report)))
}

package plans

import (
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/checks"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// This file is what a plan does because an image's entrypoint starts the servers.

// withDefinitionChanges returns the stops of a plan with the changes of the containers' definitions, which follow them. If
// the definition of pods is not known to be harmless, a test precedes the stops.
func withDefinitionChanges(stops []recovery.Action, base *state.Model, actions []nodeAction) []recovery.Action {
	var changes []recovery.Action
	for _, a := range lists.Where(actions, func(a nodeAction) bool { return !a.Idle }) {
		changes = append(changes, plan.Fixes(a.Problems.With(state.InDefinition), a.Host())...)
	}
	if len(changes) == 0 && len(actions) > 1 && !base.HasCompleteStart() {
		return append(base.Host().TestPodsJoin(), stops...)
	}
	return append(stops, changes...)
}

// containerChanges returns the change of a joiner's definition next to members that serve. That of a pod needs no
// stop, which would reach all pods, so the builder adds it.
func (a nodeAction) containerChanges() []recovery.Action {
	if h := a.Host(); !h.Together() {
		return plan.Fixes(a.Problems.With(state.InDefinition), h)
	}
	return nil
}

// endBootstrapsOfServing completes the plan of a serving cluster in which a running container still bootstraps at every start.
// The next restart of the stack would split it.
func endBootstrapsOfServing(g *state.Group, d *plan.Draft) {
	bootstrapping := lists.Where(g.Up, func(m *state.Model) bool { return len(checks.BootstrapOptions(m)) > 0 })
	if len(bootstrapping) == 0 || len(g.Nodes) == 1 {
		return
	}

	remedies := lists.Distinct(analyze.Gather(bootstrapping, checks.BootstrapOptions), recovery.BootstrapRemedy)
	d.Title.Suffix += ". Before the next start of " + prose.Join(state.Names(bootstrapping)) + ", " + prose.Join(remedies)
	for _, m := range bootstrapping {
		d.Actions = append(d.Actions, checks.TargetOf(&g.Comparison, m).WhileServing(m.Host())...)
	}
}

// forbidBootstrapByState gives a container that awaits an SST a state file without a position. Galera bootstraps a node
// that has no such file, whatever makes it try (codership/galera galera/src/replicator_smm.cpp, ReplicatorSMM::connect).
func forbidBootstrapByState(m *state.Model, h *recovery.Host) []recovery.Action {
	if !h.Bare() || h.Managed() {
		return nil
	}
	file := m.On(h, m.Layout.StateFile("grastate.dat"))
	return []recovery.Action{do.Write{
		Path: file, Lines: provider.StateLines(galera.SavedState{Seqno: -1}), Guards: provider.SeqnoGuard(nil, file),
		Why:    "with this file the node can join, but cannot bootstrap",
		Leaves: []recovery.Guard{recovery.HasValue(file, "uuid", galera.UUID{}.String())},
	}.On(h)}
}

// upgradeInfo are the files by which the official image knows that it need not upgrade the data.
var upgradeInfo = []string{"mariadb_upgrade_info", "mysql_upgrade_info"}

// prepareEmptyVolume keeps the entrypoint of a MariaDB image from creating a database in an emptied directory. It would
// replace the password of the health check, which has to be that of the donor's accounts, and run the scripts for a
// first start. Both images look for the directory mysql (MariaDB/mariadb-docker docker-entrypoint.sh, docker_setup_env;
// bitnami/containers libmariadbgalera.sh, mysql_initialize). MySQL initializes only a directory without files.
func prepareEmptyVolume(m *state.Model, h *recovery.Host) []recovery.Action {
	if !h.Bare() || h.Managed() || m.Node.Product != ondisk.MariaDB {
		return nil
	}
	out := forbidBootstrapByState(m, h)
	mayUpgrade := h.Start == nil || h.Start.Upgrades
	if mayUpgrade && len(entrypointFiles(m, h)) == 0 { // it would start a server on the empty directory
		return out
	}
	return append(out, do.Empty{Path: path.Join(h.Data, "mysql"), Why: "the entrypoint then creates no database"}.On(h))
}

// entrypointFiles returns the files that an emptied directory keeps for the entrypoint, beside those of keyFiles.
func entrypointFiles(m *state.Model, h *recovery.Host) []string {
	hasHealthCheck := m.Has(m.Layout.DataFile(recovery.HealthCheckFile))
	if !h.Bare() || h.Managed() || !hasHealthCheck {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(upgradeInfo), func(name string) bool { return !m.Has(m.Layout.DataFile(name)) })
}

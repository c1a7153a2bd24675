package plans

import (
	"fmt"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// This file is what a plan does because of the unit, agent or operator that starts the servers.

// correctStateFile corrects the grastate.dat of a node that gets an SST with its directory in place.
// Agents and operators elect the node that has the flag or the highest seqno in that file,
// and entrypoints pass the seqno on to the server.
func correctStateFile(m *state.Model) []recovery.Action {
	if m.State == nil || !m.State.SafeToBootstrap && !m.Contradicted() {
		return nil
	}

	want := galera.SavedState{UUID: m.State.UUID, Seqno: m.State.Seqno}
	if m.Contradicted() {
		want = galera.SavedState{UUID: m.UUID, Seqno: -1}
	}
	if !provider.IsEditable(m.State) {
		return replaceStateFile(m, want)
	}
	return editStateFile(m, changedLines(m.State.SavedState, want), stateGuards(m, m.Host()))
}

// beforeSST prepares a node whose data the plan replaces. Its option files are corrected like
// those of any other: an emptied node with an empty cluster address would bootstrap.
func (a nodeAction) beforeSST() (edits, emptying []recovery.Action) {
	setup, _ := a.fixes(false)
	isInPlace := a.fate() == analyze.FateResynced
	switch {
	case a.IsRetested && isInPlace:
		return append(setup, a.retest(false)...), nil
	case a.IsRetested:
		return append(setup, a.retest(false)...), emptyDataDir(a)
	case isInPlace:
		return append(setup, correctStateFile(a.Model)...), nil
	}
	return setup, emptyDataDir(a)
}

// holds keeps the pods that start before w from bootstrapping, and releases them once w serves.
func holds(w *state.Model, actions []nodeAction) (hold, release []recovery.Action) {
	var prepared, others []*recovery.Host
	for _, a := range actions {
		if a.Kept || a.Lagging && a.fate() == analyze.FateResynced && a.Model.State != nil {
			prepared = append(prepared, a.Host())
		} else {
			others = append(others, a.Host())
		}
	}
	return w.Host().Hold(prepared, others)
}

// prepareEmptyDir gives an emptied data directory what the server needs before its SST: the
// subdirectories that options name, and the keys and certificates. The server's own SST
// keeps *.pem too (cpat in MariaDB/server scripts/wsrep_sst_mariabackup.sh).
func prepareEmptyDir(m *state.Model, h *recovery.Host) []recovery.Action {
	var out []recovery.Action
	for _, dir := range m.NeededSubdirs() {
		out = append(out, do.Empty{Path: path.Join(h.Data, dir), Why: "the server needs this directory and does " +
			"not create it"}.On(h))
	}
	names := append(keyFiles(m), entrypointFiles(m, h)...)
	if len(names) > 0 {
		out = append(out, do.CarryOver{Path: h.Data, Names: names, Why: "the other nodes would reject new " +
			"certificates"}.On(h))
	}
	if slices.Contains(names, recovery.HealthCheckFile) {
		out[len(out)-1].Does = "copy the keys and the password of the health check into it"
		out[len(out)-1].Why = ""
	}
	if len(out) == 0 || !ondisk.IsFromMySQL(m.Node.Product) || h.Bare() || h.Remote() {
		return out
	}
	// The unit runs this command if there is no directory mysql, and it fails once the data
	// directory has any file: percona/percona-xtradb-cluster build-ps/debian/extra/mysql-systemd,
	// mysql/mysql-server sql/sql_initialize.cc initialize_create_data_directory.
	return slices.Insert(out, 0, do.Run{
		Makes: h.Data, Why: "initialize the directory while it is empty. The unit cannot do that later",
		Code: shell.Or(
			shell.Cmd(recovery.Line("test -d %s", path.Join(h.Data, "mysql"))),
			shell.Cmd(shell.FindServers+" mysqld --initialize --user=mysql --tmpdir=/tmp", recovery.Line("--datadir=%s", h.Data))),
	}.With(step.Edits).On(h))
}

// keyFiles are the names, as patterns, of the keys, certificates and option files in the data
// directory. Percona XtraDB Cluster 8 encrypts its traffic with the *.pem files there unless
// told otherwise, so they count also if the copy left them out.
func keyFiles(m *state.Model) []string {
	var names []string
	if m.Node.Product == ondisk.Percona && m.Has(m.Layout.DataFile("mysql.ibd")) {
		names = append(names, "*.pem")
	}
	for _, file := range lists.Where(m.Below(m.Data), func(name string) bool { return Belongs(m, name) }) {
		switch base := path.Base(file); {
		case path.Dir(file) != m.Data && path.Dir(path.Dir(file)) != m.Data:
		case slices.Contains([]string{".pem", ".crt", ".key"}, path.Ext(base)):
			names = append(names, "*"+path.Ext(base))
		case base == "backup-my.cnf": // of the last SST
		case recovery.IsSecret(base), base == "mysqld.my": // the manifest that loads a keyring
			names = append(names, base)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// environmentWarnings are about other ways in which the environment starts the cluster.
func environmentWarnings(g *state.Group, w *state.Model, actions []nodeAction) (out []string) {
	h := w.Host()
	if own := h.Own(); own != "" {
		out = append(out, fmt.Sprintf("`%s` on the deployment host also recovers the cluster, starting with %s (before 2024.2 the command is "+
			"mariadb_recovery). Without the option it picks the highest seqno and does not compare cluster UUIDs.", own, w.Name()))
	}
	switch absent := g.UnanalyzedAddresses(w); {
	case h.Kind.HasAgent() && len(absent) > 0 && !w.SaysLast(): // ClusterLabs/resource-agents heartbeat/galera.in detect_first_master
		out = append(out, "Pacemaker's agent waits for the seqno of every member, and "+prose.Join(absent)+prose.Verb(len(absent), " was", " were")+
			" not analyzed. These steps bootstrap without that. If Pacemaker is off, leave it off until the files are edited.")
	case h.Kind.HasAgent() && agentAgrees(g, w, actions):
		out = append(out, "If Pacemaker is off and all nodes are available, starting it is enough: its agent bootstraps a node with the same data. "+
			"Do not run these steps after that. They are for a Pacemaker that is waiting for a node.")
	case h.Kind.HasAgent():
		out = append(out, "If Pacemaker is off, leave it off until the files are edited: its agent could bootstrap the wrong node, or fail to start one.")
	case h.Sealed() && w.Node.Product == ondisk.Percona && len(actions) > 1:
		// percona/percona-docker percona-xtradb-cluster-8.0/dockerdir/entrypoint.sh and etc/mysql/node.cnf;
		// codership/galera gcomm/src/gmcast.cpp GMCast::connect_precheck.
		out = append(out, "In Percona's image, a container without CLUSTER_JOIN bootstraps at every start, and one whose CLUSTER_JOIN lists only "+
			"stopped containers fails with \"No address to connect\". Create all containers, with all members in CLUSTER_JOIN, before you start any.")
	}
	return out
}

// agentAgrees reports whether Pacemaker's agent, left alone, bootstraps a node that has all
// data of w, and overwrites no other. It takes a node with the flag and a seqno, else the highest seqno of any
// history (ClusterLabs/resource-agents heartbeat/galera.in detect_first_master).
func agentAgrees(g *state.Group, w *state.Model, actions []nodeAction) bool {
	if !g.Verdict.Decided || g.Verdict.Provisional || len(g.Options.Lost) > 0 || !slices.Contains(g.Verdict.MostRecent, w.Name()) {
		return false
	}
	return !slices.ContainsFunc(actions, func(a nodeAction) bool {
		setup, data := a.fixes(a.Model == w)
		state := a.Model.State
		truthful := state != nil && state.UUID == w.UUID && !a.Contradicted()
		if !truthful || !a.Span.Exact() || len(setup)+len(data) > 0 {
			return true
		}
		elected := state.SafeToBootstrap && state.Seqno >= 0
		return !a.Kept || elected && w.Span.Floor.IsAbove(a.Span.Ceiling)
	})
}

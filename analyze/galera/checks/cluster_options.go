package checks

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkClusterName reports a node whose wsrep_cluster_name is not that of the other nodes
// of its history. They refuse its handshake.
func checkClusterName(g *state.Comparison, m *state.Model) check.Problems {
	own := m.Layout.Server.ClusterName
	withName := func(name string) []*state.Model {
		return lists.Where(g.Nodes, func(o *state.Model) bool { return o.Layout.Server.ClusterName.V == name })
	}
	prevails := func(o *state.Model) bool {
		name := o.Layout.Server.ClusterName.V
		theirs, ours := len(withName(name)), len(withName(own.V))
		mine, their := m.Node.Observed.Last, o.Node.Observed.Last
		onlyMineFailed := mine != nil && !mine.WasUp && their != nil && their.WasUp
		wins := theirs > ours || theirs == ours && onlyMineFailed
		return name != "" && name != own.V && wins
	}
	other := lists.First(g.Nodes, func(o *state.Model) bool { return (o.UUID == m.UUID || m.UUID.IsZero()) && prevails(o) })
	if own.V == "" || other == nil {
		return nil
	}
	name := other.Layout.Server.ClusterName.V
	peers := state.Names(withName(name))
	cause := fmt.Sprintf("Node %s cannot join: its wsrep_cluster_name is \"%s\", not \"%s\" as on %s.", m.Name(), own.V, name, prose.Join(peers))
	fix := setOption(m, own.At, "wsrep_cluster_name = "+name, "set it to "+name)
	for i := range fix {
		fix[i].Why = "set wsrep_cluster_name to " + name
	}
	p := check.New("LWG091", m.Name(), m.At(own.At, own.V), "%s Nodes with different names refuse each other's connections.", cause).
		With(check.OutsideData).
		FixedBy(fix...).
		EndangersRestart("Set wsrep_cluster_name to "+name+" in the option file.").
		Warns("Set wsrep_cluster_name of %s to %s before it starts.", m.Name(), name)
	p.Lead = cause
	return check.Problems{p}
}

// checkWsrepOn reports a MariaDB option file that configures a cluster without wsrep_on, which
// is off by default. Containers may pass it on the command line, so another node has to set it.
func checkWsrepOn(g *state.Comparison, m *state.Model) check.Problems {
	s := m.Layout.Server
	othersSetIt := slices.ContainsFunc(g.Nodes, func(o *state.Model) bool { return o.Layout.Server.WsrepOn.V })
	if m.Node.Product != ondisk.MariaDB || s.WsrepOn.Set || !s.ClusterAddress.Set || !othersSetIt {
		return nil
	}
	fix := setOption(m, s.ClusterAddress.At, "wsrep_cluster_address", "add the line wsrep_on=ON next to it")
	for i, a := range fix {
		if a.Op == recovery.Configure {
			code := shell.Cmd("sed -i"+recovery.Aside+" -E '/^[[:space:]]*wsrep[-_]cluster[-_]address/a wsrep_on=ON'", recovery.Quote(a.Path))
			fix[i] = do.Run{
				Code: code, Makes: a.Path, Results: []recovery.Guard{recovery.HasText(a.Path, "wsrep_on=ON")},
				Title: "set wsrep_on=ON", Why: "add wsrep_on=ON to the option file",
			}.With(step.Edits).On(a.Host)
		}
	}
	cause := fmt.Sprintf("Replication is off on %s: its option file has no wsrep_on=ON.", m.Name())
	p := check.New("LWG092", m.Name(), m.At(s.ClusterAddress.At, "wsrep_cluster_address"), "%s It would run standalone, serve stale data and "+
		"accept writes.", cause).
		With(check.OutsideData).FixedBy(fix...).EndangersRestart(writeWsrepOn).Warns("Add wsrep_on=ON to the option file of %s before it starts.", m.Name())
	p.Lead = cause
	return check.Problems{p}
}

// installOptions is the fix for a member that has lost the options of its cluster.
const installOptions = "Install the Galera options of another member, with this node's own name and address."

// checkGaleraOptions reports a member whose option files lack what those of its peers have, as after a new installation.
// The peers show that no manager passes these options.
func checkGaleraOptions(g *state.Comparison, m *state.Model) check.Problems {
	lacks := func(o *state.Model, name string) bool {
		value, isSet := o.Node.Observed.Settings.Options[name]
		return !isSet || strings.EqualFold(value, "none")
	}
	isOnHost := func(o *state.Model) bool {
		return o.Node.Observed.Settings != nil && o.Node.Observed.Start == nil && o.UnitState() != ""
	}
	peers := lists.Where(g.Nodes, func(o *state.Model) bool { return o != m && isOnHost(o) })
	if !isOnHost(m) {
		return nil
	}

	missing := lists.Where([]string{"wsrep_provider", "wsrep_cluster_address"}, func(name string) bool {
		return lacks(m, name) && slices.ContainsFunc(peers, func(o *state.Model) bool { return !lacks(o, name) })
	})
	if len(missing) == 0 {
		return nil
	}

	cause := fmt.Sprintf("The options of %s have no %s, so it starts without Galera.", m.Name(), strings.Join(missing, " or "))
	p := check.New("LWG092", m.Name(), m.At(placeOf(m, missing[0]), "not set"), "%s", cause).With(check.OutsideData).EndangersRestart(installOptions)
	p.Lead, p.Remedy = cause, installOptions
	return check.Problems{p}
}

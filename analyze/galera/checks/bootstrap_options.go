package checks

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/parse"
)

// checkBootstrapOptions reports options and units that bootstrap at every start.
func checkBootstrapOptions(g *state.Comparison, m *state.Model) (found check.Problems) {
	add := func(at parse.Span, quote, text string, fix ...recovery.Action) {
		if _, ok := m.StartOption(at); ok { // see checkContainerBootstrap
			return
		}
		found = append(found, check.New("LWG044", m.Name(), m.At(at, quote), "%s", text).
			With(state.AlwaysBootstraps|check.OutsideData).FixedBy(fix...).
			EndangersRestart("List all nodes in wsrep_cluster_address, and remove every bootstrap option from the option files and the service.").
			Requires("%s bootstraps a new cluster at every start (LWG044). Before the first step, list all nodes in its wsrep_cluster_address and remove "+
				"the bootstrap option.", m.Name()))
	}
	s := m.Layout.Server
	if a := s.ClusterAddress; a.V.Scheme == "gcomm" && len(a.V.Members) == 0 {
		add(a.At, "wsrep_cluster_address = gcomm://", "wsrep_cluster_address lists no other node, so every start bootstraps a new cluster, even an "+
			"automatic start after a power failure. List all nodes there, and bootstrap only by command.", listAllMembers(g, m)...)
	}
	if o := s.WsrepNewCluster; o.V {
		add(o.At, "wsrep_new_cluster", "wsrep_new_cluster is set in the option file, so every start bootstraps. Remove it.",
			setOption(m, o.At, "wsrep_new_cluster", removeOption)...)
	}
	if o := s.Provider.PCBootstrap; o.V {
		add(o.At, "pc.bootstrap", "pc.bootstrap is set in the option file, so every start forms a Primary Component, with or without the other "+
			"nodes. Remove it.", removePCBootstrap(m, o.At)...)
	}
	for _, b := range serviceBootstraps(m) {
		text := b.File + " passes --wsrep-new-cluster at every start, so even an automatic start after a power failure bootstraps a second cluster. " +
			"Remove the option, and bootstrap only by command."
		code := shell.Cmd("sed -i"+recovery.Aside+" -E 's/--wsrep[-_]new[-_]cluster(=[[:alnum:]]+)?//'", recovery.Quote("/"+b.File))
		results := []recovery.Guard{recovery.LacksMatch("/"+b.File, `^[^#]*--wsrep[-_]new[-_]cluster`)}
		switch {
		case b.File == ondisk.EnabledBootstrap:
			results = nil
			text = b.File + ": the bootstrap unit starts at boot, so the node would form a second cluster. Disable this unit and enable mysql.service."
			code = shell.Cmd("systemctl disable " + path.Base(ondisk.EnabledBootstrap))
		case strings.Contains(b.File, "/systemd/"):
			code = shell.And(code, shell.Cmd("systemctl daemon-reload"))
		}
		add(b.Span, b.Quote, text, do.Run{Code: code, Results: results,
			Why: "remove the bootstrap setting from the service. It bootstraps at every start"}.With(step.Edits).On(m.Host()))
	}
	if len(found) > 0 {
		found[0].Lead = bootstrapLead(g, m, found[0].Evidence[0])
	}
	return found
}

// bootstrapLead names the setting if it has ended the node's last start, or made it serve apart from the others; "" otherwise.
func bootstrapLead(g *state.Comparison, m *state.Model, setting analyze.Evidence) string {
	where := fmt.Sprintf("\"%s\" in %s", setting.Quote, path.Base(setting.File))
	switch last := m.Node.Observed.Last; {
	case last != nil && IsRefusedBootstrap(last.Error):
		return fmt.Sprintf("The last start of %s failed: %s made it bootstrap a new cluster, which Galera refused.", m.Name(), where)
	case m.Node.ServesApart(state.NodesOf(g.Nodes)):
		return fmt.Sprintf("%s makes %s bootstrap at every start.", where, m.Name())
	}
	return ""
}

func IsRefusedBootstrap(line string) bool { return strings.Contains(line, "safe to bootstrap") }

// serviceBootstraps returns what makes every start of the service a bootstrap. A bundle has no unit files, but the facts of their host.
func serviceBootstraps(m *state.Model) []ondisk.LogLine {
	all := slices.Clone(m.Layout.Boots)
	for _, flag := range cmp.Or(m.Node.Observed.Facts, &nodestate.Facts{}).BootstrapFlags {
		if !slices.ContainsFunc(all, func(s ondisk.LogLine) bool { return s.File == flag.File }) {
			all = append(all, ondisk.BootstrapStatement(flag))
		}
	}
	return all
}

// removePCBootstrap removes pc.bootstrap from the provider's options, and keeps the others. A
// recovery by kolla-ansible that fails leaves it there (ansible/roles/mariadb/tasks/recover_cluster.yml).
func removePCBootstrap(m *state.Model, at parse.Span) []recovery.Action {
	h := m.Host()
	file := optionFileOn(m, h, at)
	if file == "" || h.Remote() || h.Sealed() && at.File != recovery.KollaOptions { // the shell does not see it
		return nil
	}
	code := shell.Cmd(recovery.Line("sed -i"+recovery.Aside+"-$(date +%%s) -E %s", `s/pc\.bootstrap *= *[[:alnum:]]+ *;?//`), recovery.Quote(file))
	results := []recovery.Guard{recovery.LacksMatch(file, `^[^#]*pc\.bootstrap`)}
	return []recovery.Action{do.Run{Makes: file, Code: code, Results: results, Why: "remove pc.bootstrap from " + path.Base(file) +
		". It makes every start a bootstrap"}.With(step.Edits).On(h)}
}

// listAllMembers writes the addresses of all members into an empty wsrep_cluster_address.
func listAllMembers(g *state.Comparison, m *state.Model) []recovery.Action {
	const why = "list all nodes in wsrep_cluster_address. Otherwise every start bootstraps a new cluster"
	if all := addresses(g); len(all) > 1 {
		return setOption(m, m.Layout.Server.ClusterAddress.At, "wsrep_cluster_address = gcomm://"+strings.Join(all, ","), why)
	}
	if h := m.Host(); len(g.Nodes) > 1 && !h.Remote() {
		return []recovery.Action{lookFor(h, "wsrep_cluster_address", why)}
	}
	return nil
}

// addresses are those of all members, as wsrep_cluster_address lists them, as
// far as the option files or the last view of the others tell; nil if one of
// them is not known.
func addresses(g *state.Comparison) []string {
	var out []string
	for _, m := range g.Nodes {
		if list := m.Layout.Server.ClusterAddress.V.Members; len(list) > len(out) {
			out = list
		}
	}
	if view := g.NewestView(); len(out) < 2 && view != nil {
		out = nil
		for _, p := range view.Members {
			host := state.ClientPort.ReplaceAllString(p.Address, "")
			for _, m := range g.Nodes {
				if own := m.Layout.Server.NodeAddress.V; own != "" && m.Is(p) {
					host = own
				}
			}
			switch {
			case p.IsArbitrator():
			case host == ondisk.UnknownAddress || host == "AUTO":
				return nil
			default:
				out = append(out, host)
			}
		}
	}
	return slices.Compact(slices.Clone(out))
}

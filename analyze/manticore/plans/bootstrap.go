package plans

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/analyze/manticore/state"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// draftBootstrap bootstraps every cluster of bases from its member. neighbours are g and the
// clusters that share hosts with it.
func draftBootstrap(g *state.Group, bases begin, neighbours []*state.Group) (plan.Draft, bool) {
	hosts := hostsOf(neighbours)
	dirs, refused := bases.write(hosts, neighbours, false)
	for _, m := range bases {
		if m != nil && refused[m.Host] != "" {
			return plan.Draft{}, false
		}
	}
	d := draftFates(g, bases[g], dirs, nil)
	d.Strategy = "bootstrap"
	d.ID, d.Server = "continue-from-"+d.Base, g.Options.Server
	addDirectories(&d, hosts, dirs, refused)
	d.Warnings = append(d.Warnings, stopWarnings(g, dirs)...)
	for _, o := range neighbours {
		d.Warnings = append(d.Warnings, bootstrapWarnings(o, bases[o], d.Promise)...)
		if o != g && bases[o] != nil {
			d.Siblings = append(d.Siblings, draftFates(o, bases[o], dirs, nil))
		}
		if o.Verdict.Decided { // else it is said for the whole cluster
			d.Never = append(d.Never, Never(o, bases[o])...)
		}
	}
	r := procedure{draft: &d, dirs: dirs, begin: bases, groups: neighbours}
	r.commands()

	switch clusters := "cluster " + bases.label(neighbours); {
	case d.Kind == analyze.Begin:
		d.ID, d.Title.After = "start", []string{"start " + clusters + " normally"}
	case len(dirs) == 1:
		d.Title.After = []string{"bootstrap " + clusters + " alone"}
	default:
		d.Title = plan.Title{Before: []string{"stop all nodes"}, After: []string{"bootstrap " + clusters, "start the others"}}
	}
	if bases[g].Host.Node.BackupSet != nil {
		d.Title.Before = append(d.Title.Before, "install the backup "+d.Base)
	}
	addRepairsToTitle(&d, dirs)
	serving := lists.Where(g.Members, func(m *state.Member) bool { return g.ComponentOf(m).HasQuorum })
	if g.Verdict.Decided && len(serving) > 0 && g.RunningWith(bases[g]) == nil {
		d.Title.SetOpening(fmt.Sprintf("The running cluster lacks data of %s, so move the clients away and stop it", d.Base))
	}
	if first := neighbours[0]; first != g && first.Verdict.Decided && g.Verdict.Decided {
		d.Delegated = fmt.Sprintf("Follow the plan of cluster %s: it bootstraps %s too", first.Name, g.Name)
	}
	return d, d.IsFeasible()
}

func addRepairsToTitle(d *plan.Draft, dirs []*directory) {
	clause := func(ofJoiners bool) string {
		repaired := lists.Where(dirs, func(dir *directory) bool {
			return len(dir.repairs) > 0 && slices.Contains(d.Joiners, dir.host.Name) == ofJoiners
		})
		names := lists.Map(repaired, func(dir *directory) string { return dir.host.Name })
		return prose.If(len(names) > 0, "repair the tables of %s", prose.Join(names))
	}
	d.Title.Before = append(d.Title.Before, clause(false))
	d.Title.Later = []string{clause(true)}
}

// hostsOf returns the hosts of some clusters, by name.
func hostsOf(neighbours []*state.Group) []*ondisk.Host {
	hosts := lists.Distinct(analyze.Gather(neighbours, func(o *state.Group) []*state.Member { return o.Members }), func(m *state.Member) *ondisk.Host { return m.Host })
	slices.SortFunc(hosts, func(a, b *ondisk.Host) int { return strings.Compare(a.Name, b.Name) })
	return hosts
}

// addDirectories adds the steps that write the directories of the hosts.
func addDirectories(d *plan.Draft, hosts []*ondisk.Host, dirs []*directory, refused map[*ondisk.Host]string) {
	for _, h := range hosts {
		if dir := directoryOf(dirs, h); dir != nil {
			d.Steps, d.Promise, d.Warnings = append(d.Steps, dir.steps...), append(d.Promise, dir.promise...), append(d.Warnings, dir.warnings...)
			continue
		}
		d.Steps = append(d.Steps, analyze.Step{Op: analyze.LeaveOut, Node: h.Name, File: ".", Because: refused[h]})
		if !state.InNone(h) {
			d.Warnings = append(d.Warnings, fmt.Sprintf("No directory is written for %s: %s. Add it back later with an empty data directory.", h.Name, refused[h]))
		}
	}
}

func directoryOf(dirs []*directory, h *ondisk.Host) *directory {
	return lists.First(dirs, func(d *directory) bool { return d.host == h })
}

// label names the clusters with their bootstrap nodes: `"posts" and "users" on n1`.
func (b begin) label(clusters []*state.Group) string {
	decided := lists.Where(clusters, func(g *state.Group) bool { return b[g] != nil })
	baseOf := func(g *state.Group) string { return b[g].NodeName() }
	return prose.Join(lists.Map(lists.Distinct(decided, baseOf), func(node string) string {
		onNode := lists.Where(decided, func(g *state.Group) bool { return baseOf(g) == node })
		return prose.Join(lists.Map(onNode, func(g *state.Group) string { return `"` + g.Name + `"` })) + " on " + node
	}))
}

// bootstrapWarnings are about one of the clusters. base is nil if the plan does not bootstrap it.
func bootstrapWarnings(g *state.Group, base *state.Member, promises []analyze.Promise) (out []string) {
	if base == nil {
		return []string{fmt.Sprintf("Cluster %s is not changed: its most advanced node is undecided.", g.Name)}
	}
	for _, m := range lists.Where(g.Members, func(m *state.Member) bool { return m != base && m.Member == "no" }) {
		for _, l := range lists.Where(tableLosses(g, m, base), func(l analyze.Loss) bool { return l.Entries > 0 }) {
			out = append(out, fmt.Sprintf("%s left the cluster and accepted local writes: %s remain only in its own directory.", m.NodeName(), l.Text))
		}
	}
	if !slices.ContainsFunc(promises, func(p analyze.Promise) bool { return p.Node == base.NodeName() && p.Cluster == g.Name }) {
		out = append(out, fmt.Sprintf("The seqno of %s is not proven, so %s gets a new state UUID and every other node needs an SST.", base.NodeName(), g.Name))
	}
	if missing := g.Verdict.Missing; len(missing) > 0 {
		cost := fmt.Sprintf("Keep it from starting until %s is Primary on %s: it could bootstrap its own cluster.", g.Name, base.NodeName())
		if g.Verdict.Provisional {
			cost = "If it is ahead, its transactions are lost with this plan."
		}
		out = append(out, fmt.Sprintf("%s of %s %s not provided. %s", prose.Sentence(prose.Join(missing)), g.Name, prose.Verb(len(missing), "was", "were"), cost))
	}
	return out
}

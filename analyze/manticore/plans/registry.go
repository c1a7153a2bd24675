package plans

import (
	"encoding/json"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/analyze/manticore/state"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

// rebuildRegistry writes a manticore.json that lists the loadable tables (src/searchdconfig.cpp IndexDesc_t::Save).
// Unlike IMPORT TABLE, a start then replays their binlogs.
func (d *directory) rebuildRegistry() {
	h := d.host
	entries := map[string]tableEntry{}
	isListed := func(t *ondisk.Table) bool {
		return slices.Contains(h.TableDirs, path.Base(t.Base)) && !t.IsNameless && (t.Refused == "" || t.HasChunks())
	}
	for _, name := range h.TablesWhere(h.TableNames(), isListed) {
		t := h.Tables[name]
		entries[name] = tableEntry{prose.Either(t.Meta.Percolate, "percolate", "rt"), path.Base(t.Base)}
	}
	text, _ := json.Marshal(map[string]map[string]tableEntry{"clusters": {}, "indexes": entries}) // strings always have a text
	d.add(analyze.Step{Op: analyze.Write, File: path.Join(h.Data, "manticore.json"), Because: "lists the table directories", Parts: []analyze.Part{{Data: text}}})
	d.repairs = append(d.repairs, "rebuild manticore.json")
	d.warnings = append(d.warnings, "Distributed tables were defined only in manticore.json. If there were any, create them again.")
}

// dropClusterState sets Galera's files aside, so that CREATE CLUSTER starts a new history.
func (d *directory) dropClusterState(m *state.Member) {
	for _, name := range []string{"grastate.dat", "gvwstate.dat", "galera.cache"} {
		if file := path.Join(m.Dir, name); m.Dir != "" && d.host.Has(file) {
			d.drop(file, do.SetAside{Why: "the files of Galera belong to the old cluster"}.On(nil))
		}
	}
}

// draftRebuild is for a cluster whose manticore.json is empty or damaged on all hosts. No other file has its definition, so
// the base serves its tables alone, and the operator creates the cluster again.
func draftRebuild(g *state.Group, base *state.Member) (plan.Draft, bool) {
	h := base.Host
	if !canRebuildFrom(g, base) || h.Node.Observed.Running {
		return plan.Draft{}, false
	}
	dir := &directory{host: h, groups: []*state.Group{g}, rebuildsRegistry: true}
	if dir.make() != "" || dir.unfit() != "" {
		return plan.Draft{}, false
	}
	d := draftFates(g, base, []*directory{dir}, nil)
	d.Strategy = "rebuild"
	d.ID = "continue-from-" + h.Name
	d.Server = g.Options.Server
	d.Steps = dir.steps
	d.Promise = []analyze.Promise{{Node: h.Name}}
	d.Warnings = dir.warnings
	addStandaloneActions(&d, dir)
	d.Title.SetOpening("")
	d.Title.Tell("The tables exist, but no node has the manticore.json that defines the cluster")
	d.Title.Suffix = ". Afterwards create the cluster again"
	recreation := recreateCluster(g, base)
	d.Actions = append(d.Actions, recreation...)
	d.Placement = append(d.Placement, recreation...)
	return d, d.IsFeasible()
}

// recreateCluster is left to the operator, who knows the name that clients use and the tables that were replicated.
func recreateCluster(g *state.Group, base *state.Member) []recovery.Action {
	name := prose.Either(identifier.MatchString(g.Name), g.Name, "NAME")
	address := "HOST:PORT"
	if own := lists.Where(base.Host.Addresses, func(a string) bool { return !state.IsLoopback(a) }); len(own) > 0 {
		address = own[0]
	}
	tables := lists.Where(base.Tables, func(name string) bool {
		t := base.Host.Tables[name]
		return t != nil && (t.Refused == "" || t.CanDropChunks())
	})
	tables = lists.Map(tables, func(name string) string { return prose.Either(manticore.IsIdentifier(name), name, "TABLE") })
	create := fmt.Sprintf("Create the cluster under the name that its clients use, with the tables that were replicated: "+
		`"CREATE CLUSTER %s; ALTER CLUSTER %[1]s ADD %s"`, name, strings.Join(tables, ", "))
	join := fmt.Sprintf("Stop searchd. Move all files out of its data and binlog directories, and keep them: they may include local tables. "+
		`Start it, and run "JOIN CLUSTER %s %s"`, name, recovery.SQL("AT %s", address))
	out := []recovery.Action{do.Run{Text: analyze.Task(create), Later: true}.With(step.Commits).On(base.Host.OnHost())}
	for _, m := range lists.Where(g.Members, func(m *state.Member) bool { return m != base }) {
		out = append(out, do.Run{Text: analyze.Task(join), Later: true}.With(step.Commits).On(m.Host.OnHost()))
	}
	return out
}

// askToRecreate continues the manual's "Recreate a cluster from existing local tables" after its step 5: all servers run, and none lists the cluster.
// No file has the members any more, and each server may have taken local writes, so the operator has to confirm the source.
func askToRecreate(g *state.Group) (plan.Draft, bool) {
	runsAlone := func(m *state.Member) bool {
		return state.InNone(m.Host) && m.Host.Node.Observed.Running && len(m.Host.Tables) > 0
	}
	if len(g.Members) < 2 || len(lists.Where(g.Members, runsAlone)) < len(g.Members) || !g.Verdict.Decided {
		return plan.Draft{}, false
	}

	base := g.Member(g.Verdict.Recommended)
	title := "If these are all its members, and no client has written since, create it again on " + base.NodeName()
	return plan.Ask("recreate", title, "no node lists the cluster", recreateCluster(g, base)...).Because("No node lists the cluster any more"), true
}

func canRebuildFrom(g *state.Group, base *state.Member) bool {
	h := base.Host
	isKnown := slices.ContainsFunc(g.Members, func(m *state.Member) bool { return m.Entry != nil || !m.Host.Broken() })
	hasAllMembers := len(g.Members) > 1 && g.Strangers(base) == 0 // else a member may serve, or have the file
	hasFiles := h.Config != nil && len(h.Orphans) == 1 && len(h.Tables) > 0
	return !isKnown && hasAllMembers && hasFiles
}

// askToStopForRebuild is for servers that have started on their empty manticore.json.
func askToStopForRebuild(g *state.Group) (plan.Draft, bool) {
	running := lists.Where(g.Members, func(m *state.Member) bool { return m.Host.Node.Observed.Running })
	if len(running) == 0 || !slices.ContainsFunc(g.Maxima, func(base *state.Member) bool { return canRebuildFrom(g, base) }) {
		return plan.Draft{}, false
	}
	return askToStopForRepair("its tables", lists.Map(running, func(m *state.Member) *ondisk.Host { return m.Host })...), true
}

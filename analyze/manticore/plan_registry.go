package manticore

import (
	"encoding/json"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// rebuildRegistry writes a manticore.json that lists the loadable tables (src/searchdconfig.cpp IndexDesc_t::Save).
// Unlike IMPORT TABLE, a start then replays their binlogs.
func (d *directory) rebuildRegistry() {
	h := d.host
	type entry struct {
		Type string `json:"type"`
		Path string `json:"path"`
	}
	entries := map[string]entry{}
	for _, name := range h.tablesWhere(h.TableDirs, func(t *table) bool { return t.Refused == "" || t.hasChunks() }) {
		entries[name] = entry{prose.Either(h.Tables[name].Meta.Percolate, "percolate", "rt"), name}
	}
	text, _ := json.Marshal(map[string]map[string]entry{"clusters": {}, "indexes": entries}) // strings always have a text
	d.add(analyze.Step{Op: analyze.Write, File: path.Join(h.Data, "manticore.json"), Because: "lists the table directories", Parts: []analyze.Part{{Data: text}}})
	d.repairs = append(d.repairs, "rebuild manticore.json")
	d.warnings = append(d.warnings, "Distributed tables were defined only in manticore.json. If there were any, create them again.")
}

// dropClusterState sets Galera's files aside, so that CREATE CLUSTER starts a new history.
func (d *directory) dropClusterState(m *member) {
	for _, name := range []string{"grastate.dat", "gvwstate.dat", "galera.cache"} {
		if file := path.Join(m.Dir, name); m.Dir != "" && d.host.Has(file) {
			d.drop(file, recovery.Action{Op: recovery.SetAside, Why: "it belongs to the old cluster"})
		}
	}
}

// draftRebuild is for a cluster whose manticore.json is empty or damaged on all hosts. No other file has its definition, so
// the base serves its tables alone, and the operator creates the cluster again.
func draftRebuild(g *group, base *member) (plan.Draft, bool) {
	h := base.Host
	isKnown := slices.ContainsFunc(g.members, func(m *member) bool { return m.Entry != nil || !m.Host.broken() })
	hasAllMembers := len(g.members) > 1 && g.strangers(base) == 0 // else a member may serve, or have the file
	isRebuildable := h.Config != nil && len(h.Orphans) == 1 && len(h.Tables) > 0
	if isKnown || !hasAllMembers || !isRebuildable || h.Node.Observed.Running {
		return plan.Draft{}, false
	}
	dir := &directory{host: h, groups: []*group{g}, rebuildsRegistry: true}
	if dir.make() != "" || dir.unfit() != "" {
		return plan.Draft{}, false
	}
	d := draftFates(g, base, []*directory{dir}, nil)
	d.Strategy = "rebuild"
	d.ID = "continue-from-" + h.Name
	d.Server = g.options.Server
	d.Steps = dir.steps
	d.Promise = []analyze.Promise{{Node: h.Name}}
	d.Warnings = dir.warnings
	addStandaloneActions(&d, dir)
	d.Title.Lead = "The tables exist, but no node has the manticore.json that defines the cluster"
	d.Title.Suffix = ". Afterwards run CREATE CLUSTER and ALTER CLUSTER ADD there, and JOIN CLUSTER on the others with new, empty data directories"
	return d, d.IsFeasible()
}

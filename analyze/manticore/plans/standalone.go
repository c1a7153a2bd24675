package plans

import (
	"fmt"
	"maps"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/manticore/checks"
	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/analyze/manticore/state"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
)

// askWhetherDeleted is for servers that have the state files of a cluster, but no entry for it. DELETE CLUSTER leaves
// that behind, and so does a failed join, after which a start would let the server take writes that are not replicated.
func askWhetherDeleted(g *state.Group) (plan.Draft, bool) {
	withTables := lists.Where(g.Members, func(m *state.Member) bool { return state.InNone(m.Host) && len(m.Host.Tables) > 0 })
	const title = "If it has other members, analyze them too. If it was deleted, rename grastate.dat, gvwstate.dat and galera.cache, and analyze again"
	d := plan.Ask("find-cluster", title, "no node lists the cluster")
	d.Title.Tell("The tables exist, but no manticore.json lists the cluster that wrote grastate.dat")
	d.Kind = analyze.Restore
	return d, len(withTables) == len(g.Members)
}

// StandaloneDraft returns the plan for a server without a cluster: the repairs that a member gets, and a normal start.
func StandaloneDraft(g *state.Group) plan.Draft {
	m := *g.Members[0]
	h := m.Host
	m.SetTables(slices.Sorted(maps.Keys(h.Tables)))
	if h.HasUnreadLogs && !m.IsUp() {
		return plan.AskForNewerProgram([]string{h.Name})
	}
	if ask, ok := askToKill(h); ok {
		return ask
	}
	d := plan.Draft{
		ID: "continue-from-" + h.Name, Base: h.Name, Kind: analyze.Begin, Server: g.Options.Server, Problems: checks.AllProblems(g),
		Nodes: []plan.Node{{Name: h.Name, Fate: analyze.FateKept}}, Premises: standalonePremises(g, &m),
	}
	d.Strategy = "standalone"
	if dead := h.TablesWhere(m.Tables, (*ondisk.Table).CanDropChunks); h.Node.Observed.IsUp() && len(dead) > 0 && h.Refusal(dead[0]) != "" {
		return askToStopForRepair("table "+prose.Join(dead), h)
	}
	if h.Node.Observed.IsUp() && h.Broken() && h.Config != nil {
		return askToStopForRepair("its tables", h)
	}
	if h.Node.Observed.IsUp() {
		d.ID = "start"
		d.Title.Tell("The server on " + h.Name + " is running, and belongs to no cluster")
		return d
	}
	if ask, ok := askForReleaseOfLogs(&m); ok {
		return ask
	}
	dir := &directory{host: h, groups: []*state.Group{g}, rebuildsRegistry: h.Broken() && !h.IsUsable(h.Salvage)}
	if why := dir.make(); why != "" {
		return plan.Ask("fix-by-hand", "Follow the advice below, then analyze again", why).Because("The tables of " + h.Name + " exist, but " + why)
	}
	if why := dir.unfit(); why != "" {
		return plan.Ask("fix-by-hand", "Rebuild them from their source or from a backup", why).Because("The tables of " + h.Name + " exist, but " + why)
	}
	d.Restores = state.Rewritten
	d.Nodes[0].Losses = dir.short(&m)
	d.Nodes[0].Restores = state.UnservedTable
	d.Steps = dir.steps
	d.Warnings = dir.warnings
	d.Promise = []analyze.Promise{{Node: h.Name}}
	addStandaloneActions(&d, dir)
	return d
}

// DescribeTables counts the tables of a server, and the documents that they have after its plan if all can be counted.
func DescribeTables(h *ondisk.Host) string {
	tables := prose.Count(len(h.Tables)+len(h.PlainTables), "table")
	isCountable := len(h.PlainTables) == 0 && !h.BinlogAway && !h.Node.Observed.Running
	if !isCountable {
		return tables
	}
	var documents int64
	for _, t := range h.Tables {
		count := h.RecoverableDocuments(t)
		if count == nil || !t.HasChunks() || h.DamagedTableFile(t) != nil {
			return tables
		}
		documents += *count
	}
	return tables + ", " + prose.Count(documents, "readable document")
}

func addStandaloneActions(d *plan.Draft, dir *directory) {
	r := procedure{draft: d, dirs: []*directory{dir}}
	edits, placement := r.fileChanges()
	if dir.rebuildsRegistry {
		d.Kind = analyze.Repair
	}
	on := r.hosts[0]
	on.Standalone = true
	start := []recovery.Action{do.Start{}.On(on)}
	if d.Kind == analyze.Begin {
		d.ID = "start"
		d.Title.After = []string{"start " + plan.NodeLabel(d.Base) + " normally; it belongs to no cluster"}
		d.Actions = start
		return
	}
	stop := []recovery.Action{do.Stop{Why: "do this even after a crash"}.On(on)}
	d.Title.Before = []string{"repair the files of " + plan.NodeLabel(d.Base)}
	if len(dir.repairs) > 0 {
		d.Title.Before[0] += " to " + prose.Join(state.Union(dir.repairs, nil))
	}
	if dir.host.Node.BackupSet != nil {
		d.Title.Before = []string{"install the backup " + d.Base, prose.If(d.Kind == analyze.Repair, "repair its files")}
	}
	d.Title.After = []string{"start it"}
	d.Actions = slices.Concat(stop, edits, start)
	d.Placement = slices.Concat(stop, placement, start)
	d.Guards = r.unchanged
}

func standalonePremises(g *state.Group, m *state.Member) []analyze.Premise {
	h := m.Host
	members := analyze.MembersPresent.Of("")
	outside := analyze.NoOutsideWrites.Of("")
	premises := append(lastStartPremises(g, g.Members[0]), filesPremise(m), standaloneDurability(m))
	if line := h.ReplayGap(); line != "" {
		reason := "the last start of " + h.Name + " found a gap in its binlogs"
		premises = append(premises, analyze.FilesComplete.Of(h.Name).Unknown(reason, h.File(h.Journal.File, line)...).Earlier().EndedBy(compareWithSource))
	}
	if !h.IsUsable(h.Salvage) {
		return append(premises, members.Standing("a server without Galera's files is in no cluster"), outside.Standing("no table is replicated"))
	}
	evidence := h.At(parse.Span{File: h.Salvage.File, Field: "clusters"}, "no cluster")
	return append(premises, members.Shown("manticore.json lists no cluster", evidence), outside.Shown("no table is replicated", evidence))
}

func standaloneDurability(m *state.Member) analyze.Premise {
	h := m.Host
	claim := analyze.CommitsDurable.Of("")
	const addLog = "add searchd.log to the copy"
	hasCrashed := h.Journal != nil && h.Journal.Starts > 0 && !h.Journal.Clean
	unlogged := h.TablesWhere(m.Tables, (*ondisk.Table).IsUnlogged)
	switch {
	case h.Node.Observed.IsUp() && hasRecentCrash(m):
		return flushPremise([]*state.Member{m}).Earlier()
	case h.Node.Observed.IsUp():
		return claim.Standing("the running server on " + h.Name + " has all that it acknowledged")
	case hasCrashed && (h.BinlogOff || len(unlogged) > 0):
		return flushPremise([]*state.Member{m})
	case h.BinlogOff && h.Journal != nil && h.Journal.Clean:
		return claim.Shown("its log ends with a clean shutdown", h.File(h.Journal.File, "shutdown complete"))
	case h.BinlogOff:
		return claim.Assumed(h.Name+" was shut down cleanly (it has no binlog)", h.At(h.Conf.BinlogPath.Span, "binlog_path is empty")...).EndedBy(addLog)
	case len(h.Logs) > 0:
		return flushPremise([]*state.Member{m})
	case h.Meta == nil || h.Meta.Damage != nil:
		return claim.Assumed(h.Name + " was shut down cleanly (its binlog directory is empty or was not copied)").EndedBy("add the binlog directory to the copy")
	case hasCrashed && h.MayLogElsewhere():
		return logPlacePremise(h, claim)
	case len(unlogged) > 0 && (h.Journal == nil || !h.Journal.Clean):
		return claim.Assumed(fmt.Sprintf("%s was shut down cleanly (table %s has no binlog)", h.Name, unlogged[0]), state.EvidenceOf(m, unlogged[0])...).EndedBy(addLog)
	}
	return claim.Shown("binlog.meta lists no binlog, as after a clean shutdown", h.File(path.Join(h.BinlogDir, "binlog.meta"), "0 files"))
}

// askToStopForRepair is for a server that runs without tables which a repair brings back. It may serve others, so the operator stops it.
func askToStopForRepair(missing string, hosts ...*ondisk.Host) plan.Draft {
	where := prose.If(len(hosts) > 1, "each of ") + prose.Join(lists.Map(hosts, func(h *ondisk.Host) string { return h.Name }))
	title := fmt.Sprintf("The server on %s runs without %s. Move the clients away, stop it, and collect again for the repair", where, missing)
	stop := do.Run{Text: analyze.Task("Copy the binlog directory, then stop searchd.")}.With(step.Stops)
	return plan.Ask("stop-"+hosts[0].Name, title, where+" is still running", do.OnEach(lists.Map(hosts, (*ondisk.Host).OnHost), stop)...)
}

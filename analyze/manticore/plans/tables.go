package plans

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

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
	"github.com/lastwrite/lastwrite/parse/manticore"
)

// repairTables rewrites the .meta of each table that has dead chunks or hidden transactions.
func (d *directory) repairTables() {
	h := d.host
	d.repaired = map[string]*ondisk.File{}
	discarded := d.discardedTables()
	for _, name := range h.TablesWhere(h.TableNames(), (*ondisk.Table).HasChunks) {
		t := h.Tables[name]
		if h.Node.Observed.Running && t.Refused == "" { // its stop rewrites the .meta
			continue
		}
		if t.Refused != "" && !d.isRecovered(name) {
			d.warnings = append(d.warnings, fmt.Sprintf("%s does not load its local table %s: %s. See lastwrite explain LWM017.", h.Name, name, t.Refused))
			continue
		}

		// An SST also replaces a table that the joiner could not load (src/replication/cluster_file_reserve.cpp ClusterFileReserve).
		if slices.Contains(discarded, name) {
			continue
		}

		rewinds := t.Rewind != nil && !h.Node.Observed.Running
		if rewinds || t.CanDropChunks() {
			d.repairTable(name, rewinds)
		}
	}
}

// isRecovered reports whether the plan accounts for the loss of a table: a plan for a cluster covers the replicated ones.
func (d *directory) isRecovered(name string) bool {
	return slices.ContainsFunc(d.groups, func(g *state.Group) bool {
		m := g.MemberOn(d.host)
		return m != nil && slices.Contains(checks.TablesToCheck(m), name)
	})
}

func (d *directory) repairTable(name string, rewinds bool) {
	t := d.host.Tables[name]
	meta := *t.Meta
	var census *ondisk.Census
	if t.Census != nil {
		census = &ondisk.Census{Served: t.Census.Recoverable, Recoverable: t.Census.Recoverable}
	}
	var edits []edit
	var reasons []string
	if rewinds {
		meta.TID = t.Rewind.First - 1
		edits = append(edits, edit{meta.TIDAt.Offset, meta.TIDAt.Length, fmt.Sprint(meta.TID)})
		reasons = append(reasons, "LWM051: the replay starts at transaction "+prose.Number(t.Rewind.First))
		d.repairs = append(d.repairs, "replay the transactions that a merge has hidden")
	}
	if t.CanDropChunks() {
		meta.Chunks = t.LiveChunks()
		list, _ := json.Marshal(append([]int64{}, meta.Chunks...)) // numbers always have a text
		edits = append(edits, edit{meta.ChunksAt.Offset, meta.ChunksAt.Length, string(list)})
		reasons = append(reasons, "LWM017: "+t.Refused)
		d.repairs = append(d.repairs, "drop the dead chunks")
		if t.HasDeadRAM() {
			d.dropRAMChunk(t, "searchd does not load the table with it")
		}
		d.warnings = append(d.warnings,
			fmt.Sprintf("Documents of table %s that were replaced or deleted shortly before the crash may return in their old version.", name))
	}
	// The replay adds its documents to the count, so that has to be the one of the chunks.
	if rows, dead, ok := d.host.StoredDocuments(t); ok && meta.DocumentsAt.Length > 0 {
		meta.Documents = rows - dead
		edits = append(edits, edit{meta.DocumentsAt.Offset, meta.DocumentsAt.Length, fmt.Sprint(meta.Documents)})
	}
	if census != nil {
		replayed := census.Recoverable - t.Census.Flushed // the stated loss is as of the last save
		d.warnings = append(d.warnings, fmt.Sprintf("After the repair, table %s on %s has %s%s.", name, d.host.Name, prose.Count(census.Recoverable, "document"),
			prose.If(t.CanDropChunks() && replayed > 0, ", of which its binlog adds %s", prose.Number(replayed))))
	}
	d.repaired[meta.File] = &ondisk.File{Table: &meta, Census: census}
	d.add(analyze.Step{Op: analyze.Assemble, File: meta.File, Because: strings.Join(reasons, "; "), Parts: editedParts(d.host.Name, meta.File, edits)})
}

// remainingDocuments counts the documents that a table has at the TID of its .meta without its dead chunks.
func remainingDocuments(h *ondisk.Host, t *ondisk.Table) (documents int64, ok bool) {
	if t.Census != nil {
		return t.Census.Flushed, true
	}
	rows, dead, ok := h.StoredDocuments(t)
	return rows - dead, ok
}

// tableGuards hold while the dead chunks of a .meta are dead on the host too, and not only in the copy.
func (d *directory) tableGuards(on *recovery.Host, metaFile string) (guards []recovery.Guard) {
	h := d.host
	for _, name := range h.TablesWhere(h.TableNames(), func(t *ondisk.Table) bool { return t.Meta.File == metaFile }) {
		for _, chunk := range h.Tables[name].DeadChunks {
			guards = append(guards, sizeGuard(h, on, chunk.File))
		}
	}
	return guards
}

func sizeGuard(h *ondisk.Host, on *recovery.Host, file string) recovery.Guard {
	if h.Has(file) {
		return recovery.HasSize(h.Live(on, file), h.Sizes[file])
	}
	return recovery.IsMissing(h.Live(on, file))
}

// keepDamagedTables backs up what a start could destroy of a table that does not load: searchd uses the number of
// a dropped chunk again, and deletes binlogs that no loaded table needs.
func (d *directory) keepDamagedTables(on *recovery.Host) (out []recovery.Action) {
	h := d.host
	discarded := d.discardedTables()
	damaged := lists.Where(h.Unserved(h.TableNames()), func(name string) bool { return !slices.Contains(discarded, name) })
	var files []string
	for _, name := range damaged {
		t := h.Tables[name]
		for _, chunk := range t.DeadChunks {
			for _, extension := range []string{".sph", ".spa", ".spb", ".spc", ".spds", ".spm"} { // the others are indexes
				files = append(files, t.ChunkBase(chunk.Number)+extension)
			}
		}
		if t.IsNameless { // its records have the name that is lost
			files = append(files, lists.Map(h.Logs, func(l *ondisk.LogFile) string { return l.Path })...)
		} else if !t.CanDropChunks() {
			files = append(files, lists.Map(t.Logs, func(l ondisk.TableLog) string { return l.File.Path })...)
		}
	}
	for _, file := range lists.Where(state.Union(files, nil), func(file string) bool { return h.Sizes[file] > 0 && d.edits[file] == nil }) {
		out = append(out, keepFile(h, on, file, "it holds data of a damaged table, and searchd may overwrite it"))
	}
	return out
}

func keepFile(h *ondisk.Host, on *recovery.Host, file, why string) recovery.Action {
	keep := do.Keep{Path: h.Live(on, file), Why: why}
	if outside := h.OutsideTable(file); outside != "" {
		keep.As = h.Live(on, outside)
	}
	return keep.On(on)
}

// tableLoss describes the documents of a member's table that the directory does not serve, "" if it serves all.
func (d *directory) tableLoss(m *state.Member, name string) string {
	h := d.host
	t := h.Tables[name]
	switch defect := m.DefectOf(name); {
	case t == nil:
	case t.CanDropChunks():
		return droppedDocuments(h, name)
	case t.Refused != "":
		return wholeTable(h, name)
	case defect != nil:
		return fmt.Sprintf("documents of table %s: %s", name, defect.Clause)
	case t.Rewind != nil && d.repaired[t.Meta.File] == nil:
		return fmt.Sprintf("%s of table %s that its last start skipped", prose.Count(t.Rewind.Documents, "document"), name)
	}
	return ""
}

// droppedDocuments gives a net number: old versions that return hide a part of the loss.
func droppedDocuments(h *ondisk.Host, name string) string {
	t := h.Tables[name]
	remaining, ok := remainingDocuments(h, t)
	if defect := h.DamagedTableFile(t); defect != nil {
		return fmt.Sprintf("documents of table %s (%s, and %s)", name, t.Refused, defect.Clause)
	}
	if !ok || remaining >= t.Meta.Documents {
		return fmt.Sprintf("any documents of table %s that only a dead chunk had (%s)", name, t.Refused)
	}
	if remaining == 0 {
		return fmt.Sprintf("all %s that table %s had at its last save (%s)", prose.Count(t.Meta.Documents, "document"), name, t.Refused)
	}
	return fmt.Sprintf("an estimated %s or more of the %s that table %s had at its last save (%s)",
		prose.Number(t.Meta.Documents-remaining), prose.Count(t.Meta.Documents, "document"), name, t.Refused)
}

func wholeTable(h *ondisk.Host, name string) string {
	t := h.Tables[name]
	if t.HasChunks() {
		return fmt.Sprintf("table %s, with %s at its last flush (%s)", name, prose.Count(t.Meta.Documents, "document"), t.Refused)
	}
	return fmt.Sprintf("table %s with all its documents (%s)", name, t.Refused)
}

// documentLoss joins the losses of several tables, so that the first screen can name them.
func documentLoss(node string, tables []string) []analyze.Loss {
	const maxNamed = 3
	if len(tables) == 0 {
		return nil
	}
	brief := strings.Join(tables[:min(len(tables), maxNamed)], "; ")
	if len(tables) > maxNamed {
		brief += "; and documents of " + prose.Count(len(tables)-maxNamed, "more table")
	}
	return []analyze.Loss{{Node: node, Text: strings.Join(tables, "; "), Brief: brief, Unextractable: true}}
}

// checkServedTables makes sure that the base of a cluster has all tables before it becomes a donor. A start takes a table that it
// cannot load out of the cluster, and is Primary without it (src/searchdreplication.cpp AssignClusterToIndex).
func (d *directory) checkServedTables(g *state.Group, on *recovery.Host) []recovery.Action {
	p := lists.First(d.result.Parts, func(p *ondisk.Part) bool { return p.Name == g.Name })
	if p == nil || len(p.Entry.Tables) == 0 {
		return nil
	}

	lost := lists.Where(p.Stored, func(name string) bool { t := d.result.Tables[name]; return t == nil || t.Refused != "" })
	count := fmt.Sprint(len(p.Entry.Tables) - len(lost))
	query := recovery.SQL("SHOW STATUS LIKE %s", "cluster_"+g.Name+"_indexes_count")
	why := "check that it serves all tables. Unless this command prints " + count + ", start no other node, and collect again"
	return []recovery.Action{do.Check{SQL: query, Expect: recovery.Said{Query: query, Value: count}, Why: why}.On(on)}
}

// askToKill is for a server that has skipped transactions at its start. Its binlog has them until it flushes the table.
func askToKill(h *ondisk.Host) (plan.Draft, bool) {
	tables := h.TablesToRewind()
	if !h.Node.Observed.Running || len(tables) == 0 {
		return plan.Draft{}, false
	}
	state := fmt.Sprintf("runs without documents of table %s that its binlog still has", prose.Join(tables))
	return draftKill(h, state, "stop "+h.Name+" normally, flush it, or let a node join it: that deletes the binlog"), true
}

// askToKeepTablesInCluster is for a base that runs outside its cluster, and could not load a table. It has dropped that table from
// the cluster, and a normal stop saves this in manticore.json (src/searchd.cpp Shutdown, SaveConfigInt; measured with 29.2.2).
func askToKeepTablesInCluster(base *state.Member) (plan.Draft, bool) {
	if base == nil || base.Entry == nil || !base.Host.Node.Observed.Running || base.IsUp() {
		return plan.Draft{}, false
	}
	h := base.Host
	tables := lists.Where(base.Entry.Tables, func(name string) bool { return h.Refusal(name) != "" })
	if len(tables) == 0 {
		return plan.Draft{}, false
	}
	named := prose.Verb(len(tables), "table ", "tables ") + prose.Join(tables)
	return draftKill(h, "could not load "+named, "stop "+h.Name+" normally: that takes "+named+" out of the cluster"), true
}

func draftKill(h *ondisk.Host, state, never string) plan.Draft {
	title := fmt.Sprintf("The server on %s %s. Move the clients away, end it with SIGKILL, and collect again", h.Name, state)
	kill := do.Run{Text: analyze.Task("Prevent an automatic restart, then end searchd with SIGKILL.")}.With(step.Stops).On(h.OnHost())
	d := plan.Ask("kill-"+h.Name, title, h.Name+" is still running", kill)
	d.Never = []analyze.Command{{Why: never}}
	return d
}

// askToAddTable is for a cluster that was started by a node which could not load a table. A joiner then keeps its own
// copy as a local table, and no state transfer passes that on (measured with 29.2.2).
func askToAddTable(g *state.Group) (plan.Draft, bool) {
	if best := g.Member(g.Verdict.Recommended); best != nil && !best.IsUp() && !best.LacksDocuments() { // it has all tables
		return plan.Draft{}, false
	}
	for _, founder := range lists.Where(g.Counted(), (*state.Member).IsUp) {
		for _, name := range founder.Host.Unserved(founder.Tables) {
			holder := lists.First(g.Counted(), func(m *state.Member) bool {
				isLocal := !m.Replicates(name) && m.IntactDocuments(name) != nil && m.Host.Tables[name].Rewind == nil
				hasMore := func(o *state.Member) bool {
					return o.IntactDocuments(name) != nil && o.Host.Held(name) > m.Host.Held(name)
				}
				return isLocal && g.IsInStep(m, founder) && !slices.ContainsFunc(g.Members, hasMore)
			})
			if holder == nil || founder.Host.Refusal(name) == "" || !identifier.MatchString(g.Name) || !manticore.IsIdentifier(name) {
				continue
			}
			title := fmt.Sprintf("Table %s left the cluster, because %s could not load it. %s still serves it as a local table. "+
				"Add it to the cluster there, and collect again", name, founder.NodeName(), holder.NodeName())
			task := fmt.Sprintf(`Copy the directory of table %s and the binlog on every node: this replaces the other copies. Then run "ALTER CLUSTER %s ADD %[1]s"`,
				name, g.Name)
			add := do.Run{Text: analyze.Task(task)}.With(step.Commits).On(holder.Host.OnHost())
			return plan.Ask("add-"+holder.NodeName(), title, "table "+name+" is not replicated", add), true
		}
	}
	return plan.Draft{}, false
}

// askAboutUnsharedTables words the question for a choice between members that replicate different tables, and is "" for others.
func askAboutUnsharedTables(choices []*state.Member) string {
	for _, m := range choices {
		isUnshared := func(name string) bool {
			return slices.ContainsFunc(choices, func(o *state.Member) bool { return o.Entry != nil && !o.Replicates(name) })
		}
		if tables := lists.Where(m.Tables, isUnshared); len(tables) > 0 {
			return fmt.Sprintf("Not all nodes replicate table %s, which %s has: searchd drops a table from its cluster if it cannot load it. "+
				"First find out whether you need that table, and where the application has written last.", prose.JoinFirst(tables, 3), m.NodeName())
		}
	}
	return ""
}

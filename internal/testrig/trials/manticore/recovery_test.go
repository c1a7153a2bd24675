//go:build trials

package manticore

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost/clusters"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// servingProcesses returns the start of each server that is Primary, by host.
func (tr *trial) servingProcesses() map[string]string {
	serving := map[string]string{}
	for _, h := range tr.hosts {
		if tr.cluster.Status(tr.Context(), h)["status"] == "primary" {
			serving[h.Name] = tr.run(h, "systemctl show --value --property=InvocationID manticore")
			require.NotEmpty(tr, strings.TrimSpace(serving[h.Name]))
		}
	}
	return serving
}

// recover executes a plan as an operator would, and compares the result with the truth.
func (tr *trial) recover(o outage) {
	screen, _ := tr.collect("--data")
	r := tr.analyze("")
	if len(o.sides) == 1 && o.fault == nil && tr.oneIn(2) && tr.abandonScript(r.Plans[0]) {
		screen, _ = tr.collect("--data")
		r = tr.analyze("")
	}
	if o.fault != nil {
		require.Regexp(tr, "(?is)"+o.victim.Name+".*("+o.fault.named+")", r.Answer.Headline, screen)
		if tr.expectsStop {
			require.Equal(tr, "stop-"+o.victim.Name, r.Plans[0].ID, screen)
			tr.expectsStop = false
			tr.end(cleanStop, o.victim)
			if len(tr.hosts) == 2 {
				require.Contains(tr, r.Answer.Headline, "stop both")
				tr.end(cleanStop, o.sides[0].hosts...)
			}
			tr.collect("--data")
			r = tr.analyze("")
		}
		tr.run(o.victim, o.fault.remove+"; systemctl reset-failed")
		tr.totals["injected causes that were named"]++
	}
	tr.random.Shuffle(len(o.sides), func(i, j int) { o.sides[i], o.sides[j] = o.sides[j], o.sides[i] })
	kept, p := o.sides[0], r.Plans[0]
	if len(o.sides) > 1 {
		p = tr.chooseSide(r, kept, o.sides[1])
		r = tr.analyze("--plan " + p.ID)
	}
	loses, serving := r.Answer.Loses, tr.servingProcesses()
	tr.notef("%s: %s (%s)", p.ID, p.Title, loses.Text)
	isComplete := true
	for _, save := range p.Save {
		out, status := tr.lastwrite(strings.TrimPrefix(save, "lastwrite "))
		require.False(tr, status == 0 && strings.Contains(out, "GAP"), "a gap must make the status 1")
		isComplete = isComplete && !strings.Contains(out, "GAP")
	}
	needsRepair := slices.ContainsFunc(p.Commands, func(c analyze.Command) bool { return strings.Contains(c.Run, " OUT/") })
	if tr.random.IntN(100) < *typed && !needsRepair || o.fault != nil { // the script would ask whether the fault is fixed
		tr.typeSteps(p)
		tr.totals["plans that were typed"]++
	} else {
		out, status := tr.runScript(p)
		require.Zero(tr, status, out)
		for _, h := range tr.hosts {
			require.Contains(tr, out, "Content of "+h.Name, "the confirmation must compare the tables of all nodes")
		}
		tr.totals["plans that recover.sh ran"]++
	}
	tr.awaitSynced(tr.hosts)
	require.Subset(tr, tr.servingProcesses(), serving, "a serving node was stopped")
	require.Empty(tr, tr.heldHosts(), "a unit is still masked or held")
	tr.checkTables()
	require.Equal(tr, kept.documents, tr.documents(tr.hosts[0], "items", "orders"), "the documents of the kept side")
	tr.countStatement(o, loses)
	if len(o.sides) > 1 {
		tr.checkLoss(o, loses, isComplete)
	}
}

// abandonScript quits a script after its first step, if that masks the units, and releases them.
func (tr *trial) abandonScript(p analyze.Plan) bool {
	if !strings.HasPrefix(p.Commands[0].Run, "systemctl mask") {
		return false
	}
	tr.lastwrite("plan incident --plan " + p.ID + " -o abandoned.sh")
	out, _ := tr.shell(`printf '\nq\n' | sh abandoned.sh`)
	require.NotEmpty(tr, tr.heldHosts(), out)
	out, status := tr.shell("sh abandoned.sh release")
	require.Zero(tr, status, out)
	require.Empty(tr, tr.heldHosts(), out)
	tr.totals["scripts that were abandoned and released"]++
	return true
}

// heldHosts returns the hosts whose unit is masked, or has the drop-in of a script.
func (tr *trial) heldHosts() []string {
	return names(lists.Where(tr.hosts, func(h *host) bool {
		unit := tr.run(h, "systemctl show --property=LoadState,DropInPaths manticore")
		return strings.Contains(unit, "masked") || strings.Contains(unit, "lastwrite")
	}))
}

func (tr *trial) countStatement(o outage, loses analyze.Losses) {
	statement := "unknown"
	switch {
	case loses.Known && loses.Entries == 0:
		statement = "nothing"
	case loses.Known:
		statement = "counted"
	}
	if len(o.sides) > 1 {
		statement += " (split brain)"
	}
	tr.totals["stated loss: "+statement]++
}

// chooseSide returns the plan that keeps a side. If the other side serves, a script has to leave it alone,
// and the operator stops it.
func (tr *trial) chooseSide(r report, kept, discarded *side) analyze.Plan {
	p := lists.First(r.Plans, func(p analyze.Plan) bool { return slices.Contains(names(kept.hosts), p.Base) })
	require.NotEmpty(tr, p.ID, "no plan continues from %v", names(kept.hosts))
	serving := tr.servingProcesses()
	if serving[discarded.hosts[0].Name] == "" {
		return p
	}
	if p.Script != "" {
		out, status := tr.runScript(p)
		require.NotZero(tr, status, out)
		require.Equal(tr, serving, tr.servingProcesses(), "the script stopped a serving node")
		require.NoError(tr, os.RemoveAll(filepath.Join(tr.dir, "recover.sh")))
		tr.totals["refusals of plan or recover.sh to stop a serving node"]++
	}
	tr.end(cleanStop, discarded.hosts...)
	tr.collect("--data")
	return tr.chooseSide(tr.analyze(""), kept, discarded)
}

// checkTables requires equal tables on all nodes, with every write of the ledger.
func (tr *trial) checkTables() {
	first := tr.documents(tr.hosts[0], "items", "orders", "writes")
	for _, h := range tr.hosts[1:] {
		require.Equal(tr, first, tr.documents(h, "items", "orders", "writes"), "the tables of %s and %s", tr.hosts[0].Name, h.Name)
	}
	acknowledged, err := tr.cluster.Ledger.Read()
	require.NoError(tr, err)
	keys := lists.Map(acknowledged, func(id string) string { return "writes/" + id })
	require.Empty(tr, clusters.Missing(keys, slices.Collect(maps.Keys(first))), "acknowledged writes are lost")
}

// checkLoss compares the stated loss of a split brain with the real one, and replays what extract has saved.
func (tr *trial) checkLoss(o outage, loses analyze.Losses, isComplete bool) {
	kept, discarded := o.sides[0].documents, o.sides[1].documents
	if loses.Known {
		require.GreaterOrEqual(tr, int(loses.Entries), o.sides[1].transactions, "the counted loss is below the real one")
	}
	if !isComplete {
		tr.totals["extracts that named a gap"]++
	}
	all := maps.Clone(o.before)
	maps.Copy(all, kept)
	maps.Copy(all, discarded)
	now := tr.replay("replay.sql")
	for key := range all {
		isSharedAndUnchanged := o.before[key] != "" && discarded[key] == o.before[key] && !slices.Contains(o.sides[1].replaced, key)
		if kept[key] != o.before[key] || isSharedAndUnchanged {
			require.Equal(tr, kept[key], now[key], "replay.sql has overwritten %s of the kept side", key)
		}
	}
	now = tr.replay("withheld.sql")
	for key := range all {
		if discarded[key] == o.before[key] {
			continue
		}
		isOnlyUpdated := o.before[key] != "" && discarded[key] != "" && !slices.Contains(o.sides[1].replaced, key)
		switch {
		case !isOnlyUpdated || kept[key] == o.before[key]:
			require.Equal(tr, discarded[key], now[key], "the replay has not restored %s", key)
			tr.totals["documents that a replay restored"]++
		case kept[key] == "":
			require.Empty(tr, now[key])
			tr.totals["updates of documents that the kept side had deleted"]++
		default:
			tr.checkUpdatedValues(o.before[key], discarded[key], now[key])
			tr.totals["documents of both sides that a replay merged"]++
		}
	}
	for key := range now {
		require.Contains(tr, all, key, "the replay has left a document that neither side had")
	}
	tr.checkTables()
}

// checkUpdatedValues requires each value that the discarded side has changed. The others are those of the kept side's version.
func (tr *trial) checkUpdatedValues(before, discarded, now string) {
	old, got := strings.Split(before, "\t"), strings.Split(now, "\t")
	require.Len(tr, got, len(old))
	for i, value := range strings.Split(discarded, "\t") {
		if value != old[i] {
			require.Equal(tr, value, got[i], "the replay has not restored column %d of document %s", i, old[0])
		}
	}
}

// replayGuarded runs the script of an extract, if it has one. A second run must be refused.
func (tr *trial) replayGuarded(dir string) bool {
	script, err := os.ReadFile(filepath.Join(dir, "replay.sh"))
	if os.IsNotExist(err) {
		return false
	}
	require.NoError(tr, err)
	statements, err := os.ReadFile(filepath.Join(dir, "replay.sql"))
	require.NoError(tr, err)

	h := tr.hosts[0]
	require.NoError(tr, h.WriteFiles(map[string]string{"/root/lost/replay.sh": string(script), "/root/lost/replay.sql": string(statements)}))
	tr.run(h, "sh /root/lost/replay.sh")
	require.Contains(tr, tr.run(h, "sh /root/lost/replay.sh 2>&1 || true"), "Nothing was changed", "after later writes")
	tr.totals["replays that refused to run twice"]++
	return true
}

// replay runs the extracted files of a name as they are.
func (tr *trial) replay(name string) documents {
	files, err := filepath.Glob(filepath.Join(tr.dir, "lost-*", name))
	require.NoError(tr, err)
	for _, file := range files {
		statements, err := os.ReadFile(file)
		require.NoError(tr, err)
		if name == "replay.sql" && tr.replayGuarded(filepath.Dir(file)) {
			continue
		}
		tr.query(tr.hosts[0], string(statements))
	}
	tr.awaitSynced(tr.hosts)
	return tr.documents(tr.hosts[0], "items", "orders")
}

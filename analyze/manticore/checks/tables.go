package checks

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/analyze/manticore/state"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkTableFiles reports tables whose files disagree with their .meta.
func checkTableFiles(_ *state.Ranking, m *state.Member) (found check.Problems) {
	for _, name := range TablesToCheck(m) {
		if defect := m.DefectOf(name); defect != nil {
			p := check.New("LWM049", m.NodeName(), m.Host.File(defect.File, defect.Clause),
				"Table %s: %s. searchd may serve the table with documents missing, and copy it to every node that joins.", name, defect.Clause)
			found = append(found, p.With(state.IncompleteTable|state.UnservedTable|state.ReplacedByTransfer))
		}
	}
	return found
}

// checkDocumentCounts reports a table with other documents than on a node with the same transactions. A start that
// skipped transactions leaves no other trace once it has flushed the table.
func checkDocumentCounts(k *state.Ranking, m *state.Member) (found check.Problems) {
	isDoubted := len(k.DoubtfulStarts(m)) > 0
	for _, o := range k.Counted() {
		if o == m || !m.Counts || ondisk.RunTogether(m.Part, o.Part) || len(found) > 0 {
			continue
		}
		r := k.Relate(m, o)
		isLevel := r.OK && r.Order == 0 && state.SameTIDs(m, o)
		if !isLevel || r.MayHaveForked || r.Truncate != "" {
			continue
		}
		isOtherDoubted := len(k.DoubtfulStarts(o)) > 0
		for _, name := range m.Tables {
			own, other := m.IntactDocuments(name), o.IntactDocuments(name)
			if own == nil || other == nil || *own == *other {
				continue
			}
			if isDoubted && !isOtherDoubted || isDoubted == isOtherDoubted && *own < *other {
				clause := fmt.Sprintf("table %s has %s on %s, but %s on %s", name, prose.Count(*own, "document"), m.NodeName(), prose.Number(*other), o.NodeName())
				p := check.New("LWM049", m.NodeName(), append(state.EvidenceOf(m, name), state.EvidenceOf(o, name)...), "At the same position, %s.", clause)
				found = append(found, p.With(state.IncompleteTable|state.ReplacedByTransfer|check.Demoted).LossUnknown(clause))
			}
		}
	}
	return found
}

// checkPlainTables reports damaged tables that indexer has built.
func checkPlainTables(_ *state.Ranking, m *state.Member) (found check.Problems) {
	h := m.Host
	for _, name := range slices.Sorted(maps.Keys(h.PlainTables)) {
		base := h.PlainTables[name]
		if defect := cmp.Or(h.UnloadableChunk(base), h.DamagedChunkFile(base)); defect != nil {
			p := check.New("LWM049", h.Name, h.File(defect.File, defect.Clause),
				"Plain table %s: %s is missing or damaged. Build the table again with indexer.", name, path.Base(defect.File))
			found = append(found, p.Loses(analyze.Loss{Node: h.Name, Text: "plain table " + name + ", until indexer builds it again"}))
		}
	}
	return found
}

// TablesToCheck returns the replicated tables, or all of a host without a cluster.
func TablesToCheck(m *state.Member) []string {
	if state.InNone(m.Host) || m.Entry == nil && m.Dir == "" {
		return m.Host.TableNames()
	}
	return m.Tables
}

func describeNameless(m *state.Member, t *ondisk.Table) check.Problem {
	return check.New("LWM017", m.NodeName(), m.Host.File(t.Base+".meta", t.Refused),
		"The name of directory %s is a hash, and only manticore.json had that of its table. Its files are not changed. "+
			"If you know the name, move the directory out of the data directory after the start, and load it with IMPORT TABLE.",
		t.Name).With(state.UnservedTable)
}

// checkNamelessTables reports a member with a table that cannot be compared with those of its peers.
func checkNamelessTables(k *state.Ranking, m *state.Member) check.Problems {
	h := m.Host
	nameless := h.TablesWhere(h.TableNames(), func(t *ondisk.Table) bool { return t.IsNameless && !slices.Contains(TablesToCheck(m), t.Name) })
	return lists.Map(nameless, func(name string) check.Problem {
		return unlessHeldElsewhere(k, m, describeNameless(m, h.Tables[name]), "a table of "+h.Name+" has lost its name, and was not compared")
	})
}

// checkTables reports replicated tables that a start does not serve, or whose TID
// does not count commits.
func checkTables(_ *state.Ranking, m *state.Member) (found check.Problems) {
	h := m.Host
	for _, name := range TablesToCheck(m) {
		switch t := h.Tables[name]; {
		case t == nil:
			if m.Entry != nil && len(h.Salvage.Damage) == 0 {
				p := check.New("LWM017", h.Name, h.At(m.Entry.TablesAt, name),
					"The cluster lists table %s, but manticore.json does not define it. "+
						"searchd starts and silently removes the table from the cluster on this node.", name)
				found = append(found, p.With(state.ReplacedByTransfer).LossUnknown(fmt.Sprintf("the manticore.json of %s does not list table %s", h.Name, name)))
			}
		case t.Refused != "":
			if t.IsNameless {
				found = append(found, describeNameless(m, t))
				continue
			}
			evidence := h.File(t.Base+".meta", t.Refused)
			if t.Meta != nil && t.Meta.Damage != nil {
				evidence = h.Damage(t.Meta.Damage)
			}
			p := check.New("LWM017", h.Name, evidence,
				"Table %s: %s. searchd starts without it%s.", name, t.Refused, prose.If(m.Entry != nil, " and silently removes the table from the cluster on this node"))
			if m.IsUp() {
				p = p.LossUnknown(fmt.Sprintf("table %s of %s cannot be loaded", name, h.Name))
			}
			if t.CanDropChunks() {
				p.Detail += " The repair takes the chunk out of the table, and keeps the other documents."
				p = p.With(state.IncompleteTable)
			}
			if t.CanDropChunks() && len(t.Logs) > 0 && !h.Node.Observed.Running {
				why := "searchd would not load table " + name + ", and would delete its binlog"
				p = p.Forbids(do.Start{Within: "before the repair", Why: why}.On(nil))
			}
			found = append(found, p.With(state.UnservedTable|state.ReplacedByTransfer))
		case state.InNone(h), m.Entry == nil && m.Dir == "":
		case !t.Known || h.BinlogOff:
			found = append(found, check.New("LWM018", h.Name, h.At(t.Meta.TIDAt, fmt.Sprintf("tid: %d", t.Meta.TID)),
				"Table %s has no binlog on this node, so its TID does not count commits and does not show its position.", name))
		}
	}
	return found
}

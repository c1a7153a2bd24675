package manticore

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// checkTableFiles reports tables whose files disagree with their .meta.
func checkTableFiles(_ *ranking, m *member) (found check.Problems) {
	for _, name := range m.tablesToCheck() {
		if defect := m.defectOf(name); defect != nil {
			p := check.New("LWM049", m.name(), m.Host.file(defect.File, defect.Clause),
				"Table %s: %s. searchd may serve the table with documents missing, and copy it to every node that joins.", name, defect.Clause)
			found = append(found, p.With(incompleteTable|unservedTable|replacedByTransfer))
		}
	}
	return found
}

// checkDocumentCounts reports a table with other documents than on a node with the same transactions. A start that
// skipped transactions leaves no other trace once it has flushed the table.
func checkDocumentCounts(k *ranking, m *member) (found check.Problems) {
	isDoubted := len(k.doubtfulStarts(m)) > 0
	for _, o := range k.counted() {
		if o == m || !m.Counts || runTogether(m.part, o.part) || len(found) > 0 {
			continue
		}
		r := k.relate(m, o)
		isLevel := r.OK && r.Order == 0 && sameTIDs(m, o)
		if !isLevel || r.MayHaveForked || r.Truncate != "" {
			continue
		}
		isOtherDoubted := len(k.doubtfulStarts(o)) > 0
		for _, name := range m.Tables {
			own, other := m.intactDocuments(name), o.intactDocuments(name)
			if own == nil || other == nil || *own == *other {
				continue
			}
			if isDoubted && !isOtherDoubted || isDoubted == isOtherDoubted && *own < *other {
				clause := fmt.Sprintf("table %s has %s on %s, but %s on %s", name, prose.Count(*own, "document"), m.name(), prose.Number(*other), o.name())
				p := check.New("LWM049", m.name(), append(evidenceOf(m, name), evidenceOf(o, name)...), "At the same position, %s.", clause)
				found = append(found, p.With(incompleteTable|replacedByTransfer|check.Demoted).LossUnknown(clause))
			}
		}
	}
	return found
}

// checkPlainTables reports damaged tables that indexer has built.
func checkPlainTables(_ *ranking, m *member) (found check.Problems) {
	h := m.Host
	for _, name := range slices.Sorted(maps.Keys(h.PlainTables)) {
		base := h.PlainTables[name]
		if defect := cmp.Or(h.unloadableChunk(base), h.damagedChunkFile(base)); defect != nil {
			p := check.New("LWM049", h.Name, h.file(defect.File, defect.Clause),
				"Plain table %s: %s is missing or damaged. Build the table again with indexer.", name, path.Base(defect.File))
			found = append(found, p.Loses(analyze.Loss{Node: h.Name, Text: "plain table " + name + ", until indexer builds it again"}))
		}
	}
	return found
}

// tablesToCheck returns the replicated tables, or all of a host without a cluster.
func (m *member) tablesToCheck() []string {
	if m.Host.inNone() || m.Entry == nil && m.Dir == "" {
		return m.Host.tableNames()
	}
	return m.Tables
}

// checkTables reports replicated tables that a start does not serve, or whose TID
// does not count commits.
func checkTables(_ *ranking, m *member) (found check.Problems) {
	h := m.Host
	for _, name := range m.tablesToCheck() {
		switch t := h.Tables[name]; {
		case t == nil:
			if m.Entry != nil && len(h.Salvage.Damage) == 0 {
				p := check.New("LWM017", h.Name, h.at(m.Entry.TablesAt, name),
					"The cluster lists table %s, but manticore.json does not define it. "+
						"searchd starts and silently removes the table from the cluster on this node.", name)
				found = append(found, p.With(replacedByTransfer).LossUnknown(fmt.Sprintf("the manticore.json of %s does not list table %s", h.Name, name)))
			}
		case t.Refused != "":
			evidence := h.file(t.Base+".meta", t.Refused)
			if t.Meta != nil && t.Meta.Damage != nil {
				evidence = h.damage(t.Meta.Damage)
			}
			p := check.New("LWM017", h.Name, evidence,
				"Table %s: %s. searchd starts without it%s.", name, t.Refused, prose.If(m.Entry != nil, " and silently removes the table from the cluster on this node"))
			if m.isUp() {
				p = p.LossUnknown(fmt.Sprintf("table %s of %s cannot be loaded", name, h.Name))
			}
			if t.canDropChunks() {
				p.Detail += " The repair takes the chunk out of the table, and keeps the other documents."
				p = p.With(incompleteTable)
			}
			if t.canDropChunks() && len(t.Logs) > 0 && !h.Node.Observed.Running {
				why := "searchd would not load table " + name + ", and would delete its binlog"
				p = p.Forbids(do.Start{Within: "before the repair", Why: why}.On(nil))
			}
			found = append(found, p.With(unservedTable|replacedByTransfer))
		case h.inNone(), m.Entry == nil && m.Dir == "":
		case !t.Known || h.BinlogOff:
			found = append(found, check.New("LWM018", h.Name, h.at(t.Meta.TIDAt, fmt.Sprintf("tid: %d", t.Meta.TID)),
				"Table %s has no binlog on this node, so its TID does not count commits and does not show its position.", name))
		}
	}
	return found
}

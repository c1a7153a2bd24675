package manticore

import (
	"fmt"
	"path"

	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// checkHiddenTransactions reports transactions that a start skips, although the chunks lack their changes.
func checkHiddenTransactions(_ *ranking, m *member) (found check.Problems) {
	h := m.Host
	if m.zeroed() { // it is about to get other tables
		return nil
	}
	for _, name := range h.tablesToRewind() {
		t := h.Tables[name]
		r := t.Rewind
		skipped := prose.Range("transaction", r.First, r.Last)
		cost := prose.Either(r.Documents > 0, "the changes of "+prose.Count(r.Documents, "document"), "any of their changes that were only in memory")
		evidence := append(h.at(t.Meta.TIDAt, fmt.Sprintf("tid: %d", t.Meta.TID)), h.file(t.Logs[0].file.Path, skipped)...)
		p := check.New("LWM051", h.Name, evidence,
			"Table %s: a start skips %s and silently loses %s. The next flush or clean stop deletes the binlog. "+
				"Unless the node gets a full copy from a peer, the repair sets tid to %d in %s, "+
				"so that they are replayed.", name, skipped, cost, r.First-1, path.Base(t.Meta.File))
		if h.Node.Observed.Running {
			p = p.With(incompleteTable | unservedTable | replacedByTransfer)
		} else {
			why := fmt.Sprintf("searchd would skip %s of table %s", prose.Count(r.Last-r.First+1, "transaction"), name)
			p = p.With(rewritten | check.Demoted).Forbids(do.Start{Within: "before the repair", Why: why}.On(nil))
		}
		found = append(found, p)
	}
	return found
}

// hasHiddenTransactions reports whether a start of the member skips transactions of a replicated table.
func (m *member) hasHiddenTransactions() bool {
	return len(m.Host.tablesWhere(m.Tables, func(t *table) bool { return t.Rewind != nil })) > 0
}

package checks

import (
	"fmt"
	"path"

	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/analyze/manticore/state"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkHiddenTransactions reports transactions that a start skips, although the chunks lack their changes.
func checkHiddenTransactions(_ *state.Ranking, m *state.Member) (found check.Problems) {
	h := m.Host
	if m.Zeroed() { // it is about to get other tables
		return nil
	}
	for _, name := range h.TablesToRewind() {
		t := h.Tables[name]
		r := t.Rewind
		skipped := prose.Range("transaction", r.First, r.Last)
		cost := prose.Either(r.Documents > 0, "the changes of "+prose.Count(r.Documents, "document"), "any of their changes that were only in memory")
		evidence := append(h.At(t.Meta.TIDAt, fmt.Sprintf("tid: %d", t.Meta.TID)), h.File(t.Logs[0].File.Path, skipped)...)
		p := check.New("LWM051", h.Name, evidence,
			"Table %s: a start skips %s and silently loses %s. The next flush or clean stop deletes the binlog. "+
				"Unless the node gets a full copy from a peer, the repair sets tid to %d in %s, "+
				"so that they are replayed.", name, skipped, cost, r.First-1, path.Base(t.Meta.File))
		if h.Node.Observed.Running {
			p = p.With(state.IncompleteTable | state.UnservedTable | state.ReplacedByTransfer)
		} else {
			why := fmt.Sprintf("searchd would skip %s of table %s", prose.Count(r.Last-r.First+1, "transaction"), name)
			p = p.With(state.Rewritten | check.Demoted).Forbids(do.Start{Within: "before the repair", Why: why}.On(nil))
		}
		found = append(found, p)
	}
	return found
}

// HasHiddenTransactions reports whether a start of the member skips transactions of a replicated table.
func HasHiddenTransactions(m *state.Member) bool {
	return len(m.Host.TablesWhere(m.Tables, func(t *ondisk.Table) bool { return t.Rewind != nil })) > 0
}

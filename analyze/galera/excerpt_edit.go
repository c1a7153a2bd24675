package galera

import (
	"path"

	"github.com/lastwrite/lastwrite/analyze/galera/plans"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// setBootstrapFlag returns the edit of safe_to_bootstrap, guarded by everything that the
// pasted text shows of the node's state.
func (r *remnant) setBootstrapFlag(value, why string) recovery.Action {
	h := r.host()
	edit := do.Edit{Path: path.Join(h.Data, "grastate.dat"), Lines: []string{"safe_to_bootstrap: " + value}, Why: why}.On(h)
	if r.wholeState() && r.state.SeqnoField.Present {
		edit.Guards = provider.SeqnoGuard(r.state, "")
	} else { // the position is from a log; the file has -1 after a crash
		edit.Guards = []recovery.Guard{recovery.HasNumber("", "seqno", r.seqno, -1)}
	}
	if r.view != nil && r.view.Complete && !r.runs() {
		edit.Guards = append(edit.Guards, plans.ViewGuard(r.view, path.Join(h.Data, "gvwstate.dat")))
	}
	return edit
}

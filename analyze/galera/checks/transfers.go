package checks

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkFailedTransfers reports why state transfers failed: the next one fails in the same way.
func checkFailedTransfers(g *state.Group) (found check.Problems) {
	told := map[string]int{} // by joiner: the index of its problem
	for _, m := range g.All {
		for _, f := range slices.Backward(m.Log.Failures) {
			donor := slices.IndexFunc(g.All, func(o *state.Model) bool { _, name := o.Self(); return name == f.Donor })
			if f.Missing == 0 && donor >= 0 { // only the donor's log has the reason
				for _, x := range g.All[donor].Log.Failures {
					if x.Joiner == f.Joiner && x.Missing > 0 {
						f.Missing = x.Missing
					}
				}
			}
			hasJoined := slices.ContainsFunc(g.Up, func(o *state.Model) bool { _, name := o.Self(); return name == f.Joiner })
			event := analyze.PastEvent{Kind: analyze.Trouble, Node: m.Node, EndedBy: endOfFailure(g, m, f)}
			at, isTold := told[f.Joiner]
			if hasJoined || isTold && (found[at].Severity != analyze.Info || event.EndedBy != "") {
				continue
			}

			why := fmt.Sprintf("The error log of %s shows the reason shortly before this line.", f.Donor)
			if f.Missing > 0 {
				why = fmt.Sprintf("The gcache of %s is too small: it no longer had %s, which the joiner needs for certification. "+
					"Under load the next SST will fail in the same way. Increase gcache.size on %s before %s joins, or let it join while there "+
					"are few writes.", f.Donor, prose.Seqno(f.Missing), f.Donor, f.Joiner)
			}
			p := check.New("LWG056", "", m.At(f.Span, f.Quote), "The state transfer from %s to %s failed. %s", f.Donor, f.Joiner, why)
			p.Settle(event)

			if isTold { // another log has a later failure
				found[at] = p
			} else {
				told[f.Joiner], found = len(found), append(found, p)
			}
		}
	}
	return found
}

// endOfFailure words the evidence that the joiner of a transfer, which failed in the log of a witness, has joined since. It is "" without any.
func endOfFailure(g *state.Group, witness *state.Model, f ondisk.FailedTransfer) string {
	if f.IsEnded { // the joiner may be absent by now, or have other data
		return "A later transfer to " + f.Joiner + " has succeeded."
	}

	joiner := lists.First(g.All, func(o *state.Model) bool { _, name := o.Self(); return name == f.Joiner })
	if joiner == nil || !joiner.Condition.Usable() {
		return ""
	}

	log := &witness.Log
	ended := f.Joiner + " has joined since."
	if joiner == witness {
		hasLaterSST := log.LastSST != nil && log.Precedes(f.Span, log.LastSST.Span)
		hasLaterView := slices.ContainsFunc(log.Views, func(v ondisk.Sighting) bool {
			return log.Precedes(f.Span, v.Source) && v.UUID == joiner.UUID && joiner.Span.Floor.Reaches(v.Seqno)
		})
		return prose.If(hasLaterSST || hasLaterView, "%s", ended)
	}

	// The joiner entered the last view before the transfer, and reaches that seqno only through one that succeeds.
	for _, view := range slices.Backward(log.Views) {
		if log.Precedes(view.Source, f.Span) {
			hasPassedView := view.UUID == joiner.UUID && joiner.Span.Floor.Reaches(view.Seqno)
			return prose.If(hasPassedView && slices.ContainsFunc(view.Members, joiner.Is) && g.Relation(joiner, witness).Diverge == 0, "%s", ended)
		}
	}
	return ""
}

package handback

import "github.com/lastwrite/lastwrite/internal/rows/independence"

// An inserted parent that is withheld keeps its inserted children. An undo reaches those first, so it then starts again.

// maxPasses limits the time for a long chain of rows. The last pass deletes no row that has a parent or can be one.
const maxPasses = 8

// keptParents has the foreign key claims of the rows that an undo would delete.
type keptParents struct {
	withheld independence.Set // in any pass
	deleted  independence.Set // in this one
	pass     int
	opponent int64 // of the last withheld row
	isSplit  bool  // this pass has deleted a child of a withheld row
}

func (k *keptParents) startPass() {
	k.deleted, k.isSplit = independence.Set{}, false
	k.pass++
}

// oppose visits the claims of a reversal, each with the change because of which a related row stays, or with 0.
func (k *keptParents) oppose(inverse independence.Row, visit func(independence.Claim, int64)) {
	foreignKeysOfDelete(inverse, func(c independence.Claim) {
		if visit(c, k.withheld.Opponent(c)); k.pass >= maxPasses {
			visit(c, k.opponent)
		}
	})
}

// add records the reversal of a row of a transaction. opponent is 0 unless it is withheld.
func (k *keptParents) add(inverse independence.Row, seqno, opponent int64) {
	foreignKeysOfDelete(inverse, func(c independence.Claim) {
		if opponent == 0 {
			k.deleted.Add(c, seqno)
			return
		}
		k.withheld.Add(c, opponent)
		k.opponent = opponent
		k.isSplit = k.isSplit || k.deleted.Opponent(c) > 0
	})
}

func foreignKeysOfDelete(inverse independence.Row, visit func(independence.Claim)) {
	if len(inverse.After) > 0 {
		return
	}
	inverse.Claims(func(c independence.Claim) {
		if c.Cause == independence.ForeignKey {
			visit(c)
		}
	})
}

package handback

import (
	"context"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/kit/prose"
)

// A replay stops at a row that the server no longer has as it was. To start again after that transaction is not enough: a later one
// may pass its own checks and still be wrong, as the lines of an order whose ID now belongs to another order.

// skips are the transactions at which earlier replays have stopped, and those that may depend on them.
type skips struct {
	seqnos     []int64
	dependents *fork // without a kept side
}

// prepareSkips starts the selection at the last of the seqnos. The earlier replays have applied what precedes it.
func (x *Extraction) prepareSkips(ctx context.Context, seqnos []int64) error {
	first, last := slices.Min(seqnos), slices.Max(seqnos)
	sides := []*side{x.lost}
	if x.kept != nil {
		sides = []*side{x.kept, x.lost}
	}
	c, err := newCatalog(ctx, first, sides...)
	if err != nil {
		return err
	}

	x.skips = &skips{seqnos: seqnos, dependents: &fork{}}
	x.skips.dependents.begin(x.lost, c)
	x.skips.dependents.hasSequences = len(sides[0].own.sequences()) > 0

	missing := slices.Clone(seqnos)
	err = x.lost.walk(ctx, first, min(max(last, x.first), x.last), func(r *record) (err error) {
		if r.transaction == nil {
			return nil
		}
		missing = slices.DeleteFunc(missing, func(seqno int64) bool { return seqno == r.first })
		if r.first < x.first { // the writer judges the others
			_, err = x.skips.check(r.transaction)
		}
		return err
	})
	if err == nil && len(missing) > 0 {
		return fmt.Errorf("--skip %d: the selection has no transaction with that seqno", missing[0])
	}
	return err
}

// check says why the next transaction is left out, "" if it is not.
func (s *skips) check(t *transaction) (why string, err error) {
	if s == nil {
		return "", nil
	}
	if slices.Contains(s.seqnos, t.seqno) {
		return "a replay has stopped at it", s.dependents.withhold(t)
	}

	// Without certification keys, the claims of its rows are only wider.
	c, _, err := s.dependents.check(t)
	if c == nil {
		return "", err
	}
	return "depends on the withheld " + prose.Places("seqno", c.dependsOn) + ": " + c.collision.String(), err
}

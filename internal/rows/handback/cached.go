package handback

import (
	"context"
	"errors"
	"slices"

	"github.com/lastwrite/lastwrite/internal/rows/shapes"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// Cached describes the selection of a search in a cache, so that it can be found in binary logs.
func (s *Search) Cached(ctx context.Context) (*shapes.Cached, error) {
	c := &shapes.Cached{}
	isWritten := map[string]bool{}
	err := s.lost.walk(ctx, s.first, s.last, func(r *record) error {
		if r.kind == gap && r.first <= s.end() && !s.isInFlight(span{r.first, r.last}) {
			return errors.New("the cache lacks " + prose.Range("seqno", r.first, r.last))
		}
		t := r.transaction
		if t == nil {
			return nil
		}

		if !s.isInFlight(span{t.seqno, t.seqno}) {
			c.Settled = uint64(t.seqno)
		}
		statements, maps, err := s.statementsOf(t)
		switch {
		case t.seqno <= s.end() && s.isInPeriod(t) && s.filter.Has(statements):
			c.Selected = append(c.Selected, shapes.Numbered{Seqno: uint64(t.seqno), Effect: shapes.Effect(statements)})
			for _, m := range maps {
				isWritten[m.Name()] = true
			}
		case slices.ContainsFunc(maps, func(m *tableMap) bool { return isWritten[m.Name()] }):
			c.Later = append(c.Later, uint64(t.seqno))
		}
		return err
	})
	return c, err
}

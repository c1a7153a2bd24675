package checks

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkCache reports a write-set cache that cannot serve an IST.
func checkCache(_ *state.Comparison, m *state.Model) (found check.Problems) {
	c := m.Cache
	switch {
	case !m.Condition.Usable():
	case c == nil:
		found = append(found, check.New("LWG037", m.Name(), m.Whole(m.Layout.Cache, "no such file"),
			"galera.cache is missing: %s cannot serve an IST, and its write sets cannot be compared with those of other nodes.",
			m.Name()))
	case c.First == 0:
		found = append(found, check.New("LWG037", m.Name(), append(state.DamageEvidence(m, c.Damage), m.Whole(c.File, "no usable write set")...),
			"galera.cache contains no usable sequence of write sets: joining nodes need an SST, and the write sets cannot be compared with theirs."))
	case c.UUID != m.UUID:
		found = append(found, check.New("LWG037", m.Name(), m.Whole(c.File, c.UUID.String()),
			"galera.cache belongs to cluster UUID %s and the data to %s, so the gcache cannot be used.", c.UUID, m.HistoryName()))
	case m.Span.Exact() && m.Span.Floor.Exceeds(c.Last):
		found = append(found, check.New("LWG037", m.Name(), m.Whole(c.File, fmt.Sprintf("write sets %s to %s", prose.Number(c.First), prose.Number(c.Last))),
			"galera.cache ends at %s, before the node's position %s. The server discards it at startup, and joining nodes need an SST.",
			prose.Number(c.Last), m.Span.Number()))
	}
	return found
}

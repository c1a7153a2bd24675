package galera

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// checkCache reports a write-set cache that cannot serve an IST.
func checkCache(_ *comparison, m *model) (found check.Problems) {
	c := m.Cache
	switch {
	case !m.Condition.usable():
	case c == nil:
		found = append(found, check.New("LWG037", m.name(), m.whole(m.Layout.Cache, "no such file"),
			"galera.cache is missing: %s cannot serve an IST, and its write sets cannot be compared with those of other nodes.",
			m.name()))
	case c.First == 0:
		found = append(found, check.New("LWG037", m.name(), append(damageEvidence(m, c.Damage), m.whole(c.File, "no usable write set")...),
			"galera.cache contains no usable sequence of write sets: joining nodes need an SST, and the write sets cannot be compared with theirs."))
	case c.UUID != m.UUID:
		found = append(found, check.New("LWG037", m.name(), m.whole(c.File, c.UUID.String()),
			"galera.cache belongs to cluster UUID %s and the data to %s, so the gcache cannot be used.", c.UUID, m.historyName()))
	case m.Span.Exact() && m.Span.Floor.Exceeds(c.Last):
		found = append(found, check.New("LWG037", m.name(), m.whole(c.File, fmt.Sprintf("write sets %s to %s", prose.Number(c.First), prose.Number(c.Last))),
			"galera.cache ends at %s, before the node's position %s. The server discards it at startup, and joining nodes need an SST.",
			prose.Number(c.Last), m.Span.number()))
	}
	return found
}

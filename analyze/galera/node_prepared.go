package galera

import (
	"slices"

	"github.com/lastwrite/lastwrite/parse/galera"
)

// holes are the transactions that are missing below the position. What the
// write-set cache knows not to be a transaction is none: sessions with wsrep
// off write numbers of their own to the binary log.
func (m *model) holes() []uint64 {
	if m.Engine == nil || len(m.Engine.Holes) == 0 {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(m.Engine.Holes), func(s uint64) bool {
		if m.Cache == nil || m.Cache.UUID != m.UUID {
			return false
		}
		e, ok := m.Cache.At(s)
		return ok && (e.Type() != galera.WriteSetAction || e.Skipped() || e.TOI())
	})
}

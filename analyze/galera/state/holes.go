package state

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// HeldBy says which nodes have what is missing on m.
func (g *Comparison) HeldBy(m *Model) string {
	whole := Names(g.Holders(m))
	if len(whole) > 0 {
		return fmt.Sprintf("%s, so this node needs an SST from there.", HaveThem(whole, len(m.Holes())))
	}
	return "No analyzed node has committed all of them. The rows may be in the binary log (mariadb-binlog, mysqlbinlog)."
}

func HaveThem(nodes []string, n int) string {
	return prose.Join(nodes) + prose.Verb(len(nodes), " has ", " have ") + prose.Verb(n, "it", "them")
}

// Holders returns the nodes that have committed everything that is missing
// below the position of m.
func (g *Comparison) Holders(m *Model) []*Model {
	holes := m.Holes()
	return slices.DeleteFunc(g.Usable(), func(o *Model) bool {
		switch {
		case o == m, o.UUID != m.UUID, g.Conflict(o, m):
			return true
		case len(holes) == 0, !o.Span.Known, !o.Span.Floor.Reaches(holes[len(holes)-1]): // it is not known to reach as far
			return true
		}
		return slices.ContainsFunc(o.Holes(), func(s uint64) bool { return slices.Contains(holes, s) })
	})
}

// Holes are the transactions that are missing below the position. What the
// write-set cache knows not to be a transaction is none: sessions with wsrep
// off write numbers of their own to the binary log.
func (m *Model) Holes() []uint64 {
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

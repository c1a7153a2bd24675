package galera

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/prose"
)

// heldBy says which nodes have what is missing on m.
func (g *comparison) heldBy(m *model) string {
	whole := names(g.holders(m))
	if len(whole) > 0 {
		return fmt.Sprintf("%s, so this node needs an SST from there.", haveThem(whole, len(m.holes())))
	}
	return "No analyzed node has committed all of them. The rows may be in the binary log (mariadb-binlog, mysqlbinlog)."
}

func haveThem(nodes []string, n int) string {
	return prose.Join(nodes) + prose.Verb(len(nodes), " has ", " have ") + prose.Verb(n, "it", "them")
}

// holders returns the nodes that have committed everything that is missing
// below the position of m.
func (g *comparison) holders(m *model) []*model {
	holes := m.holes()
	return slices.DeleteFunc(g.usable(), func(o *model) bool {
		switch {
		case o == m, o.UUID != m.UUID, g.conflict(o, m):
			return true
		case len(holes) == 0, !o.Span.Known, !o.Span.Floor.Reaches(holes[len(holes)-1]): // it is not known to reach as far
			return true
		}
		return slices.ContainsFunc(o.holes(), func(s uint64) bool { return slices.Contains(holes, s) })
	})
}

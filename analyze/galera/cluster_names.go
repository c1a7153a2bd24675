package galera

import "github.com/lastwrite/lastwrite/analyze/lists"

// exchangedCopies returns the copies that have each other's names. Names that are only shifted, or cloned with the option file,
// form no cycle. What was read on a host has that host's name, whatever its server calls itself.
func (g *roster) exchangedCopies() []*model {
	copies := lists.Where(g.nodes, func(m *model) bool { return m.Node.Observed.Facts == nil && m.Backup == nil })
	namesake := map[*model]*model{}
	for _, m := range copies {
		_, name := m.self()
		namesake[m] = lists.First(copies, func(o *model) bool { return o != m && o.name() == name })
	}
	return lists.Where(copies, func(m *model) bool {
		next := m
		for range copies {
			if next = namesake[next]; next == m {
				return true
			}
		}
		return false
	})
}

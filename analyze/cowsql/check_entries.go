package cowsql

import (
	"fmt"
	"maps"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// checkEntries reports entries that are intact, and that no current leader writes.
func checkEntries(g *parting, m *member) (found check.Problems) {
	var term uint64
	partial := map[string]int{}
	for _, s := range m.Log.Stretches {
		if s.Run.Partial > 0 {
			partial[s.File] = s.Run.Partial
		}
		for _, t := range s.Run.Terms {
			if t.Pos >= s.To || t.Pos < s.From {
				continue
			}
			index := s.First + uint64(t.Pos-s.From)
			known := slices.ContainsFunc(m.Log.Artificial, func(a artificial) bool { return a.Index == index || a.Index+1 == index })
			if t.Term < term && !known {
				found = append(found, check.New("LWC063", m.name(), m.whole(s.File, fmt.Sprintf("term %d at index %s", t.Term, prose.Number(index))),
					"Entry %s has term %d, but the previous entry has term %d. A leader never writes this; "+
						"it results from a recovery, or from mixing the files of two nodes.", prose.Number(index), t.Term, term))
			}
			term = t.Term
		}
	}
	for _, name := range slices.Sorted(maps.Keys(partial)) {
		found = append(found, check.New("LWC066", m.name(), m.whole(name, prose.Count(partial[name], "entry")),
			"The file has partial transactions in %s, as written by dqlite 1.0. cowsql still applies them; "+
				"dqlite 1.18 and later starts and then fails when it reaches them.", prose.Count(partial[name], "entry")))
	}
	for _, c := range m.Log.configurations() {
		if c.Damage != nil {
			found = append(found, g.undecodableConfiguration(m, c))
		}
	}
	return found
}

// undecodableConfiguration is only a warning if the plan keeps the entry, because no start decodes it.
func (g *parting) undecodableConfiguration(m *member, c configurationAt) check.Problem {
	s := m.newestSnapshot()
	isReplaced := slices.ContainsFunc(m.Log.configurations(), func(o configurationAt) bool { return o.Damage == nil && o.Index > c.Index })
	effect, severity := "The node does not start with it.", analyze.Error
	switch {
	case s != nil && c.Index <= s.Meta.Meta.ConfigurationIndex, c.Index < g.supersededBefore(m, m.Log.End):
		effect, severity = "A newer configuration replaces it, so a start does not decode it.", analyze.Warning
	case isReplaced && !m.Default.decodesAllConfigurations:
		effect = "A newer configuration replaces it at startup, but a member that receives this entry from the node rejects it."
	}
	p := m.raftDamage("LWC065", m.at(c.File, 0, 0, c.Damage.Field, c.Damage.String()),
		"The configuration at index %s is malformed, although its checksum is valid. %s", prose.Number(c.Index), effect)
	p.Severity = severity
	return p
}

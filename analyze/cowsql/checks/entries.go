package checks

import (
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkEntries reports entries that are intact, and that no current leader writes.
func checkEntries(g *state.Parting, m *state.Member) (found check.Problems) {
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
			known := slices.ContainsFunc(m.Log.Artificial, func(a ondisk.Artificial) bool { return a.Index == index || a.Index+1 == index })
			if t.Term < term && !known {
				found = append(found, check.New("LWC063", m.Name(), m.QuoteFile(s.File, fmt.Sprintf("term %d at index %s", t.Term, prose.Number(index))),
					"Entry %s has term %d, but the previous entry has term %d. A leader never writes this; "+
						"it results from a recovery, or from mixing the files of two nodes.", prose.Number(index), t.Term, term))
			}
			term = t.Term
		}
	}
	for _, name := range slices.Sorted(maps.Keys(partial)) {
		found = append(found, check.New("LWC066", m.Name(), m.QuoteFile(name, prose.Count(partial[name], "entry")),
			"The file has partial transactions in %s, as written by dqlite 1.0. cowsql still applies them; "+
				"dqlite 1.18 and later starts and then fails when it reaches them.", prose.Count(partial[name], "entry")))
	}
	return append(found, undecodableConfigurations(g, m)...)
}

// undecodableConfigurations reports each such entry. It is only a warning if the plan keeps it, because no start decodes it.
func undecodableConfigurations(g *state.Parting, m *state.Member) check.Problems {
	damaged := lists.Where(m.Log.Configurations(), func(c ondisk.ConfigurationAt) bool { return c.Damage != nil })
	if len(damaged) == 0 {
		return nil
	}
	s, superseded := m.NewestSnapshot(), g.SupersededBefore(m, m.Log.End)
	last, _ := m.LastValidConfiguration(math.MaxUint64)
	return lists.Map(damaged, func(c ondisk.ConfigurationAt) check.Problem {
		effect, severity := "The node does not start with it.", analyze.Error
		switch {
		case s != nil && c.Index <= s.Meta.Meta.ConfigurationIndex, c.Index < superseded:
			effect, severity = "A newer configuration replaces it, so a start does not decode it.", analyze.Warning
		case c.Index < last.Index && !m.Default.DecodesAllConfigurations:
			effect = "A newer configuration replaces it at startup, but a member that receives this entry from the node rejects it."
		}
		p := raftDamage(m, "LWC065", m.At(c.File, 0, 0, c.Damage.Field, c.Damage.String()),
			"The configuration at index %s is malformed, although its checksum is valid. %s", prose.Number(c.Index), effect)
		p.Severity = severity
		return p
	})
}

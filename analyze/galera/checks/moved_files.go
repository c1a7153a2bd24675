package checks

import (
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/parse"
)

// checkMovedFiles reports a system tablespace or a redo log under another name.
func checkMovedFiles(_ *state.Comparison, m *state.Model) (found check.Problems) {
	for _, o := range m.ObstaclesOf(ondisk.MovedFile) {
		h := m.Host()
		found = append(found, check.New("LWG064", m.Name(), m.At(parse.Span{File: o.From}, ""),
			"%s was moved or renamed to %s. Without it the server %s. Move it back.", o.At.File, o.From, ends(o.Error)).
			Refuses(o.Error).
			FixedBy(do.Rename{Path: m.On(h, o.From), To: m.On(h, o.At.File), Why: "the server expects it there"}.On(h)))
	}
	return found
}

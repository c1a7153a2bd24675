package galera

import (
	"github.com/lastwrite/lastwrite/analyze/galera/internal/ondisk"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/parse"
)

// checkMovedFiles reports a system tablespace or a redo log under another name.
func checkMovedFiles(_ *comparison, m *model) (found check.Problems) {
	for _, o := range m.obstacles(ondisk.MovedFile) {
		h := m.host()
		found = append(found, check.New("LWG064", m.name(), m.at(parse.Span{File: o.From}, ""),
			"%s was moved or renamed to %s. Without it the server %s. Move it back.", o.At.File, o.From, ends(o.Error)).
			Refuses(o.Error).
			FixedBy(do.Rename{Path: m.on(h, o.From), To: m.on(h, o.At.File), Why: "the server expects it there"}.On(h)))
	}
	return found
}

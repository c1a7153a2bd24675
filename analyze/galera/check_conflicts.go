package galera

import (
	"path"

	"github.com/lastwrite/lastwrite/analyze/galera/internal/ondisk"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
)

// checkTablespaceConflicts reports files that end crash recovery, because they have the name of another tablespace.
func checkTablespaceConflicts(_ *comparison, m *model) (found check.Problems) {
	for _, o := range m.obstacles(ondisk.ConflictingFile) {
		h, file := m.host(), o.At.File
		if o.Unrenamed {
			found = append(found, m.unrenamedProblem(o))
			continue
		}
		p := check.New("LWG140", m.name(), m.at(o.At, o.Quote),
			"%s is not the tablespace that the redo log knows under this name, so the server %s.", file, ends(o.Error))
		if o.Discarded {
			p.Detail += " The file was put there after that tablespace was discarded or dropped. Rename it for the start, and import it afterwards."
		} else {
			p.Detail += " No server leaves this state: files were probably copied over an older directory, so others may be outdated too."
			p = p.With(check.NeedsResync | check.Demoted).LossUnknown("the files of " + m.name() + " are not from one point in time")
		}
		found = append(found, p.Refuses(o.Error).FixedBy(do.SetAside{
			Path: m.on(h, file), Title: "rename " + path.Base(file), Why: "crash recovery fails on this file",
		}.On(h)))
	}
	return found
}

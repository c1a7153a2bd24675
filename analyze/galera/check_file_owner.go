package galera

import (
	"path"

	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// checkFileOwners reports files that the server's user cannot write.
func checkFileOwners(_ *comparison, m *model) (found check.Problems) {
	for _, o := range m.obstacles(wrongOwner) {
		h := m.host()
		if o.Tree {
			chown := recovery.Line("chown -R --reference=%s %s", m.on(h, o.Like), path.Dir(m.on(h, m.Layout.data("ibdata1"))))
			found = append(found, check.New("LWG061", m.name(), m.at(o.At, o.Quote),
				"Most files of %s belong to another user than the server (%s), and it may not write to them: it %s. "+
					"Somebody put back a backup or copied the files as root. Give the whole directory to the server.",
				m.name(), o.Quote, ends(o.Error)).
				Refuses(o.Error).
				FixedBy(recovery.Action{Op: recovery.Run, Host: h, Text: chown, Why: "give all files to the server: somebody copied them as root"}))
			continue
		}
		found = append(found, check.New("LWG061", m.name(), m.at(o.At, o.Quote),
			"%s belongs to another user than the rest of the data (%s), and the server may not write to it: it %s. "+
				"Somebody made or edited the file as root.", o.At.File, o.Quote, ends(o.Error)).
			Refuses(o.Error).
			FixedBy(recovery.Action{Op: recovery.Own, Host: h, Path: m.on(h, o.At.File), From: m.on(h, o.Like), Why: "the server may not write to it"}))
	}
	return found
}

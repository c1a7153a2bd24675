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
				"Most files of %s are not owned by the server's user (%s) and are not writable by it, so the server %s. "+
					"They were probably restored or copied as root. Change the owner of the entire directory.",
				m.name(), o.Quote, ends(o.Error)).
				Refuses(o.Error).
				FixedBy(recovery.Action{Op: recovery.Run, Host: h, Text: chown, Why: "make the server's user the owner of all files. " +
					"They were probably copied as root"}))
			continue
		}
		found = append(found, check.New("LWG061", m.name(), m.at(o.At, o.Quote),
			"%s has a different owner than the other data files (%s) and is not writable by the server, which therefore %s. "+
				"The file was probably created or edited as root.", o.At.File, o.Quote, ends(o.Error)).
			Refuses(o.Error).
			FixedBy(recovery.Action{Op: recovery.Own, Host: h, Path: m.on(h, o.At.File), From: m.on(h, o.Like), Why: "the server cannot write to it"}))
	}
	return found
}

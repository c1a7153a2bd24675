package galera

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze/internal/check"
)

// checkBackup reports a directory that a backup tool wrote.
func checkBackup(_ *comparison, m *model) (found check.Problems) {
	if m.Condition != stateLost || m.Backup == nil {
		return nil
	}
	text := "It is prepared, so a server can start on it."
	if !m.Backup.Prepared {
		text = fmt.Sprintf("It is not prepared yet: run `%s --prepare` on it before you start a server.", m.backupTool())
	}
	found = append(found, check.New("LWG057", m.name(), m.whole(m.Backup.File, ""),
		"This is a backup made by %s. It is complete up to %s of cluster UUID %s. "+
			"%s It has no grastate.dat, so a bootstrap creates a new cluster UUID unless you write that file first.",
		m.backupTool(), m.reach(), m.UUID, text).
		With(check.NeedsStateFile).LossUnknown("the files do not show how much was written after the backup"))
	return found
}

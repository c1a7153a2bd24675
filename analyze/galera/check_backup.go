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
	text := "It is prepared: a server starts on it."
	if !m.Backup.Prepared {
		text = fmt.Sprintf("It is not prepared yet: run `%s --prepare` on it before a server starts.", m.backupTool())
	}
	found = append(found, check.New("LWG057", m.name(), m.whole(m.Backup.File, ""),
		"This is a backup by %s, and it is complete up to %s of the history %s. "+
			"%s It has no grastate.dat, so a bootstrap begins a new history unless the file is written first.",
		m.backupTool(), m.reach(), m.UUID, text).
		With(check.NeedsStateFile).LossUnknown("all that was written after the backup"))
	return found
}

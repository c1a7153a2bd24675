package checks

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/mariabackup"
)

// checkBackup reports a directory that a backup tool wrote.
func checkBackup(_ *state.Comparison, m *state.Model) (found check.Problems) {
	if found = backupDefects(m); len(found) > 0 || m.Condition != state.StateLost || m.Backup == nil {
		return found
	}
	text := "It is prepared, so a server can start on it."
	if !m.Backup.Prepared {
		text = fmt.Sprintf("It is not prepared yet: run `%s --prepare` on it before you start a server.", m.BackupTool())
	}
	found = append(found, check.New("LWG057", m.Name(), m.Whole(m.Backup.File, ""),
		"This is a backup made by %s. It is complete up to %s of cluster UUID %s. "+
			"%s It has no grastate.dat, so a bootstrap creates a new cluster UUID unless you write that file first.",
		m.BackupTool(), m.Reach(), m.HistoryName(), text).
		With(check.NeedsStateFile).LossUnknown(m.Node.BackupSet.Doubt()))
	return found
}

// backupDefects reports a backup that cannot be restored as a whole.
func backupDefects(m *state.Model) (found check.Problems) {
	if m.Backup == nil {
		return nil
	}
	for _, d := range m.Backup.Defects {
		evidence := m.Whole(m.Layout.DataFile(d.File), "")
		p := check.New("LWG171", m.Name(), evidence, "This backup cannot be restored: %s.", d.Text)
		if d.Kind == mariabackup.Unfinished {
			p = check.New("LWG170", m.Name(), evidence, "%s", prose.Sentence(d.Text)+".")
		}
		found = append(found, p.With(check.BlocksStart|check.NeedsResync))
	}
	if m.IsPartialBackup() {
		p := check.New("LWG172", m.Name(), m.Whole(m.Backup.File, ""), "This is a partial backup, made with --databases or --tables, so it is no "+
			"complete data directory. Read its tables with lastwrite dump, or import them after %s --prepare --export.", m.BackupTool())
		found = append(found, p.With(check.BlocksStart|check.NeedsResync))
	}
	return found
}

package checks

import (
	"path"

	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
)

// checkUndoTablespaces reports that one of the two undo tablespaces of MySQL 8 is missing
// after a crash. The server creates a new one and starts, and cannot roll back the
// transactions of the old one (mysql/mysql-server storage/innobase/srv/srv0start.cc
// srv_undo_tablespaces_construct).
func checkUndoTablespaces(_ *state.Comparison, m *state.Model) (found check.Problems) {
	first, second := path.Join(m.Layout.Undo, "undo_001"), path.Join(m.Layout.Undo, "undo_002")
	if m.Engine.Clean || !m.Has(m.Layout.DataFile("mysql.ibd")) || m.Has(first) == m.Has(second) {
		return nil
	}
	found = append(found, check.New("LWG071", m.Name(), m.Whole(first, "one of two is missing"),
		"undo_001 or undo_002 is missing after a crash. The server creates a new one and starts, but cannot roll back open transactions, so uncommitted "+
			"rows remain in the tables.").
		With(check.NeedsResync|check.Demoted).
		LossUnknown("an undo tablespace of "+m.Name()+" is missing, so its tables may contain uncommitted rows"))
	return found
}

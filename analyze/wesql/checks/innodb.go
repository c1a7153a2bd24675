package checks

import (
	"fmt"
	"path"

	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/wesql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/wesql/state"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkInnoDBFiles reports a file of InnoDB that is missing or incomplete. The
// consensus log may be intact all the same.
func checkInnoDBFiles(_ *state.Membership, m *ondisk.Model) (found check.Problems) {
	if m.Partial() {
		found = append(found, check.New("LWW061", m.Name, m.File(m.In("auto.cnf"), "no InnoDB file in this directory"),
			"The copy of %s has no tablespace. Its log was analyzed, but it is unknown whether its tables are intact on the host.", m.Name))
	}
	if x := m.Lacks(); x != nil {
		what := prose.Either(x.Says != "", "so the server refuses to start", "so rows are missing; the server may start, and then crash when it reads them")
		p := check.New("LWW060", m.Name, m.File(x.File, x.State), "%s is %s, %s.%s", m.Within(x.File), x.State, what, logRemark(m))
		found = append(found, p.With(check.BlocksStart|ondisk.NoTables).Because("%s is %s", m.Within(x.File), x.State))
	}
	return found
}

// checkRedoLog reports a redo log that is missing after a crash.
func checkRedoLog(_ *state.Membership, m *ondisk.Model) check.Problems {
	if !m.Redo.Gone {
		return nil
	}
	logIsWhole := logRemark(m)
	p := check.New("LWW062", m.Name, m.File(m.In("#innodb_redo"), "no redo log file"),
		"The server crashed, and its redo log is missing. It creates a new one and starts, but changes that were only in the old log are lost, and "+
			"tables may be corrupt.%s", logIsWhole)
	return check.Problems{p.With(check.BlocksStart | ondisk.NoTables).Because("its redo log is missing after a crash")}
}

// logRemark is the sentence that follows a finding about unusable tables.
func logRemark(m *ondisk.Model) string {
	return prose.If(m.Log.HasEntries, " The consensus log is intact.")
}

// checkUndoTablespaces reports undo tablespaces that are missing after a crash. With one
// of two, the server makes a new one, and prepared transactions stay in the tables: measured.
func checkUndoTablespaces(_ *state.Membership, m *ondisk.Model) check.Problems {
	crashed := m.Redo.Known && !m.Redo.Clean
	missing := missingUndo(m)
	if !crashed || len(missing) == 0 || !m.HasFile("mysql.ibd") {
		return nil
	}
	p := check.New("LWW064", m.Name, m.File(m.In(missing[0]), "missing or empty"),
		"%s %s missing or empty after a crash. If the server starts, it cannot roll back prepared transactions, so uncommitted rows remain in the tables.",
		prose.Join(missing), prose.Verb(len(missing), "is", "are"))
	p = p.With(check.NeedsResync | check.Demoted | ondisk.UncommittedRows).Because("an undo tablespace is missing after a crash")
	return check.Problems{p.LossUnknown(fmt.Sprintf("an undo tablespace of %s is missing, so its tables may contain uncommitted rows", m.Name))}
}

// missingUndo names the default undo tablespaces that the data directory should hold and does not.
func missingUndo(m *ondisk.Model) (missing []string) {
	if dir := path.Clean(m.Conf.UndoDirectory.V); dir != "." && !m.HasGlob("undo_0") {
		return nil // they are kept elsewhere
	}
	for n := 1; n <= 2; n++ {
		name := fmt.Sprintf("undo_%03d", n)
		truncating := m.HasFile(fmt.Sprintf("undo_%d_trunc.log", n)) // a start makes this tablespace again
		if m.Sizes[m.In(name)] == 0 && !truncating {
			missing = append(missing, name)
		}
	}
	return missing
}

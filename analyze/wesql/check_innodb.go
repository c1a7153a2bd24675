package wesql

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// checkInnoDBFiles reports a file of InnoDB that is missing or incomplete. The
// consensus log may be intact all the same.
func checkInnoDBFiles(_ *membership, m *model) (found check.Problems) {
	if m.partial() {
		found = append(found, check.New("LWW061", m.Name, m.file(m.in("auto.cnf"), "no InnoDB file in this directory"),
			"The copy of %s has no tablespace. Its log was analyzed, but it is unknown whether its tables are intact on the host.", m.Name))
	}
	if x := m.lacks(); x != nil {
		what := prose.Either(x.Says != "", "so the server refuses to start", "so rows are missing; the server may start, and then crash when it reads them")
		p := check.New("LWW060", m.Name, m.file(x.File, x.State), "%s is %s, %s.%s", m.within(x.File), x.State, what, logRemark(m))
		found = append(found, p.With(check.BlocksStart|noTables).Because("%s is %s", m.within(x.File), x.State))
	}
	return found
}

// checkRedoLog reports a redo log that is missing after a crash.
func checkRedoLog(_ *membership, m *model) check.Problems {
	if !m.Redo.Gone {
		return nil
	}
	logIsWhole := logRemark(m)
	p := check.New("LWW062", m.Name, m.file(m.in("#innodb_redo"), "no redo log file"),
		"The server crashed, and its redo log is missing. It creates a new one and starts, but changes that were only in the old log are lost, and "+
			"tables may be corrupt.%s", logIsWhole)
	return check.Problems{p.With(check.BlocksStart | noTables).Because("its redo log is missing after a crash")}
}

// logRemark is the sentence that follows a finding about unusable tables.
func logRemark(m *model) string {
	return prose.If(m.log.HasEntries, " The consensus log is intact.")
}

// checkUndoTablespaces reports an undo tablespace that is missing after a crash. The
// server makes a new one, and prepared transactions stay in the tables: measured.
func checkUndoTablespaces(_ *membership, m *model) check.Problems {
	crashed := m.Redo.Known && !m.Redo.Clean
	bothPresent := m.hasFile("undo_001") && m.hasFile("undo_002")
	if !crashed || bothPresent || !m.hasFile("mysql.ibd") || !m.hasGlob("undo_") {
		return nil
	}
	p := check.New("LWW064", m.Name, m.file(m.in("undo_001"), "one of two is missing"),
		"An undo tablespace is missing after a crash. The server creates a new one and starts, but cannot roll back prepared transactions, so "+
			"uncommitted rows remain in the tables.")
	p = p.With(check.NeedsResync | check.Demoted).Because("an undo tablespace is missing after a crash")
	return check.Problems{p.LossUnknown(fmt.Sprintf("an undo tablespace of %s is missing, so its tables may contain uncommitted rows", m.Name))}
}

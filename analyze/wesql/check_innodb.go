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
		found = append(found, check.New("LWW061", m.Name, m.file(m.in("auto.cnf"), "beside no file of InnoDB"),
			"The copy of %s has no tablespace. Its log is judged; whether its tables are whole on the host is not known.", m.Name))
	}
	if x := m.lacks(); x != nil {
		what := prose.Either(x.Says != "", "so the server refuses to start", "so rows are missing; the server may start, and end when it reads them")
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
	p := check.New("LWW062", m.Name, m.file(m.in("#innodb_redo"), "no file of the redo log"),
		"The server crashed, and its redo log is gone. It makes a new one and starts; changes that were only in the old one are lost, "+
			"and tables can be corrupt.%s", logIsWhole)
	return check.Problems{p.With(check.BlocksStart | noTables).Because("its redo log is gone after a crash")}
}

// logRemark is the sentence that follows a finding about unusable tables.
func logRemark(m *model) string {
	return prose.If(m.log.HasEntries, " Its consensus log is whole, and can serve others.")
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
		"An undo tablespace is missing after a crash. The server makes a new one and starts, and cannot roll back what was only "+
			"prepared: rows that were never committed stay in the tables.")
	p = p.With(check.NeedsResync | check.Demoted).Because("an undo tablespace is missing after a crash")
	return check.Problems{p.LossUnknown(fmt.Sprintf("an undo tablespace of %s is gone: what was never committed can be in its tables", m.Name))}
}

package galera

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/internal/ondisk"
)

// DataPremise implements analyze.DataWitness.
func (m *model) DataPremise() analyze.Premise {
	claim := analyze.DataPresent.Of(m.name())
	if m.Arbitrator {
		return claim.Standing("an arbitrator has no data", m.conditionEvidence()...)
	}
	e := m.Engine
	system := m.Layout.SystemFile("ibdata1")
	switch {
	case len(m.wanting()) > 0:
		return claim.Contradicted("parts of its database are in directories that were not provided")
	case e.Missing:
		return claim.Contradicted("it has no system tablespace", m.whole(system, "no such file")...)
	case len(m.Lost) > 0:
		return claim.Contradicted("table files are missing or unusable: "+ondisk.FileList(m.Lost), m.whole(m.Layout.DataFile(m.Lost[0]), "missing or unusable")...)
	case m.Condition == fresh && !m.hasUserTables():
		return claim.Contradicted("it has no tables besides those of a new server", m.conditionEvidence()...)
	case e.Listed:
		return claim.Shown("the tablespaces in its dictionary have their files", m.whole(system, "data dictionary"))
	}
	if file := m.firstDataFile(); file != "" {
		return claim.Shown("it has table files; no dictionary could be read to compare them with", m.whole(m.Layout.DataFile(file), "data file"))
	}
	if len(m.Tables.Shared) > 0 {
		return claim.Shown("its dictionary lists tables in the system tablespace", m.whole(system, "data dictionary"))
	}
	return claim.Unknown("its dictionary could not be read, and no table has a data file of its own")
}

// firstDataFile returns a file with the rows of an application's table, "" if there is none.
func (m *model) firstDataFile() (first string) {
	for file, size := range m.DataFiles() {
		isData := path.Ext(file) == ".ibd" || slices.Contains(ondisk.RowFileExtensions, path.Ext(file))
		isOfApplication := strings.Count(file, "/") == 1 && ondisk.HoldsRows(file)
		if isData && isOfApplication && size > 0 {
			first = min(cmp.Or(first, file), file)
		}
	}
	return first
}

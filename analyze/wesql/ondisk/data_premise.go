package ondisk

import "github.com/lastwrite/lastwrite/analyze"

// DataPremise implements analyze.DataWitness.
func (m *Model) DataPremise() analyze.Premise {
	claim := analyze.DataPresent.Of(m.Name)
	dictionary := m.In("mysql.ibd")
	switch {
	case m.Layout == LayoutStore:
		return m.storeDataPremise(claim)
	case m.Layout == LayoutServer && m.Logger():
		return claim.Standing("it is a logger, which has no tables")
	case m.Sizes[dictionary] == 0:
		return claim.Contradicted("it has no tables: the data dictionary mysql.ibd is missing or empty")
	case m.Layout == LayoutServer && m.WithoutTables():
		return claim.Contradicted("it has no tables: the files of smartengine are missing")
	}
	return claim.Shown("it has a data dictionary, and the files of its storage engine", m.File(dictionary, "data dictionary"))
}

func (m *Model) storeDataPremise(claim analyze.Claim) analyze.Premise {
	_, hasSnapshot, _ := m.Store.Usable()
	switch s := m.Store; {
	case len(s.NewerFormat()) > 0:
		return claim.Unknown("its files are from a newer release than lastwrite knows")
	case !hasSnapshot:
		return claim.Contradicted("it has no usable snapshot of the tables")
	case s.SnapshotFault != "":
		return claim.Contradicted(s.SnapshotFault)
	case s.LacksExtents:
		return claim.Unknown("its folder smartengine, which has the table data, is not in this copy")
	}
	return claim.Shown("it has a snapshot of the tables", m.StoreEnd())
}

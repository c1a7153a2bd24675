package wesql

// missingSystemFiles returns the absent files without which no MySQL opens the directory.
func (m *model) missingSystemFiles() (missing []string) {
	if !m.hasFile("mysql.ibd") {
		missing = append(missing, "mysql.ibd")
	}

	// An option can give the system tablespace another name and place.
	if !m.hasFile("ibdata1") && !m.hasFile("ibdata") && len(m.Conf.DataFilePath.V) == 0 {
		missing = append(missing, "ibdata1")
	}
	return missing
}

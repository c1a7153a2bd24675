package galera

// minFreeBytes are needed for any start but that of a joiner. recover.sh has the same number.
const minFreeBytes = 64 << 20

// hasFullDisk reports whether the host shows too little room for a start.
func (m *model) hasFullDisk() bool {
	facts := m.Node.Observed.Facts
	return facts != nil && facts.Storage != nil && facts.Storage.Bytes > 0 && facts.Storage.FreeBytes < minFreeBytes
}

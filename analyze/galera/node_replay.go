package galera

// replayMarker is the table that replay.sh has on the server from its start to its end.
const replayMarker = "lastwrite_replay_unfinished"

// replayMarker returns a file of that table, "" if the node has none.
func (m *model) replayMarker() string {
	for _, ending := range []string{".frm", ".ibd"} {
		if file := m.Layout.DataFile("mysql/" + replayMarker + ending); m.Has(file) && m.Condition.usable() {
			return file
		}
	}
	return ""
}

// hasUnfinishedReplay also holds before the first and after the last transaction, if the record of a script says so.
func (m *model) hasUnfinishedReplay() bool {
	return m.replayMarker() != "" || m.Condition.usable() && m.Node.AwaitsReplay()
}

package galera

import "github.com/lastwrite/lastwrite/analyze/internal/check"

// checkUnfinishedReplay reports the table that replay.sh has on the server from its start to its end.
func checkUnfinishedReplay(_ *comparison, m *model) check.Problems {
	for _, ending := range []string{".frm", ".ibd"} {
		if file := m.Layout.data("mysql/lastwrite_replay_unfinished" + ending); m.Has(file) && m.Condition.usable() {
			return check.Problems{check.New("LWG131", m.name(), m.whole(file, ""),
				"replay.sh was started on %s and has not finished, so the node lacks transactions of the old history. Start the node, and run replay.sh again.", m.name()).
				LossUnknown("a replay on " + m.name() + " has not finished")}
		}
	}
	return nil
}

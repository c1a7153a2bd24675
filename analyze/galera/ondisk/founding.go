package ondisk

import (
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/logs/serverlog"
)

// A Founding is what a log shows of the directory on which its server last began a new history.
type Founding struct {
	History galera.UUID
	State   *LogLine `json:",omitempty"` // grastate.dat at that start. It had no seqno, or the history would have continued
	Saved   *LogLine `json:",omitempty"` // the last seqno that an earlier start found in that file
	Cache   *LogLine `json:",omitempty"` // the last write set of the gcache that it then discarded
}

// lastFounding returns nil if the log has none. The provider logs the reset of its gcache after the new UUID (measured with MariaDB 10.11).
func lastFounding(log *serverlog.Log) (last *Founding) {
	var state, saved *LogLine
	for _, e := range log.Of(serverlog.SavedState, serverlog.NewGroup, serverlog.GCacheReset) {
		switch e.Kind {
		case serverlog.SavedState:
			if state = newStatement(e, e.Position); state.Seqno >= 0 {
				saved = state
			}
		case serverlog.NewGroup:
			history, _ := galera.ParseUUID(e.Position.UUID) // the zero UUID is no node's history
			last = &Founding{History: history, State: state, Saved: saved}
		default:
			to, _ := galera.ParseUUID(e.Other.UUID)
			if last != nil && last.Cache == nil && to == last.History && e.Other.Seqno == 0 {
				last.Cache = newStatement(e, e.Position)
			}
		}
	}
	return last
}

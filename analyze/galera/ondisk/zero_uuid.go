package ondisk

import (
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/logs/serverlog"
)

// lastHistoryBeforeZero returns the last write set that the node had received before it entered the zero UUID, nil if its log
// does not end in that UUID. The gcache is reset whenever the group has another UUID (codership/galera gcache/src/GCache_seqno.cpp, seqno_reset).
func lastHistoryBeforeZero(log *serverlog.Log) (last *LogLine) {
	for _, e := range log.Of(serverlog.GCacheReset) {
		from, _ := galera.ParseUUID(e.Position.UUID)
		switch to, isNamed := galera.ParseUUID(e.Other.UUID); {
		case !isNamed, !to.IsZero(), e.Other.Seqno >= 0 && !from.IsZero(): // a joiner logs the position of the SST that has replaced its data
			last = nil
		case !from.IsZero() && e.Position.Seqno > 0:
			last = newStatement(e, e.Position)
		}
	}
	return last
}

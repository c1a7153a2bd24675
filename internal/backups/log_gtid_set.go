package backups

import (
	"context"
	"maps"

	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
)

// endOf returns the offset before which the logs have the transactions of a set, and after which this log has none of them.
func (l *Log) endOf(ctx context.Context, set binlog.GTIDSet) (offset int64, ok bool) {
	logged := binlog.GTIDSet{}
	maps.Copy(logged, l.previous.Clone())

	var next *transaction
	isMixed := false
	end, err := l.walk(ctx, func(x transaction) bool {
		switch isIn := set.Has(x.Source); {
		case isIn && next != nil:
			isMixed = true
		case isIn:
			logged.Add(x.Source)
		case next == nil:
			next = &x
		}
		return !isMixed
	})
	if err != nil || isMixed {
		return 0, false
	}

	// The logs of a server that was itself restored lack the GTIDs that it was given (mysql/mysql-server sql/rpl_gtid_state.cc
	// Gtid_state::add_lost_gtids). So only the last number of each source in the logs has to agree.
	for uuid, intervals := range logged {
		if stated := set[uuid]; len(stated) == 0 || stated[len(stated)-1].Last != intervals[len(intervals)-1].Last {
			return 0, false
		}
	}
	if next == nil {
		return end.offset, len(logged) > 0
	}
	continuesSet := set.Has(binlog.SourceGTID{UUID: next.Source.UUID, Number: next.Source.Number - 1})
	return next.Start, len(logged) > 0 || continuesSet // else it may be any server's first log
}

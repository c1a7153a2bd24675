package logs

import (
	"context"

	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// events is that of the container, but shows the events as a server applies them: see binlog.Unpacker.
// Fragments at the end of a log are not shown, because their transaction has not ended.
func (l *Log) events(ctx context.Context, d depth, visit func(*binlog.Event) bool) (stop, error) {
	u := binlog.Unpacker{KeepsWhole: d.keepsWhole}
	return l.container.events(ctx, d, func(e *binlog.Event) bool { return u.Add(e, visit) })
}

// keepsWhole reports whether a reading needs all of an event of a type.
func (d depth) keepsWhole(t binlog.Type) bool {
	return d == allBodies || binlog.IsPacked(t) || d == statementBodies && rowlog.NeedsWholeEvent(t)
}

package handback

import (
	"slices"

	"github.com/lastwrite/lastwrite/internal/rows/independence"
	"github.com/lastwrite/lastwrite/internal/rows/replay"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
	"github.com/lastwrite/lastwrite/parse/mysql/tabledef"
)

// A write in the second of the mistake gives a column with ON UPDATE the same value again, so only the time of its event shows whose value it is.

// stampedRows are the rows that writes which stay have updated, up to the last second of the selection.
type stampedRows struct {
	until     uint32
	isStamped map[stamp]bool
}

type stamp struct {
	identity string
	second   uint32
}

func (s *stampedRows) add(t *replay.Table, row independence.Row, second uint32) {
	if second > s.until || row.Definition == nil || len(row.Before) == 0 || len(row.After) == 0 {
		return
	}
	if slices.ContainsFunc(row.Definition.Logged, func(c tabledef.Column) bool { return c.UpdatesToNow }) {
		s.isStamped[stamp{t.Identity(row.Before), second}] = true
	}
}

func (s *stampedRows) has(t *replay.Table, row []rowlog.Value, second uint32) bool {
	return len(s.isStamped) > 0 && s.isStamped[stamp{t.Identity(row), second}]
}

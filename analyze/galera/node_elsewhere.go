package galera

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/galera/internal/ondisk"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/parse/innodb"
)

// wanting are the places without which a copy of the node is not whole. The others
// matter to a server that goes on, and not to its data.
func (m *model) wanting() []ondisk.Place {
	return lists.Where(m.Layout.MissingPlaces(), func(p ondisk.Place) bool {
		return p.DecidesPosition() || p.Holds == ondisk.OneDatabase || p.Holds == ondisk.OneTable
	})
}

// awaits reports whether the position is not known because a part of InnoDB lies
// in a place that was not given.
func (m *model) awaits() bool {
	return !m.Arbitrator && !m.Engine.Exact && slices.ContainsFunc(m.Layout.MissingPlaces(), ondisk.Place.DecidesPosition)
}

// lacksLog reports whether the server was killed and no redo log was given.
func (m *model) lacksLog() bool {
	return !m.Arbitrator && !m.Engine.Clean && slices.ContainsFunc(m.Engine.Doubts, func(d ondisk.Doubt) bool { return d.Cause() == innodb.LogMissing })
}

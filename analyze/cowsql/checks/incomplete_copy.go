package checks

import (
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/parse"
)

// checkIncompleteCopy reports the data of a host that is not in the copy, or is not read.
func checkIncompleteCopy(_ *state.Parting, m *state.Member) (found check.Problems) {
	l := m.Layout
	if l.Link != "" {
		found = append(found, check.New("LWC083", m.Name(), m.Itself("a symlink to "+l.Link),
			"%s is a symlink to %s, which was not copied. The member is not lost: its data is still on its host. "+
				"Take a fresh copy that follows symlinks, with tar -h or rsync -aL.", m.Data, l.Link).
			With(check.BlocksStart).LossUnknown("the database of "+m.Name()+" was not copied"))
	}
	if l.Etcd {
		found = append(found, check.New("LWC082", m.Name(), m.Itself("only k8sd"),
			"This database contains the members and settings of Canonical Kubernetes. "+
				"Pods, secrets and volumes are stored in etcd (var/lib/etcd), which lastwrite does not read."))
	}
	if db := l.LocalDB; db != nil && (db.Journal || db.WALMode && !db.WAL) {
		found = append(found, check.New("LWC074", m.Name(), m.Place(parse.Span{File: db.File}, ""),
			"The journal or write-ahead log of local.db is incomplete in this copy, so raft_nodes may be out of date."))
	}
	return found
}

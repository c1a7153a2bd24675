package cowsql

import (
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/parse"
)

// checkIncompleteCopy reports the data of a host that is not in the copy, or is not read.
func checkIncompleteCopy(_ *parting, m *member) (found check.Problems) {
	l := m.Layout
	if l.Link != "" {
		found = append(found, check.New("LWC083", m.name(), m.itself("a link to "+l.Link),
			"%s is a link to %s, which is not in this copy. The member is not lost, its data is there. "+
				"Copy it again so that links are followed: tar -h, or rsync -aL.", m.Data, l.Link).
			With(check.BlocksStart).LossUnknown("the database of "+m.name()+" is not in its copy"))
	}
	if l.Etcd {
		found = append(found, check.New("LWC082", m.name(), m.itself("k8sd alone"),
			"This database holds the members and settings of Canonical Kubernetes. "+
				"Its pods, secrets and volumes are in the database of etcd, in var/lib/etcd beside it, which lastwrite does not read."))
	}
	if db := l.LocalDB; db != nil && (db.Journal || db.WALMode && !db.WAL) {
		found = append(found, check.New("LWC074", m.name(), m.place(parse.Span{File: db.File}, ""),
			"A journal or write-ahead log belongs to local.db, and it is not complete in this copy: raft_nodes may be older than what the daemon last wrote."))
	}
	return found
}

package provider

import (
	"github.com/lastwrite/lastwrite/analyze/audit"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// Entries returns the write sets and views of a gcache for the audit.
func Entries(index *galera.Index) audit.Cursor {
	if index == nil {
		return nil
	}

	next := index.Search(1)
	return func() audit.Entry {
		if next >= index.Len() {
			return audit.Entry{}
		}
		e := index.At(next)
		next++
		return audit.Entry{Index: uint64(e.Seqno), Digest: e.Digest, IsWrite: e.Type() == galera.WriteSetAction, IsVoid: e.Skipped() || e.Damaged()}
	}
}

// ProcessID returns a member's UUID without the part that changes when its process reconnects.
func ProcessID(u galera.UUID) string {
	u[8], u[9] = 0, 0
	return u.String()
}

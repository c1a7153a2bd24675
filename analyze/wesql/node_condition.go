package wesql

import (
	"github.com/lastwrite/lastwrite/parse/wesql"
)

// forced reports whether the node was forced to be the only member.
func (m *model) forced() bool {
	r := m.rows()
	if r == nil {
		return false
	}
	x, _ := wesql.ParseMembers(r.Members)
	return x.Forced()
}

// forgot reports whether the raft row is that of a new node, beside the log of a
// member.
func (m *model) forgot() bool {
	r := m.rows()
	if r == nil || m.log.Term <= 1 {
		return false
	}
	return r.Term <= 1 && r.VotedFor == 0 && r.Members == ""
}

// partial reports whether somebody copied the small files and the log alone:
// the identity of the server is there, and no file of InnoDB. What the server
// does on its host is not to be told from that copy.
func (m *model) partial() bool { return m.HasAuto && !m.tablespaces() }

// cutShort reports whether the file with the newest entries is missing or
// cannot be read, so that the tables may be ahead of the log.
func (m *model) cutShort() bool { return m.log.LastFile != nil && !m.log.LastFile.readable() }

// skips returns the entries that a start would pass over: they are not in the
// tables, and the log begins after them. 0 and 0: there are none.
func (m *model) skips() (from, to uint64) {
	applied, _, has, exact := m.applied()
	if !has || !exact || applied == 0 || m.log.First <= applied+1 {
		return 0, 0
	}
	if r := m.rows(); m.logger() || r != nil && r.RecoverStatus != 0 {
		return 0, 0
	}
	return applied + 1, m.log.First - 1
}

func (m *model) logSome() bool { return m.log.LastFile != nil && m.log.HasEntries }

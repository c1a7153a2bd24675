package ondisk

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/parse/wesql"
)

// Forced reports whether the node was forced to be the only member.
func (m *Model) Forced() bool {
	r := m.RaftRows()
	if r == nil {
		return false
	}
	x, _ := wesql.ParseMembers(r.Members)
	return x.Forced()
}

// Forgot reports whether the raft row is that of a new node, beside the log of a
// member.
func (m *Model) Forgot() bool {
	r := m.RaftRows()
	if r == nil || m.Log.Term <= 1 {
		return false
	}
	return r.Term <= 1 && r.VotedFor == 0 && r.Members == ""
}

// Partial reports whether somebody copied the small files and the log alone:
// the identity of the server is there, and no file of InnoDB. What the server
// does on its host is not to be told from that copy.
func (m *Model) Partial() bool { return m.HasAuto && !m.Tablespaces() }

// CutShort reports whether the file with the newest entries is missing or
// cannot be read, so that the tables may be ahead of the log.
func (m *Model) CutShort() bool { return m.Log.LastFile != nil && !m.Log.LastFile.Readable() }

// Skips returns the entries that a start would pass over: they are not in the
// tables, and the log begins after them. 0 and 0: there are none.
func (m *Model) Skips() (from, to uint64) {
	applied, _, has, exact := m.Applied()
	if !has || !exact || applied == 0 || m.Log.First <= applied+1 {
		return 0, 0
	}
	if r := m.RaftRows(); m.Logger() || r != nil && r.RecoverStatus != 0 {
		return 0, 0
	}
	return applied + 1, m.Log.First - 1
}

func (m *Model) LogSome() bool { return m.Log.LastFile != nil && m.Log.HasEntries }

// ending returns how the server's last run ended. Only a leader has its log open, so a closed log alone proves no shutdown.
func (m *Model) ending() analyze.Ending {
	switch {
	case m.Log.InUse, m.Engine != nil && m.Engine.Crashed, m.Redo.Known && !m.Redo.Clean:
		return analyze.EndingUnclean
	case m.Redo.Known && m.Log.LastFile != nil && m.Log.LastFile.Log != nil:
		return analyze.EndingClean
	}
	return analyze.EndingUnknown
}

package ondisk

import (
	"fmt"
	"path"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// The server's words (share/messages_to_error_log.txt as WeSQL extends it, and
// MySQL's own).
const (
	saysCannotOpen   = "Could not open log file."
	saysEmptyFile    = "I/O error reading the header from the binary log."
	saysBadMagic     = "Binlog has bad magic number;  It's not a binary log file that can be used by this version of MySQL."
	saysNoFirst      = "Consensus log file do not contain prev_consensus_log_ev, file: '%s'"
	saysOutOfOrder   = "Found invalid event sequence while recovering from binary log file '%s', between positions %d and %d: %s. The recovery process was stopped early and no transaction was recovered."
	saysNoNext       = "Failed to find next transaction index. index: %d"
	saysNoMeta       = "Failed to read consensus meta 'consensus_info'"
	saysNoDictionary = "Failed to initialize DD Storage Engine"
	saysNoLock       = "Failed to verify the ID of data directory in the object store with the specified repo_objectstore_id"
	saysPrepared     = "Found %d prepared transactions! It means that mysqld was not shut down properly last time and critical recovery information (last binlog or tc.log file) was manually deleted after a crash."
	SaysBadDefaults  = recovery.BadDefaults + "!"
	saysMalformed    = "Found malformed cluster info on objectsotre"
)

// server is what the forecasts are for.
const server = "WeSQL 8.0.35"

// Start forecasts a plain start of the server on the directory as it is, with
// all other nodes down, in the order in which the server goes
// (sql/mysqld.cc, sql/consensus_binlog.cc, plugin/raft_replication).
func (m *Model) Start() analyze.Start {
	s := analyze.Start{Outcome: analyze.Clean, Server: server, Why: "the log files were written by WeSQL"}
	end := func(how analyze.Outcome, says string) analyze.Start {
		s.Outcome, s.Error = how, says
		return s
	}
	last := m.Log.LastFile
	switch x := m.Lacks(); {
	case m.RebuildsItself():
		return m.rebuildStart(s)
	case m.Store != nil && m.Store.InData && !m.Store.Lock && m.Serverless():
		return end(analyze.Refuses, saysNoLock)
	case x != nil && x.Says != "":
		return end(analyze.Refuses, x.Says)
	case m.Engine != nil && !m.Engine.Opens:
		return end(analyze.Refuses, m.Engine.Error)
	case m.indexError() != "":
		return end(analyze.Refuses, m.indexError())
	case len(m.Index.Entries) == 0:
		return m.emptyIndex(s)
	case last == nil || last.Log == nil: // it could not be read, and the report says so
		return end(analyze.Unknown, "")
	case last.Log.Server.Malformed != "":
		scan := last.Log.Server
		return end(analyze.Refuses, fmt.Sprintf(saysOutOfOrder, last.Line, scan.From, scan.To, scan.Malformed))
	}
	m.tail(&s)
	if m.WithoutTables() {
		return end(analyze.Crashes, saysNoMeta)
	}
	if at, ok := m.Beyond(); ok {
		return end(analyze.Crashes, fmt.Sprintf(saysNoNext, at))
	}
	if c := m.StoreInfo(); c != nil && len(c.Damage) > 0 {
		s.Outcome, s.Error = analyze.Refuses, saysMalformed
	} else if _, unapplied := m.Unapplied(); (m.Redo.Gone || unapplied > 0) && s.Outcome == analyze.Clean {
		s.Outcome = analyze.Discards
	}
	return s
}

// indexError is what the server says while it reads the beginning of every
// listed file, "" if nothing stops it.
func (m *Model) indexError() string {
	if len(m.Index.Entries) == 0 {
		return ""
	}
	for _, l := range m.Chain {
		switch {
		case !l.Listed:
		case l.Missing, m.Elsewhere(l.Line):
			return saysCannotOpen
		case l.Size == 0:
			return saysEmptyFile
		case l.Log == nil:
			return ""
		case !l.Log.Magic && l.Size >= 4:
			return saysBadMagic
		case !l.Log.Magic:
			return saysEmptyFile
		case !l.Log.HasFirst:
			return fmt.Sprintf(saysNoFirst, l.Line)
		}
	}
	return ""
}

// tail says what the start does with the end of the last file.
func (m *Model) tail(s *analyze.Start) {
	last := m.Log.LastFile
	if v := m.Conf.WeSQL.SourceVerifyChecksum; v.Set && v.V && last.Log.BadEvents > 0 && last.Log.Strict.Index < last.Log.Server.Index {
		s.Changes = append(s.Changes, analyze.Change{Op: "truncate", File: last.Path})
		s.Outcome = analyze.Discards
		s.Discards = &analyze.Range{Entries: last.Log.Server.Index - last.Log.Strict.Index, From: last.Log.Strict.Index + 1, To: last.Log.Server.Index}
		return
	}
	if c := m.Log.Cut; c != nil {
		s.Changes = append(s.Changes, analyze.Change{Op: "truncate", File: last.Path})
		if n := last.Log.Behind; n > 0 {
			s.Outcome = analyze.Discards
			s.Discards = &analyze.Range{Entries: uint64(n), From: last.Log.BehindFirst, To: last.Log.BehindLast}
		} else if last.Log.LastIndex > last.Log.Server.Index {
			s.Outcome = analyze.Discards
			s.Discards = &analyze.Range{Entries: last.Log.LastIndex - last.Log.Server.Index, From: last.Log.Server.Index + 1, To: last.Log.LastIndex}
		}
	}
}

// WithoutTables reports whether the server misses the raft tables when it reads
// them.
func (m *Model) WithoutTables() bool {
	if !m.Serverless() {
		return false
	}
	if m.Engine == nil {
		return m.Tablespaces()
	}
	return m.Engine.LostTables
}

// Beyond reports whether the position from which applying resumes lies after
// the end of the log; at is what the server prints.
func (m *Model) Beyond() (at uint64, ok bool) {
	r := m.RaftRows()
	applied, _, has, _ := m.Applied()
	switch {
	case r != nil && r.RecoverStatus == 1:
		return r.StartApplyIndex, r.StartApplyIndex > m.Log.Index
	case has && !m.Logger():
		return applied, applied > m.Log.Index
	}
	return 0, false
}

// led reports whether the node was the leader when it last wrote its raft row.
func (m *Model) led() bool {
	r := m.RaftRows()
	return r != nil && r.RecoverStatus == 1
}

// emptyIndex is a start without a list of the log files: the server begins a
// new log and finds that it lacks what was applied.
func (m *Model) emptyIndex(s analyze.Start) analyze.Start {
	next := int64(1)
	for _, l := range m.Chain {
		next = max(next, l.Number+1)
	}
	s.Changes = append(s.Changes, analyze.Change{Op: "create", File: path.Join(m.LogDir, fmt.Sprintf("%s.%06d", m.Base, next))}, analyze.Change{Op: "create", File: m.IndexPath})
	applied, _, ok, _ := m.Applied()
	if m.led() {
		applied, ok = m.RaftRows().StartApplyIndex, true
	}
	prepared := len(lists.Where(m.Redo.Transactions, func(t innodb.Transaction) bool { return !t.Ended }))
	switch {
	case m.WithoutTables():
		s.Outcome, s.Error = analyze.Crashes, saysNoMeta
	case prepared > 0: // nothing tells which of them count
		s.Outcome, s.Error = analyze.Refuses, fmt.Sprintf(saysPrepared, prepared)
	case ok && applied > 0:
		s.Outcome, s.Error = analyze.Crashes, fmt.Sprintf(saysNoNext, applied)
	case m.Log.Index == 0 && m.led(): // it would apply everything again
		s.Outcome = analyze.Discards
	case m.Log.Index == 0:
	default:
		s.Outcome = analyze.Discards
		s.Discards = &analyze.Range{Entries: m.Log.Index + 1 - max(m.Log.First, 1), From: m.Log.First, To: m.Log.Index}
	}
	return s
}

// RebuildsItself reports whether a start would replace the directory by what
// is in the object store.
func (m *Model) RebuildsItself() bool {
	if m.hasDir("mysql") || !m.HasFile("mysql.ibd") && !m.HasFile("ibdata1") {
		return false // a directory of log files alone is a part of a copy
	}
	if v := m.Conf.WeSQL.RecoverFromStore; v.Set && !v.V {
		return false
	}
	return m.Serverless()
}

// rebuildStart is the start of a serverless directory that lacks its mysql
// directory: the log is replaced by the archived one, and then the data
// dictionary fails to open.
func (m *Model) rebuildStart(s analyze.Start) analyze.Start {
	s.Outcome, s.Error = analyze.Refuses, saysNoDictionary
	for _, l := range m.Chain {
		if !l.Missing {
			s.Changes = append(s.Changes, analyze.Change{Op: "truncate", File: l.Path})
		}
	}
	if m.Store != nil && m.Store.Listed < m.Log.Index {
		s.Discards = &analyze.Range{Entries: m.Log.Index - m.Store.Listed, From: m.Store.Listed + 1, To: m.Log.Index}
	}
	return s
}

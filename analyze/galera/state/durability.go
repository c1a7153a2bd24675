package state

import (
	"strconv"

	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
	"github.com/lastwrite/lastwrite/parse/mysql/optionfile"
)

// serverReply stands for the file of a setting that the running server has reported.
const serverReply = "reply of the server"

// ApplyRepliedFlushSettings takes the settings of a running server whose options are unknown.
// Known options win: they show how the earlier runs started, and SET GLOBAL changes only this one.
func (m *Model) ApplyRepliedFlushSettings() {
	facts := m.Node.Observed.Facts
	if facts == nil || facts.Reply == nil || m.HasOptions() {
		return
	}

	apply := func(option *optionfile.Value[int64], name string) {
		if value, err := strconv.ParseInt(facts.Reply.Values[name], 10, 64); err == nil && !option.Set {
			*option = optionfile.Value[int64]{Set: true, V: value, At: parse.Span{File: serverReply, Field: name}}
		}
	}
	apply(&m.Layout.Server.FlushLog, "innodb_flush_log_at_trx_commit")
	apply(&m.Layout.Server.SyncBinlog, "sync_binlog")
}

// FlushesLate reports whether an option lets InnoDB confirm a commit before it is on the disk.
func (m *Model) FlushesLate() bool {
	flush := m.Layout.Server.FlushLog
	return flush.Set && flush.V != 1
}

// SyncBinlog returns the value of sync_binlog. Its default is 0 in MariaDB and 1 in MySQL (sql/sys_vars.cc of each).
func (m *Model) SyncBinlog() int64 {
	if option := m.Layout.Server.SyncBinlog; option.Set {
		return option.V
	}
	if settings := m.Node.Observed.Settings; settings != nil { // the bundles of earlier releases have it only here
		if value, err := strconv.ParseInt(settings.Options["sync_binlog"], 10, 64); err == nil {
			return value
		}
	}
	if ondisk.IsFromMySQL(m.Node.Product) {
		return 1
	}
	return 0
}

// HasUnsyncedBinlog reports whether a commit is acknowledged while the disk has it only as a prepared transaction.
// If the binary log loses it in a power cut, the next start rolls it back (measured with MariaDB 11.8).
func (m *Model) HasUnsyncedBinlog() bool {
	// Without options, as for innodb_flush_log_at_trx_commit, only a sign of a power cut raises the doubt.
	isImplied := m.HasUndecidedCommits() && m.HasShortCache()
	return (m.Layout.Server.LogBin.Set || m.BinlogIndex() != "" || isImplied) && m.SyncBinlog() != 1
}

// RolledBackAfter returns the seqnos of the prepared transactions after a position that a start does not commit.
func (m *Model) RolledBackAfter(seqno uint64) []int64 {
	lost := lists.Where(m.Engine.Prepared, func(p innodb.Prepared) bool { return !p.Committed && p.Seqno > 0 && uint64(p.Seqno) > seqno })
	return lists.Map(lost, func(p innodb.Prepared) int64 { return p.Seqno })
}

// SwitchedOff reports whether the option file keeps the server out of the cluster.
func (m *Model) SwitchedOff() bool { return m.Layout.Server.WsrepOn.Set && !m.Layout.Server.WsrepOn.V }

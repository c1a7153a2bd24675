package ondisk

import (
	"slices"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// archivedLogs returns the names of the files of an archived redo log that a start can need, oldest first.
// A server reads none of them if it has ib_logfile0 (MariaDB 13.0 storage/innobase/log/log0recv.cc recv_sys_t::find_checkpoint).
func (m *Directory) archivedLogs() []string {
	if m.Has(m.RedoFile()) {
		return nil
	}
	names := lists.Where(m.FilesIn(m.Layout.Redo), innodb.IsArchivedLog)
	return names[max(0, len(names)-innodb.ArchivedLogsInUse):]
}

// HasArchivedLog reports whether the server ran with innodb_log_archive=ON.
func (m *Directory) HasArchivedLog() bool { return len(m.archivedLogs()) > 0 }

// allowForUnreadLog lets the provider's files tell whether a log is clean that only its server can follow:
// one of a newer format, or an encrypted archive without its key.
func (m *Directory) allowForUnreadLog(r *innodb.Recovery) {
	lacksKey := r.Log.Format == innodb.FormatArchive && r.Log.Encrypted && !r.Log.Applied()
	if lacksKey || slices.ContainsFunc(r.Damage, parse.Damage.IsNewer) {
		r.Log.Clean = m.State != nil && m.State.Seqno >= 0 && m.View == nil
	}
}

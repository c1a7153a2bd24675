package ondisk

import (
	"path"
	"regexp"
	"slices"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// archivedLog matches the files of a redo log with innodb_log_archive=ON, since
// MariaDB 13.0: each has the LSN in its name at which it begins
// (https://mariadb.com/docs/server/server-usage/storage-engines/innodb/innodb-log-archiving).
var archivedLog = regexp.MustCompile(`^ib_[0-9a-fA-F]{16}\.log$`)

// NewerLogFile returns the newest file of an archived redo log that is in use, "" if the
// node has none.
func (m *Directory) NewerLogFile() string {
	names := lists.Where(m.FilesIn(m.Layout.Redo), archivedLog.MatchString)
	if len(names) == 0 || m.Has(m.RedoFile()) {
		return ""
	}
	return path.Join(m.Layout.Redo, slices.Max(names))
}

// allowForUnreadLog corrects a recovery of files whose redo log is archived or has a newer format: it is
// there, and its server applies it. Only this program does not read it.
func (m *Directory) allowForUnreadLog(r *innodb.Recovery) {
	wasShutDown := m.State != nil && m.State.Seqno >= 0 && m.View == nil // as the provider left it
	if slices.ContainsFunc(r.Damage, parse.Damage.IsNewer) {
		r.Log.Clean = wasShutDown
		return
	}

	file := m.NewerLogFile()
	if file == "" || len(m.FilesIn(m.Layout.System)) == 0 {
		return
	}
	missing := func(x innodb.Reason) bool { return x.Cause == innodb.LogMissing }
	if !slices.ContainsFunc(r.Reasons, missing) {
		return
	}
	r.Reasons = append(slices.DeleteFunc(r.Reasons, missing), innodb.Reason{Cause: innodb.LogNotApplied, At: parse.Span{File: file}})
	r.StartError, r.Bound = "", min(r.Bound, innodb.AtLeast)
	r.Log.Clean = wasShutDown
}

package ondisk

import (
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strconv"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
	"github.com/lastwrite/lastwrite/parse/mysql/mariabackup"
)

// A Backup is what mariadb-backup or xtrabackup says of the directory that it
// wrote.
type Backup struct {
	File     string // that says it
	Version  string // of the server that was backed up
	Prepared bool   // its log was applied
	ToLSN    string `json:",omitempty"` // to_lsn in File, which tells it from other backups; --prepare keeps it

	Info    string               `json:",omitempty"` // the file with RunID
	RunID   string               `json:",omitempty"` // tells it from other backups between the same checkpoints
	Partial bool                 `json:",omitempty"` // made with --databases or --tables
	Defects []mariabackup.Defect `json:",omitempty"`

	IsXtraBackup bool `json:",omitempty"`
	UsesKeys     bool `json:",omitempty"`

	record *mariabackup.Record // nil if a server has run on the directory, and in a bundle
	dir    fs.FS
}

// inspectBackup compares a backup with its own record. It also recognizes a run that ended before it wrote one.
func (m *Reader) inspectBackup() {
	b := m.Backup
	if b == nil || b.record == nil {
		return
	}
	b.Info = b.record.Info
	b.RunID = b.record.RunID
	b.Partial = b.record.Partial
	if b.Defects = b.record.Defects(b.dir); len(b.Defects) > 0 {
		m.Obstacles = nil // no edit makes it start with all its data
	}
}

// compareWithLastLSN compares the end of a backup's redo log with its record.
func (m *Reader) compareWithLastLSN(ctx context.Context, r *innodb.Recovery) {
	b := m.Backup
	if b == nil || b.record == nil || len(b.Defects) > 0 {
		return
	}
	if b.Defects = b.record.LogDefects(ctx, b.dir, r.Log.End); len(b.Defects) > 0 {
		m.Obstacles = nil
	}
	if m.hasCopiedLog() && r.Log.End != b.record.LastLSN { // only the tool knows where its --prepare stops
		r.Position = r.Stored
		r.Bound = min(r.Bound, innodb.AtLeast)
		r.Reasons = append(r.Reasons, innodb.Reason{Cause: innodb.LogNotApplied, At: parse.Span{File: innodb.CopiedLog}})
	}
}

// hasCopiedLog reports whether the redo log is that of a backup that XtraBackup has not prepared.
func (m *Directory) hasCopiedLog() bool {
	return m.Backup != nil && m.Backup.IsXtraBackup && !m.Backup.Prepared
}

// needsNoLog reports whether XtraBackup has prepared the directory. MySQL then creates a redo log.
func (m *Directory) needsNoLog() bool {
	return m.Backup != nil && m.Backup.IsXtraBackup && m.Backup.Prepared
}

// isReplacedByPrepare reports whether a table was created again, renamed or dropped during a backup. Its .ibd file is then that of
// its predecessor (MariaDB extra/mariabackup/xtrabackup.cc prepare_handle_new_files, _ren_files and _del_files).
func (m *Directory) isReplacedByPrepare(table string) bool {
	hasNote := func(extension string) bool { return m.Has(m.Layout.DataFile(table + extension)) }
	return m.Backup != nil && slices.ContainsFunc([]string{".new", ".ren", ".del"}, hasNote)
}

// missingAfterPrepare returns the absent tablespaces of a backup's tables, also of those that its redo log creates or renames.
// A server would follow the log; --prepare follows only the .new and .ren files (measured with MariaDB 10.11 and 11.8).
func (m *Reader) missingAfterPrepare(r *innodb.Recovery, engines map[string]byte) (files []string) {
	if m.Backup == nil || !m.Has(m.Layout.DataFile(ariaControl)) {
		return nil
	}
	for file := range m.DataFiles() {
		if extension := path.Ext(file); extension == ".new" || extension == ".ren" { // no assembly has applied them
			return nil
		}
	}
	hasNoFile := map[string]bool{}
	for _, t := range slices.Concat(r.Shared, r.Discarded) {
		hasNoFile[t.Name] = true
	}
	created := lists.Where(r.Created, func(t innodb.Table) bool { return engines[t.Name] == FrmInnoDB && !hasNoFile[t.Name] })
	for _, t := range slices.Concat(r.Tables, created) {
		isDefined := HoldsRows(t.Name) && m.Has(m.Layout.DataFile(DefinitionOf(t.Name)))
		isElsewhere := t.Remote || m.Has(m.Layout.DataFile(t.Name+".isl"))
		if file := t.Name + ".ibd"; isDefined && !isElsewhere && m.isStillMissing(file) && !m.Has(m.Layout.DataFile(file)) {
			files = append(files, file)
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(files)))
}

// FindBackup tells a backup from the directory of a node that received its data from one: no server ever ran on it.
func (m *Reader) FindBackup() {
	dir, err := fs.Sub(m.FS, m.Data)
	hasStateElsewhere := m.State != nil && path.Dir(m.State.File) != m.Data
	hasCache := m.Cache != nil || m.hasSkippedCache
	if err != nil || m.View != nil || hasCache || hasStateElsewhere {
		return
	}
	isUntouched := mariabackup.Recognize(dir, ".", analyze.List(dir, "."))
	if !isUntouched && m.State != nil {
		return
	}
	r := mariabackup.ReadRecord(dir)
	if !isUntouched && r.Checkpoints+r.Info == "" {
		return
	}
	m.State = nil // a copy that a script has saved is of another moment
	m.Backup = &Backup{File: m.Layout.DataFile(cmp.Or(r.Checkpoints, r.Info, r.LogName())), Version: r.Server, Prepared: r.IsPrepared(), UsesKeys: r.UsesKeys}
	if r.ToLSN > 0 {
		m.Backup.ToLSN = strconv.FormatUint(r.ToLSN, 10)
	}
	if isUntouched {
		m.Backup.IsXtraBackup = r.IsXtraBackup
		m.Backup.record = r
		m.Backup.dir = dir
	}
}

// noted takes the position of a backup whose pages are encrypted from the tool,
// which notes it while no transaction can commit (MariaDB/server
// extra/mariabackup/backup_mysql.cc write_galera_info).
func (m *Directory) noted() {
	e := m.Engine
	if m.Backup == nil || e.Exact || !e.IsRecoverable() || len(m.Transfers) == 0 {
		return
	}
	t := m.Transfers[0]
	if slices.ContainsFunc(m.Transfers, func(o Transfer) bool { return o.UUID != t.UUID || o.Seqno != t.Seqno }) || t.Seqno < e.Seqno {
		return
	}
	e.UUID, e.Seqno, e.Printed, e.From = t.UUID, t.Seqno, fmt.Sprintf("%s:%d", t.UUID, t.Seqno), path.Base(t.File)
	e.At, e.Exact, e.Doubts = parse.Span{File: t.File}, true, nil
}

package galera

import (
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/internal/format/mariabackup"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/innodb"
)

// A backup is what mariadb-backup or xtrabackup says of the directory that it
// wrote.
type backup struct {
	File     string // that says it
	Version  string // of the server that was backed up
	Prepared bool   // its log was applied
	ToLSN    string `json:",omitempty"` // to_lsn in File, which tells it from other backups; --prepare keeps it

	Info    string               `json:",omitempty"` // the file with RunID
	RunID   string               `json:",omitempty"` // tells it from other backups between the same checkpoints
	Partial bool                 `json:",omitempty"` // made with --databases or --tables
	Defects []mariabackup.Defect `json:",omitempty"`
}

// inspectBackup compares a backup with its own record. It also recognizes a run that ended before it wrote one.
func (m *model) inspectBackup(ctx context.Context) {
	dir, err := fs.Sub(m.FS, m.Data)
	hasProviderFiles := m.State != nil || m.View != nil || m.Cache != nil
	if err != nil || hasProviderFiles || !mariabackup.Recognize(dir, ".", analyze.List(dir, ".")) {
		return
	}
	record := mariabackup.ReadRecord(dir)
	m.Backup = cmp.Or(m.Backup, &backup{File: m.Layout.data(mariabackup.RedoLog)})
	m.Backup.Info = record.Info
	m.Backup.RunID = record.RunID
	m.Backup.Partial = record.Partial
	m.Backup.Defects = record.Defects(ctx, dir)
	if len(m.Backup.Defects) > 0 {
		m.Obstacles = nil // no edit makes it start with all its data
	}
}

// isPartialBackup reports whether the tool's options left out tables that a server needs.
func (m *model) isPartialBackup() bool {
	return m.Backup != nil && m.Backup.Partial && (!m.hasPrivileges() || len(m.Engine.Gone) > 0)
}

// isReplacedByPrepare reports whether a table was created again, renamed or dropped during a backup. Its .ibd file is then that of
// its predecessor (MariaDB extra/mariabackup/xtrabackup.cc prepare_handle_new_files, _ren_files and _del_files).
func (m *model) isReplacedByPrepare(table string) bool {
	hasNote := func(extension string) bool { return m.Has(m.Layout.data(table + extension)) }
	return m.Backup != nil && slices.ContainsFunc([]string{".new", ".ren", ".del"}, hasNote)
}

// missingAfterPrepare returns the absent tablespaces of a backup's tables, also of those that its redo log creates or renames.
// A server would follow the log; --prepare follows only the .new and .ren files (measured with MariaDB 10.11 and 11.8).
func (m *model) missingAfterPrepare(r *innodb.Recovery, engines map[string]byte) (files []string) {
	if m.Backup == nil || !m.Has(m.Layout.data(ariaControl)) {
		return nil
	}
	for file := range m.sizes() {
		if extension := path.Ext(file); extension == ".new" || extension == ".ren" { // no assembly has applied them
			return nil
		}
	}
	hasNoFile := map[string]bool{}
	for _, t := range slices.Concat(r.Shared, r.Discarded) {
		hasNoFile[t.Name] = true
	}
	created := lists.Where(r.Created, func(t innodb.Table) bool { return engines[t.Name] == frmInnoDB && !hasNoFile[t.Name] })
	for _, t := range slices.Concat(r.Tables, created) {
		isDefined := holdsRows(t.Name) && m.Has(m.Layout.data(definitionOf(t.Name)))
		isElsewhere := t.Remote || m.Has(m.Layout.data(t.Name+".isl"))
		if file := t.Name + ".ibd"; isDefined && !isElsewhere && m.isMissing(file) && !m.Has(m.Layout.data(file)) {
			files = append(files, file)
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(files)))
}

// findBackup tells a backup from the directory of a node that received its data
// from one: no server ever ran on it.
func (m *model) findBackup() {
	if m.State != nil || m.View != nil || m.Cache != nil {
		return
	}
	for _, name := range m.in(m.Data) {
		file := m.Layout.data(name)
		kind := galera.ParseName(name).Kind
		if kind != galera.KindBackupCheckpoints && kind != galera.KindBackupInfo {
			continue
		}
		text, _, err := readSmall(m.FS, file)
		if err != nil {
			continue
		}
		m.Backup = cmp.Or(m.Backup, &backup{File: file})
		info := galera.ParseBackupInfo(file, text)
		if v := info.Get("server_version"); v != "" {
			m.Backup.Version = v
		}
		if t := info.Get("backup_type"); t != "" {
			m.Backup.File, m.Backup.Prepared = file, t == "log-applied" || t == "full-prepared"
			m.Backup.ToLSN = info.Get("to_lsn")
		}
	}
}

// noted takes the position of a backup whose pages are encrypted from the tool,
// which notes it while no transaction can commit (MariaDB/server
// extra/mariabackup/backup_mysql.cc write_galera_info).
func (m *model) noted() {
	e := m.Engine
	if m.Backup == nil || e.Exact || !e.recoverable() || len(m.Transfers) == 0 {
		return
	}
	t := m.Transfers[0]
	if slices.ContainsFunc(m.Transfers, func(o transfer) bool { return o.UUID != t.UUID || o.Seqno != t.Seqno }) || t.Seqno < e.Seqno {
		return
	}
	e.UUID, e.Seqno, e.Printed, e.From = t.UUID, t.Seqno, fmt.Sprintf("%s:%d", t.UUID, t.Seqno), path.Base(t.File)
	e.At, e.Exact, e.Doubts = parse.Span{File: t.File}, true, nil
}

func (m *model) backupTool() string {
	if m.Node.Product == mariaDB {
		return "mariadb-backup"
	}
	return "xtrabackup"
}

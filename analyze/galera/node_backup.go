package galera

import (
	"cmp"
	"fmt"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// A backup is what mariadb-backup or xtrabackup says of the directory that it
// wrote.
type backup struct {
	File     string // that says it
	Version  string // of the server that was backed up
	Prepared bool   // its log was applied
	ToLSN    string `json:",omitempty"` // to_lsn in File, which tells it from other backups; --prepare keeps it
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

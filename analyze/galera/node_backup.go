package galera

import "github.com/lastwrite/lastwrite/analyze/galera/internal/ondisk"

// isPartialBackup reports whether the tool's options left out tables that a server needs.
func (m *model) isPartialBackup() bool {
	return m.Backup != nil && m.Backup.Partial && (!m.hasPrivileges() || len(m.Engine.Gone) > 0)
}

func (m *model) backupTool() string {
	if m.Node.Product == ondisk.MariaDB {
		return "mariadb-backup"
	}
	return "xtrabackup"
}

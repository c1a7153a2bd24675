package galera

import (
	"path"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
)

// backupLogs are where the SST scripts let the donor's backup program log: INNOBACKUPLOG in
// MariaDB/server scripts/wsrep_sst_mariabackup.sh, and Percona's wsrep_sst_xtrabackup-v2.sh.
var backupLogs = []string{"mariabackup.backup.log", "mariadb-backup.backup.log", "innobackup.backup.log"}

// Traces implements analyze.TracedReading.
func (r *reading) Traces() analyze.Traces {
	m := r.model
	if m.Arbitrator {
		return analyze.Traces{}
	}
	notShutDown := !m.Engine.Clean && m.State != nil && !m.State.UUID.IsZero()
	t := analyze.Traces{
		Logs:         m.Layout.Logs,
		BackupLogs:   lists.Where(lists.Map(backupLogs, m.Layout.data), m.Has),
		LooksRunning: m.Backup == nil && (m.View != nil || notShutDown),
	}
	if file := m.Layout.Server.LogError.V; path.IsAbs(file) {
		t.HostLogs = []string{file}
	}
	return t
}

package mariabackup

import (
	"io/fs"
	"slices"

	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// Recognize reports whether a listing is of a directory that a backup tool wrote, completely or not, and that no server has run on.
func Recognize(fsys fs.FS, dir string, entries []fs.DirEntry) bool {
	has := func(names ...string) bool {
		return slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return slices.Contains(names, e.Name()) })
	}
	hasToolData := has("ibdata1.delta", "ibdata1.meta", innodb.CopiedLog)
	if !hasToolData && !has("ibdata1", "aria_log_control", RedoLog) {
		return false
	}
	sub, err := fs.Sub(fsys, dir)
	if err != nil || has("gvwstate.dat", "galera.cache", "sst_in_progress", "smartengine", "consensus_log.index") {
		return false
	}
	log := readLogHeader(sub)
	hasRecord := hasToolData || has(OptionFile, "xtrabackup_checkpoints", "mariadb_backup_checkpoints")
	if !hasRecord && !log.isOfBackup {
		return false
	}
	r := ReadRecord(sub)
	switch {
	case has("grastate.dat"): // a script may have saved that of the running server, which has no seqno; any other is part of a restore
		state, _ := readHead(sub, "grastate.dat", galera.MaxText) // an unreadable one has none
		isAsWritten := r.HasLSNs && !r.IsPrepared() && !log.isOfServer && !has("ibtmp1")
		return isAsWritten && galera.ParseState("", state, int64(len(state))).Seqno < 0
	case r.IsXtraBackup && r.IsPrepared(): // --prepare leaves ibtmp1 and a redo log
		return !has("auto.cnf")
	case has("ibtmp1"):
		return false
	case log.isOfServer: // --export runs a server in bootstrap mode, which writes neither of these files (measured with MariaDB 10.11)
		exported, _ := fs.Glob(sub, "*/*.cfg") // the pattern is valid
		return r.IsPrepared() && len(exported) > 0 && !has("multi-master.info", "ddl_recovery.log")
	}
	return hasRecord || !log.isEmpty || r.Info == "" // --copy-back leaves the log and the info file
}

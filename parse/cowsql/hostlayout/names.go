package hostlayout

import "strings"

// tellsApplication reports whether a file of that name helps to tell which
// application a raft directory belongs to.
func tellsApplication(name string) bool {
	switch name {
	case "info.yaml", "cluster.yaml", "node-store", "server-info",
		"local.db", "local.db.bak", "daemon.yaml", "dqlite-lock", "server.crt", "cluster.crt", "cluster.key",
		"k8s-dqlite.sock", "failure-domain", "tuning.yaml", "localnode.yaml", "init.yaml", "update.yaml",
		"list.out", "current", "control.socket", "node-id", "logs.db", lxdRecovery:
		return true
	}
	return strings.HasPrefix(name, "kine.sock") || isBackup(name)
}

// isBackup knows the archive that LXD and microcluster make before a recovery.
func isBackup(name string) bool {
	return strings.HasPrefix(name, "db_backup.") && strings.HasSuffix(name, ".tar.gz")
}

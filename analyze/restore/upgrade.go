package restore

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
)

// This file loads a dump of a whole server onto a newer release of MariaDB.

// newestForOldDumps is the last release that is known to work with the system tables of an old dump, which replace its own during the load.
// A release with other columns in mysql.proc would refuse the routines, and only after the downtime has begun.
const newestForOldDumps = "11.8"

// mayUpgrade reports whether the host may have a newer release than the dump. The nodes of a cluster must have the same one, which
// no host can check by itself. With the mysql.proc of 10.5, release 11.8 stops the load with error 1728 (measured).
func (r *restoreRun) mayUpgrade() bool {
	isInRange := r.isBefore(11, 8) && !r.isBefore(10, 11)
	isPlainHost := r.Host.Standalone && hasPrograms(r.Host) && imageEngine(r.Host) == ""
	return r.dump != "" && r.isMariaDB() && isInRange && isPlainHost
}

// upgradePattern matches the versions from the release of the dump to newestForOldDumps.
func (r *restoreRun) upgradePattern() string {
	if r.Release[0] == 10 {
		return "Ver (10[.]11|11[.][0-8])[.]"
	}
	return fmt.Sprintf("Ver 11[.][%d-8][.]", r.Release[1])
}

// NeedsUpgrade succeeds unless the server shows the release of the dump: a needless upgrade does no harm.
func (r *restoreRun) NeedsUpgrade() shell.Code {
	return shell.Pipe(shell.Cmd("! mariadbd --version"), recovery.Commandf("grep -qF %s", "Ver "+r.releaseName()+"."))
}

// upgradeSystemTables follows the load. The accounts are then those of the dump, so its server has no grant tables. It needs --force,
// because the data directory was initialized by the newer release (MariaDB/server client/mysql_upgrade.c upgrade_already_done).
func (r *restoreRun) upgradeSystemTables(server shell.Code) shell.Code {
	if !r.mayUpgrade() {
		return shell.Code{}
	}

	upgrade := shell.Cmd(`mariadb-upgrade --no-defaults -uroot -S "$socket" --force --upgrade-system-tables`)
	return shell.If(r.NeedsUpgrade(), shell.And(
		shell.Cmd(`socket=$(mktemp -d -p /tmp)/socket && chown mysql "${socket%/*}"`), // without passwords, only this keeps other users out
		inBackground(server.With("--skip-grant-tables")), awaitServer, upgrade, stopServer,
		shell.Cmd(`rmdir "${socket%/*}"`)), shell.Code{})
}

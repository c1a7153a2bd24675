package restore

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// This file handles the options of MariaDB 12.3 and 13.0 that move or rename files. Steps for earlier releases leave them out.

func (r *restoreRun) mayHaveBinlogDirectory() bool { return r.isMariaDB() && !r.isBefore(12, 3) }

func (r *restoreRun) mayArchiveRedoLog() bool { return r.isMariaDB() && !r.isBefore(13, 0) }

// recordBinlogDirectory corrects $BINLOG in the file paths. A log without a name is called after log_basename, the PID file or the host
// (MariaDB/server sql/mysqld.cc init_server_components, sql/log.cc MYSQL_LOG::generate_name).
func (r *restoreRun) recordBinlogDirectory() shell.Code {
	if !r.mayHaveBinlogDirectory() {
		return shell.Code{}
	}
	usualName := shell.Pipe(shell.Cmd("{ option log.basename || option pid.file || uname -n; }"), shell.Cmd(`sed 's,.*/,,; s/[.].*//; s/$/-bin/'`))
	return shell.If(shell.Cmd("v=$(option binlog.directory)"), shell.And(
		shell.Cmd(`case $v in /*) ;; *) v=$DATA/$v;; esac`),
		shell.Capture("name", shell.Or(shell.Cmd("option log.bin"), usualName)),
		shell.Cmd(`echo "BINLOG='$v/$name'" >> paths`)), shell.Code{})
}

// laterNames returns the tests of find for the logs that only these releases write.
func (r *restoreRun) laterNames() []string {
	names := []string{prose.If(r.mayHaveBinlogDirectory(), "-o -name 'binlog-*.ibb'"), prose.If(r.mayArchiveRedoLog(), "-o -name 'ib_????????????????.log'")}
	return slices.DeleteFunc(names, func(name string) bool { return name == "" })
}

// requireCircularLog refuses innodb_log_archive=ON unless one server loads a dump. A backup and an SST have ib_logfile0,
// with which such a server does not start (storage/innobase/log/log0recv.cc recv_sys_t::find_checkpoint).
func (r *restoreRun) requireCircularLog() []recovery.Guard {
	if !r.mayArchiveRedoLog() || r.dump != "" && r.Host.Standalone {
		return nil
	}
	findLast := shell.Loop(shell.Cmd("for o in $options"), shell.Cmd("case $o in --*innodb?log?archive | --*innodb?log?archive=*) archive=$o ;; esac"))
	isOff := shell.Cmd(`case $archive in '' | *skip* | *disable* | *=[Oo][Ff]* | *=0 | *=[Ff]*) ;; *) false ;; esac`)
	return []recovery.Guard{demand("remove innodb_log_archive from the option files. After the restore, SET GLOBAL innodb_log_archive=ON lasts without them",
		shell.Cmd("archive=''"), findLast, isOff)}
}

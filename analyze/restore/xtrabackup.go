package restore

import (
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
)

// hasXtraBackupOptions reports whether the steps restore a backup of XtraBackup onto a host whose option files they can read.
func (r *restoreRun) hasXtraBackupOptions() bool {
	hasOptionFiles := hasPrograms(r.First.Host) && !r.isRehearsal
	return !r.isMariaDB() && hasOptionFiles && len(r.Set.Backups) > 0 && r.Set.Backups[0].Checkpoints != ""
}

// keyringArgument passes what findKeyring has found.
const keyringArgument = `${keyring:+"$keyring"}`

// findKeyring sets $keyring to the option that names the host's keyring, if the backup in dir has a master key: --prepare reads no option
// file of the server (percona/pxb-docs docs/encrypted-innodb-tablespace-backups.md). A component's file in the data directory comes first.
func (r *restoreRun) findKeyring(dir string) shell.Code {
	plugin := shell.Pipe(shell.Cmd(r.printOptions()), shell.Cmd(`sed -En 's/^--(loose.)?(keyring.(file.data|vault.config)=)/--\2/p'`),
		shell.Cmd(`sed "s|^\([^=]*=\)\([^/]\)|\1$DATA/\2|"`))
	component := shell.Loop(shell.Cmd(`for f in /usr/lib*/mysql/plugin/component_keyring_*.cnf`, `"$DATA"/component_keyring_*.cnf`),
		shell.Cmd(`[ ! -e "$f" ] || echo "--loose-component-keyring-config=$f"`))
	last := shell.Pipe(shell.Group(shell.Seq(component, plugin)), shell.Cmd("tail -n 1"))
	return shell.Capture("keyring", shell.Or(recovery.Commandf("! grep -qs '^master_key_id=[1-9]' %s", dir+"/backup-my.cnf"), last))
}

// placeBinaryLog gives the binary log of a backup the name and the index that the host's options have. The server reads the
// GTIDs since its last rotation from that log, and ignores one under another name (measured with MySQL 8.4).
func placeBinaryLog() shell.Code {
	move := shell.And(
		shell.Cmd(`name=${BINLOG##*/} && name=${name:-${log%.*}.} && base=${BINLOG%/*}/${name%.*}`),
		shell.Cmd(`name=${INDEX##*/} && index=${name:+${INDEX%/*}/${name%.*}} && index=${index:-$base}.index`),
		shell.Cmd(`mv "data/$log" "$base.${log##*.}" && find data -maxdepth 1 -name '*.index' -type f -delete`),
		shell.Cmd(`echo "$base.${log##*.}" > "$index" && chown "$OWNER" "$index" && sync -f "$index" "${base%/*}"`))
	return shell.And(
		shell.Cmd(`log=$(grep -s -m 1 . data/xtrabackup_binlog_info | cut -f 1) && log=${log##*/}`),
		shell.If(shell.Cmd(`[ -f "data/$log" ] && [ -n "${BINLOG##*/}${INDEX##*/}" ]`), move, shell.Code{}))
}

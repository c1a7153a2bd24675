package answer

import (
	"net"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/restore"
	"github.com/lastwrite/lastwrite/fixtures"
)

// restoreSite is a standalone server with a backup. Its programs are imitated; the drill of the backup trial runs the real ones.
const restoreSite = `mkdir -p bin live/mysql live/shop undo logs "a backup/shop" "a backup/mysql"
for f in live/ibdata1 live/shop/t.ibd live/server.pem undo/undo001 logs/bin.000007 logs/error.log; do echo old > $f; done
for f in ibdata1 undo001 shop/t.ibd shop/._t.ibd; do echo new > "a backup/$f"; done
echo 'to_lsn = 5' > "a backup/xtrabackup_checkpoints"
chmod -R 777 "a backup"
printf '%s\n' '/*!1 SET @@session.gtid_seq_no=1*/' '# end_log_pos 9 ' > bin.000001
printf '%s\n' --innodb-undo-directory=$PWD/undo --log_bin=$PWD/logs/bin.log > options
program() { printf '#!/bin/sh\n%s\n' "$2" > bin/$1; chmod +x bin/$1; }
program mariadbd 'for o; do case $o in --socket=*) trap "exit 0" TERM; ln "${0%/*}/../socket" "${o#*=}"
	while sleep 0.05; do :; done;; esac; done; echo Ver 10.11.9'
program my_print_defaults "cat $PWD/options"
program mariadb-backup 'touch data/is-prepared'
program mariadb-binlog 'cat "$5"'
program id 'echo 0'
program chown true
program sync true
program sleep 'exec /bin/sleep 0.02'
program mariadb "case \$* in *CHECKSUM*) printf 'shop.t\t7\n' ;; *) echo $PWD/live ;; esac"
program systemctl "[ \$1 != stop ] || touch $PWD/stopped; [ \$1 != show ] || echo ActiveState=inactive"
`

// pasteRestore pastes all steps, even after a failure. It returns the status of the last one, and a way to test the files.
func pasteRestore(t *testing.T, shell []string, change string) (isConfirmed bool, holds func(string) bool) {
	blocks, holds := newRestoreSite(t, shell, change, "bin.000001")
	return pasteAll(blocks, holds), holds
}

func pasteAll(blocks []string, holds func(string) bool) (isConfirmed bool) {
	for _, block := range blocks {
		isConfirmed = holds(block)
	}
	return isConfirmed
}

// newRestoreSite returns the blocks that restore the backup and one log.
func newRestoreSite(t *testing.T, shell []string, change, log string) (blocks []string, holds func(string) bool) {
	return newSiteOf(t, "mariadb", [2]int{10, 11}, shell, change, log)
}

func newSiteOf(t *testing.T, product string, release [2]int, shell []string, change, log string) (blocks []string, holds func(string) bool) {
	dir, err := os.MkdirTemp("", "lw")
	require.NoError(t, err)
	t.Cleanup(func() { os.RemoveAll(dir) })
	socket, err := net.Listen("unix", dir+"/socket") // a shell cannot make one, so the imitated server links to this
	require.NoError(t, err)
	t.Cleanup(func() { socket.Close() })

	holds = func(script string) bool {
		cmd := exec.CommandContext(t.Context(), shell[0], shell[1:]...)
		cmd.Args = append(cmd.Args, "-c", "DB_HOST=; PATH=$PWD/bin:$PATH\n"+script)
		cmd.Dir = dir
		out, err := cmd.CombinedOutput()
		t.Logf("%s", out)
		return err == nil
	}
	require.True(t, holds(restoreSite+change))
	h := recovery.NewHost("db", product, "", "", "")
	h.Data = dir + "/live"
	h.Standalone = true
	set := &analyze.BackupSet{
		Backups: []analyze.KeptBackup{{KeptFile: analyze.KeptFile{Paths: []string{"a backup"}}, Checkpoints: "xtrabackup_checkpoints", ToLSN: "5"}},
		Logs:    []analyze.KeptFile{{Paths: []string{log}}}, Stop: 9, Transactions: 1, EndsInOpenLog: true,

		Databases: []string{"my-shop", "shop"}, ListsDatabases: true,
	}
	if log == "" {
		set.Logs = nil
	}
	for _, group := range recovery.Blocks(recovery.Commands(restore.Restore{Set: set, Host: h, Release: release, Unanalyzed: []string{"db"}}.Actions())) {
		blocks = append(blocks, recovery.Pasted(group...))
	}
	return blocks, holds
}

func TestRestoreInstallsACleanCopy(t *testing.T) {
	for _, shell := range fixtures.Shells() {
		isConfirmed, holds := pasteRestore(t, strings.Fields(shell), "")
		assert.True(t, isConfirmed, shell)
		for _, test := range []string{
			"grep new live/shop/t.ibd && grep new undo/undo001 && [ -e live/is-prepared ]",
			"grep old live.before-recovery/shop/t.ibd && grep old live.restore-*/old-*$PWD/undo/undo001",
			"[ -e live/server.pem ] && [ -e logs/error.log ] && [ ! -e logs/bin.000007 ]",
			"[ ! -e live/shop/._t.ibd ] && [ $(stat -c %a live/shop) = 700 ]",
			"[ ! -e live/" + recovery.UnfinishedRestoreFile + " ]",
			"[ ! -e 'a backup/is-prepared' ] && [ -e 'a backup/shop/._t.ibd' ]",
		} {
			assert.True(t, holds(test), "%s: %s", shell, test)
		}
	}
}

func TestRestorePreparesNoWorldWritableCopy(t *testing.T) {
	isConfirmed, holds := pasteRestore(t, []string{"sh"}, `program mariadb-backup '! find data -perm -o=w | grep .'`)
	assert.True(t, isConfirmed)
	assert.True(t, holds(`[ "$(stat -c %a 'a backup/ibdata1')" = 777 ]`), "the backup itself is unchanged")
}

const servesUntilStop = `program systemctl "[ \$1 != stop ] || touch $PWD/stopped; [ -e $PWD/stopped ] && echo ActiveState=inactive || echo ActiveState=active"
`

func TestRestoreFindsADirectoryThatNoOptionFileNames(t *testing.T) {
	const moved = "mv live moved; program mariadb \"echo $PWD/moved/\"\n"
	for source, change := range map[string]string{
		"the running server": servesUntilStop,
		"the unit":           `program systemctl "echo ActiveState=inactive; echo Environment=MYSQLD_OPTS=--datadir=$PWD/moved"`,
		"the program":        `echo "echo 'datadir     $PWD/moved/'" >> bin/mariadbd`,
	} {
		isConfirmed, holds := pasteRestore(t, []string{"sh"}, moved+change)
		assert.True(t, isConfirmed, source)
		assert.True(t, holds("grep new moved/ibdata1 && grep old moved.before-recovery/ibdata1 && [ ! -e live ]"), source)
	}
}

func TestRestoreFailsBeforeTheStop(t *testing.T) {
	for name, change := range map[string]string{
		"a newer backup":   "echo 'to_lsn = 50' > 'a backup/xtrabackup_checkpoints'",
		"a shorter log":    "sed -i 2d bin.000001",
		"no decoder":       "program mariadb-binlog false",
		"a missing log":    "rm bin.000001",
		"another release":  "program mariadbd 'echo Ver 11.8.9'",
		"a failed prepare": "program mariadb-backup false",
		"a full disk":      "program df 'echo; echo disk 9 9 0'",
		"no key file":      "echo --file-key-management-filename=keys >> options",
		"no key plugin":    "echo plugin_load=file_key_management > 'a backup/backup-my.cnf'",
		"another database": "mkdir live/payroll && touch live/payroll/staff.frm",
		"a denied login":   servesUntilStop + "program mariadb '! echo ERROR 1045: Access denied'",
		"other data":       servesUntilStop + "echo --datadir=$PWD/logs >> options",
		"a Galera node":    "echo --wsrep_on=ON >> options",
	} {
		t.Run(name, func(t *testing.T) {
			isConfirmed, holds := pasteRestore(t, []string{"sh"}, change)
			assert.False(t, isConfirmed)
			assert.True(t, holds("[ ! -e stopped ] && grep old live/ibdata1"))
		})
	}
}

func TestRestoreLeavesTheDataOfARunningServer(t *testing.T) {
	for _, state := range []string{"active", "activating", "deactivating", ""} {
		isConfirmed, holds := pasteRestore(t, []string{"sh"}, "program systemctl '[ $1 != show ] || echo ActiveState="+state+"'")
		assert.False(t, isConfirmed, state)
		assert.True(t, holds("grep old live/ibdata1 && grep old undo/undo001"), state)
	}
}

func TestFailedReplayIsNotConfirmed(t *testing.T) {
	isConfirmed, holds := pasteRestore(t, []string{"sh"}, `program mariadb 'case "$*" in *--binary-mode*) false;; esac'`)
	assert.False(t, isConfirmed)
	assert.True(t, holds("[ -e live/"+recovery.UnfinishedRestoreFile+" ] && grep old live.before-recovery/ibdata1"))
}

func TestRestoreRemovesOnlyTheNamedDatabases(t *testing.T) {
	const databases = "mkdir live/payroll live/crm live/my@002dshop live/empty && touch live/payroll/t.ibd live/crm/t.frm live/my@002dshop/t.ibd"
	blocks, holds := newRestoreSite(t, []string{"sh"}, databases, "bin.000001")
	assert.False(t, holds("DISCARD=payroll\n"+blocks[0]))
	assert.True(t, holds("DISCARD=payroll,crm\n"+blocks[0]))
}

func TestRestoreIsRepeatedWithoutItsLog(t *testing.T) {
	const failsOnce = `mv bin.000001 live
program mariadb "case \"\$*\" in *--binary-mode*) [ -e $PWD/failed ] || ! touch $PWD/failed;; *) echo $PWD/live;; esac"`
	blocks, holds := newRestoreSite(t, []string{"sh"}, failsOnce, "live/bin.000001")
	require.False(t, pasteAll(blocks, holds))
	require.True(t, holds("[ ! -e live/bin.000001 ]"))

	assert.True(t, pasteAll(blocks, holds))
	assert.True(t, holds("grep end_log_pos live.restore-*/"+recovery.MarkerReplaying))
}

// A second server on the same files would corrupt them.
func TestReplayRefusesBesideARunningServer(t *testing.T) {
	blocks, holds := newRestoreSite(t, []string{"sh"}, "", "bin.000001")
	replay := slices.IndexFunc(blocks, func(block string) bool { return strings.Contains(block, "--binary-mode") })
	require.True(t, pasteAll(blocks[:replay], holds))

	const started = "systemctl() { echo ActiveState=active; }\n"
	assert.False(t, holds(started+blocks[replay]))
	assert.True(t, holds("cd live.restore-* && [ ! -e server.log ] && [ -e "+recovery.DecodedSQL+" ]"))
	assert.True(t, holds(blocks[replay]))
}

const xtraBackupSite = `program mysqld 'echo Ver 8.4.2'
program mysql "echo $PWD/live"
program xtrabackup "echo \"\$@\" > $PWD/arguments"
printf 'binlog.000012\t197\n' > 'a backup/xtrabackup_binlog_info'
echo new > 'a backup/binlog.000012' && echo ./binlog.000012 > 'a backup/binlog.index'
encrypt() { echo master_key_id=1 > 'a backup/backup-my.cnf'; }
`

func TestRestoreOfXtraBackupFollowsTheOptions(t *testing.T) {
	for change, test := range map[string]string{
		"": `grep new logs/bin.000012 && grep -x "$PWD/logs/bin.000012" logs/bin.index && ! ls live/binlog.*`,

		"echo --log-bin-index=list.index >> options": `grep new "$(cat live/list.index)"`,
		"echo --log-bin=binlog > options":            `grep new "$(cat live/binlog.index)"`,
		": > options":                                "grep new live/binlog.000012 && grep -x ./binlog.000012 live/binlog.index",

		"echo --keyring_file_data=/k/ring >> options":                "! grep keyring arguments",
		"encrypt; echo --keyring_file_data=/k/ring >> options":       "grep -e ' --keyring_file_data=/k/ring$' arguments",
		"encrypt; echo --loose-keyring-vault-config=v.cf >> options": `grep -e "--keyring-vault-config=$PWD/live/v.cf" arguments`,
		"encrypt; touch live/component_keyring_file.cnf":             `grep "keyring-config=$PWD/live/component_keyring_file.cnf" arguments`,
	} {
		blocks, holds := newSiteOf(t, "mysql", [2]int{8, 4}, []string{"sh"}, xtraBackupSite+change, "")
		assert.True(t, pasteAll(blocks, holds), change)
		assert.True(t, holds(test), change)
	}
}

package restore

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// What a failed block prints.
const (
	outOfOrder = "this step failed, ran before, or is not the next one"
	startOver  = "fix any cause above, and repeat this node from step 1"
)

// removeClutter makes find delete what file servers and desktops leave in every directory. A server would take it for a table or a database.
const removeClutter = `\( -name '._*' -o -name @eaDir -o -name .AppleDouble \) -prune -exec rm -r {} +`

// defineQuietly makes "quietly COMMAND" show only the end of the output, and only after a failure.
var defineQuietly = shell.Cmd(`quietly() { "$@" > tool.log 2>&1 || ! tail -n 20 tool.log; }`)

// prepare turns the copies into the directory data and the file replay.sql.
func (r *restoreRun) prepare() recovery.Action {
	var does []string
	if len(r.backups) > 0 {
		does = append(does, "prepare the copy")
	}
	if len(r.logs) > 0 || r.dump != "" {
		does = append(does, prose.Either(len(r.logs) > 0, "decode the logs", "check the dump"))
	}

	a := r.stage(r.First, r.staging.Marker(), recovery.MarkerReady, startOver, r.preparationCode(), shell.Cmd(removeCopies))
	a.Does = prose.Join(does)
	a.Why = "the grep lines fail if it is not the analyzed backup" + r.filterReason()
	return a
}

// filterReason returns a further sentence if the decoded logs are filtered.
func (r *restoreRun) filterReason() string {
	const (
		brokenName = ". A table's name has a line break, so sed deletes the comments in which it would run as SQL"
		fragments  = ". The logs have fragmented row events, so sed repeats the table maps that mariadb-binlog omits. Without them, the server skips rows"
	)
	switch decoding := r.Set.Decoding; {
	case len(r.logs) == 0, decoding == analyze.PlainDecoding:
		return ""
	case decoding == analyze.FilteredDecoding:
		return brokenName
	case decoding == recovery.MappedDecoding:
		return fragments
	case decoding == recovery.FilteredAndMappedDecoding:
		return brokenName + fragments
	}
	return ". The bundle does not show whether a logged statement hides another one: plan again from the backups and logs themselves"
}

const removeCopies = "rm -rf copy files " + recovery.MarkerCopied + " && sync -f ."

// preparationCode runs in the work directory. It also notes the programs that it needs.
func (r *restoreRun) preparationCode() shell.Code {
	s := r.staging
	var code []shell.Code
	if len(r.backups) > 0 {
		code = append(code, r.prepareChain())
	}
	if r.hasSQL() {
		code = append(code, r.writeSQL())
	}

	programs := prose.If(len(s.programs) > 0, "type %s && ", strings.Join(s.programs, " "))
	var inImage shell.Code
	if s.usesImage {
		inImage = defineInImage(r.First.Host, "")
	}
	return shell.And(shell.Cmd(programs+"umask 077 && rm -rf files data"), inImage, shell.And(s.unpacks...), shell.And(code...))
}

func (r *restoreRun) prepareChain() shell.Code {
	code := []shell.Code{shell.Cmd("find copy"+prose.If(len(r.staging.unpacks) > 0, " files"), removeClutter)}
	if slices.ContainsFunc(r.Set.Backups, func(b analyze.KeptBackup) bool { return !b.IsPrepared || b.HasCompressedFiles }) || len(r.backups) > 1 {
		code = append(code, defineQuietly)
	}
	for i, b := range r.Set.Backups {
		code = append(code, shell.And(r.prepareLink(i, b)...))
	}

	// The replay is not logged. A server would continue the backup's logs as if it had not happened, and a later restore would omit it.
	if r.replaysInnoDBLogs() {
		code = append(code, shell.Cmd("rm -f data/binlog-*.ibb"))
	}
	return shell.And(append(code, shell.Cmd("[ -d data/mysql ] && chmod -R u=rwX,go= data && rm -f data/g??state.dat data/galera.cache"))...)
}

func (r *restoreRun) backupTool() string {
	return r.staging.needTool(prose.Either(r.isMariaDB(), r.program("mariadb-backup", "mariabackup"), "xtrabackup"))
}

// prepareLink applies backup i of the chain. The full backup is renamed first, so that a failed run cannot be continued.
func (r *restoreRun) prepareLink(i int, b analyze.KeptBackup) (code []shell.Code) {
	dir := r.backups[i]
	if i == 0 && slices.ContainsFunc(r.Set.Backups, func(b analyze.KeptBackup) bool { return len(b.Packings) == 0 }) { // the tool changes the copy itself
		code = append(code, shell.Cmd("rm "+recovery.MarkerCopied))
	}

	// A copy from exFAT or a Windows share is writable for everybody. The tool then ignores the options in backup-my.cnf,
	// and finds no plugin for an encrypted backup (measured with MariaDB 11.8).
	code = append(code, shell.Cmd("chmod -R go-w", recovery.Quote(dir)))

	if b.HasCompressedFiles {
		code = append(code, shell.Cmd("quietly "+r.backupTool()+" --decompress --remove-original", recovery.Line("--target-dir=%s", dir)))
	}
	if r.isRehearsal {
		code = append(code, recovery.Commandf("use_keys %s", dir))
	}
	if b.RunID != "" { // a nightly job may have replaced the backup
		code = append(code, shell.Cmd(recovery.Line("grep -qwF %s", b.RunID), recovery.Quote(path.Join(dir, b.Info))))
	}
	if b.ToLSN != "" && (i == 0 || b.RunID == "") { // increments may have been applied to it
		code = append(code, shell.Cmd(recovery.Line("grep -qwF %s", "to_lsn = "+b.ToLSN), recovery.Quote(path.Join(dir, b.Checkpoints))))
	}
	if i == 0 {
		code = append(code, shell.Cmd("mv -T", recovery.Quote(dir), "data"))
		if hasPrograms(r.First.Host) && b.Checkpoints != "" && !r.isRehearsal {
			code = append(code, shell.Cmd("{ ! grep -s key.manag data/backup-my.cnf || "+r.printOptions()+" | grep -q key.manag; }"))
		}
	}
	if i == 0 && b.IsPrepared {
		return code
	}
	if r.hasXtraBackupOptions() {
		code = append(code, r.findKeyring(prose.Either(i == 0, "data", dir)))
	}
	keepsTransactions := !r.isMariaDB() && i < len(r.backups)-1 // xtrabackup would roll back those that a later increment commits
	return append(code, shell.Cmd("quietly "+r.backupTool()+" --prepare"+prose.If(keepsTransactions, " --apply-log-only")+` --target-dir="$PWD/data"`,
		prose.If(i > 0, `--incremental-dir="$PWD"/%s`, recovery.Quote(dir)), prose.Either(r.hasXtraBackupOptions(), keyringArgument, "")))
}

// writeSQL makes replay.sql of the dump and the logs. One session runs all of it, because it changes the accounts.
func (r *restoreRun) writeSQL() shell.Code {
	code := []shell.Code{shell.Cmd("echo 'SET sql_safe_updates = 0;' > " + recovery.DecodedSQL)}
	if len(r.directories) > 0 {
		code = append(code, r.appendDirectories())
	} else if d := r.Set.Dump; d != nil {
		if d.Size > 0 {
			code = append(code, recovery.Commandf(`[ "$(wc -c < %s)" -eq %d ]`, r.dump, d.Size))
		}
		if d.CompletedOn != "" {
			code = append(code, shell.Pipe(recovery.Commandf("tail %s", r.dump), recovery.Commandf("grep -aq %s", "completed on "+d.CompletedOn)))
		}
		if d.HasWideTable {
			code = append(code, shell.Cmd("echo 'SET innodb_strict_mode = 0;' >> replay.sql"))
		}
		isLogged := r.needsReplayLog()
		code = append(code, r.appendDatabase(), shell.Cmd(prose.If(isLogged, "echo 'SET sql_log_bin = 0;' >> replay.sql")), r.appendDump(),
			shell.Cmd(`printf '\nFLUSH PRIVILEGES;`+prose.If(isLogged, " SET sql_log_bin = 1;")+`\n' >> replay.sql`))
	}
	code = append(code, r.appendComparison())
	if len(r.logs) > 0 {
		code = append(code, r.tallied(r.decodeLogs())...)
	}

	decode := shell.And(slices.Concat(r.staging.sqlUnpacks, code, []shell.Code{shell.Cmd("sync " + recovery.DecodedSQL + " && mv " + recovery.DecodedSQL + " " + recovery.KeptSQL)})...)
	return shell.And(shell.If(shell.Cmd("[ ! -e "+recovery.KeptSQL+" ]"), decode, shell.Code{}), shell.Cmd("rm -f "+recovery.DecodedSQL+" && ln "+recovery.KeptSQL+" "+recovery.DecodedSQL))
}

// firstView is how a dump begins the final definition of a view. All of those follow the tables of all databases.
const firstView = `/^..!50001 CREATE ALGORITHM=/`

// activateAccounts returns the last filters, which put the accounts of the dump into effect before its first view, and the command before them.
// A server refuses a view that uses a function or a view of an unknown definer. The inserted SQL has no quotes, so it cannot end a name or a string.
func (r *restoreRun) activateAccounts() (before shell.Code, filters []string) {
	pieces := []string{"FLUSH PRIVILEGES;"}

	// The session keeps its static privileges. MySQL takes SYSTEM_USER from it if the dump's root@localhost lacks that, or is missing,
	// and then refuses the views of administrators (measured with 9.6). So the privilege is in the table just while the server reads it.
	if !r.isMariaDB() && !r.isBefore(8, 0) {
		before = shell.Cmd(`echo "SET @u = _binary 'root', @h = _binary 'localhost',"`, `"@p = _binary 'SYSTEM_USER';" >> replay.sql`)
		pieces = []string{
			"INSERT IGNORE mysql.global_grants (user, host, priv)", "VALUES (@u, @h, @p); SET @added = ROW_COUNT();", pieces[0],
			"DELETE FROM mysql.global_grants WHERE @added", "AND (user, host, priv) = (@u, @h, @p);",
		}
	}

	filters = []string{"1," + firstView + "!b", firstView + "!b"}
	for _, piece := range pieces { // one filter with all of them would be too long to read
		filters = append(filters, "s/..!50001/"+piece+" &/")
	}
	return before, filters
}

// appendDump leaves out statements that would stop the load. A server without a provider refuses that of --galera-info, and the restore
// begins a new history.
func (r *restoreRun) appendDump() shell.Code {
	var filters []string
	d := r.Set.Dump
	isUnknown := d.IsGalera && d.CompletedOn == "" // a bundle has both facts or neither
	if d.SetsStartPosition || isUnknown {
		filters = append(filters, "/^SET GLOBAL wsrep_start_position = .[-0-9a-f:,]*.;/d")
	}
	if d.LocksTooFew { // every quote stays, so a name with a line break cannot become a statement
		filters = append(filters, `s/^LOCK TABLES \([^,]*\) WRITE;/SELECT 0 AS \1 LIMIT 0;/`)
	}
	if d.HasOtherCharset { // around a CREATE TABLE it switches only the client to UTF-8, which alters the members of an ENUM and the defaults
		filters = append(filters, `s/^[/*!0-9 ]*SET character_set_client = \([@a-z_0-9]*\)/&, character_set_connection = \1/`)
	}
	if d.HasInvalidDates {
		filters = append(filters, `s/^[/*!0-9 ]*SET @OLD_SQL_MODE=@@SQL_MODE, SQL_MODE=.NO_AUTO_VALUE_ON_ZERO/&,ALLOW_INVALID_DATES/`)
	}

	before, activation := r.activateAccounts()
	sed := []string{"LC_ALL=C sed"}
	for _, filter := range append(filters, activation...) {
		sed = append(sed, "-e "+recovery.Quote(filter))
	}
	return shell.And(before, shell.Filled(append(sed, recovery.Line("%s >> replay.sql", r.dump))...))
}

// decodeLogs ignores option files, because the decoder rejects common options of [client]. It succeeds on a log that ends early.
// Since MariaDB 10.8 it rejects GTIDs that are out of order, which one local statement on a replica causes (measured with 10.11).
func (r *restoreRun) decodeLogs() []shell.Code {
	decoder := r.staging.needTool(r.program("mariadb-binlog", "mysqlbinlog")) + " --no-defaults"
	if r.isMariaDB() && !r.isBefore(10, 8) {
		decoder += prose.Either(r.Release == [2]int{}, " --loose-skip-gtid-strict-mode", " --skip-gtid-strict-mode")
	}
	stop := cmp.Or(r.Set.StopGTIDs, strconv.FormatInt(r.Set.Stop, 10))
	parts := []string{decoder, recovery.Line("--start-position=%d --stop-position=%s", r.Set.Start, stop)}
	parts = append(parts, lists.Map(r.logs, recovery.Quote)...)

	// A pipe would hide a failure of the decoder, and the filter must not see the dump.
	isPlain := r.Set.Decoding == analyze.PlainDecoding
	parts[len(parts)-1] += prose.Either(isPlain, " >> replay.sql", " > logs.sql")
	code := []shell.Code{shell.Filled(parts...)}
	if !isPlain {
		code = append(code, shell.Filled(append(recovery.DecoderFilter(r.Set.Decoding), "logs.sql >> replay.sql && rm logs.sql")...))
	}

	if r.replaysInnoDBLogs() { // its events have no offsets, so only the exact number shows that the decoder has selected as planned
		return append(code, recovery.Commandf(`[ "$(grep -ac '^/.* SET @@session.gtid_seq_no=' replay.sql)" -eq %d ]`, r.Set.Transactions))
	}
	code = append(code, recovery.Commandf("grep -aq %s replay.sql", fmt.Sprintf("^#.* end_log_pos %d ", r.Set.Stop)))
	if r.isMariaDB() {
		code = append(code, recovery.Commandf(`[ "$(grep -ac '^/.* SET @@session.gtid_seq_no=' replay.sql)" -ge %d ]`, r.Set.Transactions))
	}
	return code
}

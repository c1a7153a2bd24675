package restore

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// keyNames match the keys, certificates and logins that a data directory may have, and no file of a table.
func (r *restoreRun) keyNames() []string {
	names := []string{"*.pem", "*.crt", "*.key", "*.enc", "key*[es]", "*key*.txt"}
	if !r.isMariaDB() {
		names = append(names, "*keyring", "*keyring_file", "component_keyring*", "mysqld.my")
	}
	if r.Host.Bare() { // the login of the image's health check
		names = append(names, ".my-healthcheck.cnf")
	}
	return names
}

// empty sets the old data of the hosts aside, as the plans for an outage do. Then it takes care of the files outside the data directory.
func (r *restoreRun) empty(hosts []restoreHost) (actions []recovery.Action) {
	if len(hosts) > 1 && r.Host.Bare() { // each has commands of its own
		return analyze.Gather(hosts, func(h restoreHost) []recovery.Action { return r.empty([]restoreHost{h}) })
	}
	for _, h := range hosts {
		actions = append(actions, recovery.Action{
			Op: recovery.Renew, Host: h.Host, Path: h.Data, Also: h.Data + "/grastate.dat", Does: "move the old data aside", Failure: outOfOrder, HasMarker: true,
			Guards: []recovery.Guard{recovery.Exists(h.Marker(recovery.MarkerChecked)), recovery.IsMissing(h.Marker("copy")), recovery.IsMissing(h.Marker(recovery.MarkerEmptied))},
		})
	}
	actions = append(actions, lists.Map(hosts, func(h restoreHost) recovery.Action {
		return recovery.Action{Op: recovery.CarryOver, Host: h.Host, Path: h.Data, Lines: r.keyNames(), Does: "keep the keys", Failure: outOfOrder}
	})...)
	actions = append(actions, lists.Map(hosts, r.clearOutside)...)
	if r.isMariaDB() || !hasPrograms(r.First.Host) {
		return actions
	}
	for _, h := range hosts[1:] {
		a := r.step(h, step.Edits, "", outOfOrder, recovery.Commandf("cd %s", h.Work), shell.Cmd("[ -e "+recovery.MarkerEmptied+" ] && . ./paths"),
			shell.Or(shell.Cmd(`[ -d "$DATA/mysql" ]`), shell.Subshell(r.initializeMySQL(h))))
		a.Why = "the unit cannot do that once the directory has a file"
		actions = append(actions, r.editing(a, h, "initialize the empty directory"))
	}
	return actions
}

func (r *restoreRun) editing(a recovery.Action, h restoreHost, heading string) recovery.Action {
	a.Edits = heading
	a.To = h.Work
	return a
}

// requireStopped fails while a server runs.
func (h restoreHost) requireStopped() shell.Code { return h.StoppedGuard("").Test() }

// clearOutside completes the emptying. Old binary logs go too: they have the old GTID state.
func (r *restoreRun) clearOutside(h restoreHost) recovery.Action {
	var outside shell.Code
	if hasPrograms(h.Host) {
		outside = r.moveOutsideFiles("$dir", "$OLD$dir")
	}
	isEmptied := shell.Cmd(`{ [ ! -d "$DATA/mysql" ] || [ ! -e "$DATA/grastate.dat" ]; }`)
	if h.Spared != "" {
		isEmptied = shell.Cmd(`[ ! -d "$DATA/mysql" ]`)
	}
	a := r.stage(h, recovery.MarkerChecked, recovery.MarkerEmptied, outOfOrder, isEmptied, outside, shell.Cmd(`ls -A "$DATA" > kept`))
	if a.Restore != nil && hasPrograms(h.Host) {
		a.Restore.MoveOutside = r.moveOutsideFiles("$1$dir", "$2$dir").Block()
	}
	return r.editing(a, h, prose.Either(hasPrograms(h.Host), "clear the other directories", "note what was kept"))
}

// moveOutsideFiles moves the server's files between the directories that from and to name for each $dir. It moves no other
// file, because such a directory may be shared.
func (r *restoreRun) moveOutsideFiles(from, to string) shell.Code {
	dirs := []string{`"$STATE"`, `"${BINLOG%/*}"`, `"${INDEX%/*}"`}
	names := r.laterNames()
	for _, f := range separableFiles {
		dirs = append(dirs, `"$`+f.variable+`"`)
		names = append(names, "-o "+f.names)
	}
	find := shell.Filled(slices.Concat([]string{`find "` + from + `/" -mindepth 1 -maxdepth 1 \( -name galera.cache -o -name 'g??state.dat'`}, names,
		[]string{`-o -type f -name "$(basename "$BINLOG" | cut -d . -f 1).*"`, `-o -name "${INDEX##*/}" \)`, `-exec mv -t "` + to + `" {} + || exit`})...)
	return shell.Loop(shell.Cmd("for dir in "+strings.Join(dirs, " ")), shell.Seq(
		shell.Cmd(`[ ! "$dir" -ef "$DATA" ] || continue`),
		shell.Cmd(`[ -d "$dir" ] || { mkdir -p "$dir" && chown "$OWNER" "$dir"; }; mkdir -p "`+
			strings.Join(slices.DeleteFunc([]string{from, to}, isOwnDirectory), `" "`)+`"`),
		find))
}

func isOwnDirectory(word string) bool { return word == "$dir" }

// initializeMySQL creates the system tables. mysqld refuses a directory that has any file, so it gets a hidden one
// (mysql/mysql-server sql/sql_initialize.cc initialize_create_data_directory). The host's own certificates stay.
func (r *restoreRun) initializeMySQL(h restoreHost) shell.Code {
	return shell.And(
		shell.Cmd(`new=$DATA/.initial && rm -rf "$new"`),
		shell.Cmd("mysqld --initialize-insecure "+serverArguments(h.Host)+` --datadir="$new"`, "--skip-log-bin"+prose.If(!r.Host.Standalone, " --wsrep-provider=none")),
		shell.Cmd(`for f in "$new"/*; do [ -e "$DATA/${f##*/}" ] || mv "$f" "$DATA" || exit; done`),
		shell.Cmd(`rm -r "$new"`))
}

// unfinishedWord is the path of UnfinishedRestoreFile for the shell.
const unfinishedWord = `"$DATA/` + recovery.UnfinishedRestoreFile + `"`

// install fills the empty directories. Until the end of the replay, a bootstrap fails.
func (r *restoreRun) install() recovery.Action {
	h := r.First
	code := []shell.Code{h.requireStopped(), shell.Cmd("[ ! -e " + recovery.MarkerInstalling + " ] && touch " + recovery.MarkerInstalling + " " + unfinishedWord + " && sync .")}
	if r.hasSQL() && r.startsNewCluster() {
		code = append(code, shell.Cmd(`printf '%s\n' 'seqno: -1' 'safe_to_bootstrap: 0' > `+r.stateFile("grastate.dat")))
	}
	switch {
	case r.dump == "":
		code = append(code, r.moveCopy())
	case r.isMariaDB():
		initialize := shell.Cmd("quietly "+r.program("mariadb-install-db", "mysql_install_db")+" "+serverArguments(h.Host)+` --datadir="$DATA"`,
			"--skip-test-db --skip-log-bin --wsrep-on=OFF")
		code = append(code, asServer(h.Host, shell.And(defineQuietly, initialize)))
	default:
		code = append(code, asServer(h.Host, r.initializeMySQL(h)))
	}
	if hasPrograms(h.Host) {
		code = append(code, shell.Cmd(`{ ! command -v restorecon || restorecon -R "$DATA/" "$SYSTEM" "$UNDO" "$REDO" "$ARIA"; }`))
	}
	end := shell.Cmd(`sync -f "$DATA"`)
	if !r.hasSQL() {
		end = r.finish()
	}
	a := r.stage(h, recovery.MarkerEmptied, recovery.MarkerInstalled, startOver, append(code, end)...)
	a.Why = prose.If(!r.hasSQL() && r.startsNewCluster(), newHistory)
	return r.editing(a, h, prose.Either(r.dump == "", "install the copy", "initialize"))
}

func (r *restoreRun) moveCopy() shell.Code {
	code := []shell.Code{
		shell.Cmd(`[ -e ` + recovery.MarkerReady + ` ] && chown -R "$OWNER" data`),
		shell.Cmd(`put() { to=$1; shift; find data -mindepth 1 -maxdepth 1 \( "$@" \) -exec mv -t "$to" {} +; }`),
	}
	if hasPrograms(r.First.Host) {
		puts := lists.Map(separableFiles, func(f separableFile) shell.Code { return shell.Cmd(`put "$` + f.variable + `" ` + f.names) })
		if r.mayHaveBinlogDirectory() { // a backup has its .ibb logs among the other files
			puts = append(puts, shell.Cmd(`put "${BINLOG%/*}" -name 'binlog-*.ibb'`))
		}
		code = append(code, shell.And(puts...))
	}
	if r.hasXtraBackupOptions() {
		code = append(code, placeBinaryLog())
	}
	if r.Set.Backups[0].Checkpoints == "" { // a plain copy may have the directories of keys, which exist already
		code = append(code, shell.Loop(shell.Cmd("for dir in data/*"),
			shell.Cmd(`[ ! -d "$DATA/${dir#*/}" ] || { cp -a "$dir" "$DATA" && rm -r "$dir"; } || exit`)))
	}
	return shell.And(append(code, shell.Cmd(`put "$DATA" ! -name lost+found ! \( -type f -name '*backup[-_]*' \)`))...)
}

func (r *restoreRun) startsNewCluster() bool { return !r.Host.Standalone && !r.keepsHistory }

func (r *restoreRun) stateFile(name string) string {
	return `"$` + prose.Either(hasPrograms(r.First.Host), "STATE", "DATA") + "/" + name + `"`
}

const newHistory = "it ends with a new cluster UUID, so that a node with old data needs a full state transfer (SST)"

// finish gives the restored data a new history, so that no old member can join by IST. The UUID starts with the ID of the
// point, and is written only after the replay: a member that shows it has the promised data. Its rest is random, because the
// same point may be restored twice. A container forms the cluster from a view with itself alone, as after an outage.
func (r *restoreRun) finish() shell.Code {
	var code []shell.Code
	owned := `"$DATA/"`
	if r.startsNewCluster() {
		code = append(code, shell.Cmd("uuid="+r.staging.id+"$(cut -c 9- /proc/sys/kernel/random/uuid)"),
			shell.Cmd(fmt.Sprintf(`printf '%%s\n' 'version: 2.1' "uuid: $uuid" 'seqno: %d' 'safe_to_bootstrap: 1'`, r.Seqno), "> "+r.stateFile("grastate.dat")))
		owned += prose.If(hasPrograms(r.First.Host), " %s", r.stateFile("grastate.dat"))
		if r.Host.Bare() {
			code = append(code, shell.Cmd(`printf '%s\n' "my_uuid: $uuid" '#vwbeg' "view_id: 3 $uuid 1" 'bootstrap: 0'`,
				`"member: $uuid 0" '#vwend' > `+r.stateFile("gvwstate.dat")))
		}
	}
	flushed := `"$DATA"` + prose.If(hasPrograms(r.First.Host), ` "$SYSTEM" "$UNDO" "$REDO" "$ARIA"`)
	return shell.And(append(code, shell.Cmd(`chown -R "$OWNER" `+owned), shell.Cmd("sync -f "+flushed), shell.Cmd("rm "+unfinishedWord))...)
}

package recovery

import (
	"fmt"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/shell"
)

var loadPaths = shell.Cmd(". ./paths")

// separableFiles are the files that options can put outside the data directory. A backup has them all in one directory.
var separableFiles = []struct{ variable, option, names string }{
	{"SYSTEM", "innodb.data.home.dir", "-name 'ibdata*' -type f"},
	{"UNDO", "innodb.undo.directory", "-name 'undo*[0-9][0-9][0-9]' -type f"},
	{"REDO", "innodb.log.group.home.dir", "'(' -name 'ib_logfile*' -o -name '#innodb_redo' ')'"},
	{"ARIA", "aria.log.dir.path", "-name 'aria_log*' -type f"},
}

func (r *restoreRun) printOptions() string {
	return "my_print_defaults " + prose.Either(r.isMariaDB(), "--mysqld", "mysqld server")
}

// recordPaths asks the host where its files are: a backup does not say, and another host may differ.
func (r *restoreRun) recordPaths(h *Host) Action {
	code := []shell.Code{commandf("work=%s", r.staging.Dir), shell.Cmd(`[ ! -e "$work/ready" ]`)}
	release := fmt.Sprintf("%d.%d", r.Release[0], r.Release[1])
	hasRelease := r.Release != [2]int{}
	if hasRelease {
		code = append(code, commandf("%s --version | grep -F %s", r.program("mariadbd", "mysqld"), "Ver "+release+"."))
	}
	code = append(code,
		shell.Cmd("options=$("+r.printOptions()+")"),
		shell.Cmd(`option() { echo "$options" | sed -n "s/^--\(loose.\)*$1=//p" | tail -n 1 | grep .; }`),
		shell.Cmd(`absolute() { case $1 in /*) echo "$1";; *) echo "$PWD/$1";; esac; }`),
		shell.Cmd(`record() { echo "$1='$(absolute "$(option "$2")")'" >> "$work/paths"; }`))
	if r.Host.Standalone {
		code = append(code, shell.Cmd("! option wsrep.on | grep -iE 'on|1|true'"))
	}
	code = append(code,
		commandf("data=$(option datadir || echo %s)", h.Data),
		shell.Cmd(`mkdir -p -m 700 "$work" "$data"`),
		shell.Cmd(`cd -P "$data"`),
		shell.Cmd(`echo "DATA='$PWD' OLD='$PWD`+Aside+`-$(date +%s)'" > "$work/paths"`))
	for _, f := range separableFiles {
		code = append(code, commandf("record %s %s", f.variable, f.option))
	}
	if !r.Host.Standalone {
		code = append(code, shell.Cmd("record STATE wsrep.data.home.dir"))
	}
	code = append(code, shell.Cmd("record BINLOG log.bin"), shell.Cmd("record INDEX log.bin.index"), shell.Cmd(`cat "$work/paths"`))
	return restoreStep(h, "record the directories of the server",
		"the old data will move to OLD. To keep it elsewhere, edit $work/paths",
		"needs a "+prose.If(r.Host.Standalone, "standalone ")+prose.If(hasRelease, "%s ", release)+"server, or ran before", code...)
}

// checkSpace tests that $need KiB fit beside the old data. The content of a mount point moves to another disk instead: an SST by
// mariadb-backup deletes all directories in it (MariaDB/server scripts/wsrep_sst_mariabackup.sh, cpat).
func checkSpace() shell.Code {
	return shell.And(
		shell.Cmd(defineFree),
		shell.Cmd(`mkdir -p -m 700 "$OLD"`),
		shell.If(shell.Cmd(`[ "$(stat -Lc %d "$OLD")" = "$(stat -c %d "$DATA")" ]`),
			shell.Cmd(`[ "$(free "$DATA")" -gt "$need" ]`),
			shell.And(
				shell.Cmd(`used=$(du -sk "$DATA" | cut -f 1)`),
				shell.Cmd(`[ "$(free "$OLD")" -gt "$used" ]`),
				shell.Cmd(`[ $(($(free "$DATA") + used)) -gt "$need" ]`))))
}

func (r *restoreRun) checkFirstHost() Action {
	code := []shell.Code{loadPaths, shell.Cmd("need=" + prose.Either(r.hasSQL(), "$(du -k replay.sql | cut -f 1)", "0"))}
	if r.dump == "" {
		code = append(code,
			shell.If(shell.Cmd("grep -qs key.management data/backup-my.cnf"), shell.Cmd(r.printOptions()+" | grep -q key.management"), shell.Code{}),
			shell.If(shell.Cmd(`[ "$(stat -c %d data)" != "$(stat -c %d "$DATA")" ]`), shell.Cmd("need=$((need + $(du -sk data | cut -f 1)))"), shell.Code{}))
	}
	return r.checkHost(r.Host, prose.Either(r.hasSQL(), "decoded", "prepared"), code...)
}

func (r *restoreRun) checkJoiner(h *Host) Action {
	return r.checkHost(h, "paths", loadPaths, commandf("need=%d", r.Bytes>>10))
}

func (r *restoreRun) checkHost(h *Host, after string, code ...shell.Code) Action {
	hasKeyFile := shell.Pipe(shell.Cmd(r.printOptions()), shell.Cmd("sed -n 's/.*key.management.filename=//p'"), shell.Cmd(`(cd "$DATA" && xargs -r ls -L)`))
	return restoreStep(h, "check the encryption keys and the free space", "", "keys, space or an earlier step are missing",
		r.staging.stage(after, "ready", append(code, hasKeyFile, checkSpace())...))
}

func (r *restoreRun) isStopped(h *Host) shell.Code {
	if !h.HasUnit() {
		return shell.Cmd("! pidof mariadbd mysqld")
	}
	return h.isStopped()
}

// setAside moves files and not directories, which may be mount points or hold other things. Old binary logs go too: they have the old GTID state.
func (r *restoreRun) setAside(h *Host, guard shell.Code) Action {
	user, group, _ := strings.Cut(h.Service.Owner, ":")
	code := []shell.Code{loadPaths, guard, r.isStopped(h),
		shell.Cmd(`keep() { [ ! -d "$1" ] || find -H "$@" -exec mv -t "$to" {} +; }`),
		shell.Cmd("to=$OLD"),
		shell.Cmd(`keep "$DATA" -mindepth 1 -maxdepth 1 ! -name lost+found`),
		shell.Cmd("to=$OLD/other-directories"),
		shell.Cmd(`mkdir -p "$to"`)}
	dirs := ""
	for _, f := range separableFiles {
		code = append(code, shell.Cmd(`keep "$`+f.variable+`" -maxdepth 1 `+f.names))
		dirs += ` "$` + f.variable + `"`
	}
	if !r.Host.Standalone {
		code = append(code, shell.Cmd(`keep "$STATE" -maxdepth 1 '(' -name 'g??state.dat' -o -name galera.cache ')'`))
		dirs += ` "$STATE"`
	}
	code = append(code,
		shell.Cmd(`logs() { keep "${1%/*}" -maxdepth 1 -type f -name "$(basename "$1" | cut -d . -f 1).*"; }`),
		shell.Cmd(`logs "$BINLOG"`),
		shell.Cmd(`logs "$INDEX"`),
		shell.Cmd(`rmdir --ignore-fail-on-non-empty "$to"`),
		shell.Cmd(`(cd "$OLD" && find . -type f -regex '.*\(\.pem\|\.crt\|\.enc\|key[a-z]*\|keys*.txt\)'`, `-exec cp -p --parents -t "$DATA" {} +)`),
		shell.Loop(shell.Cmd("for dir in"+dirs+` "${BINLOG%/*}"`), commandf(`[ -d "$dir" ] || install -d -m 700 -o %s -g %s "$dir"`, user, group)),
		commandf(`chown %s "$DATA"`, h.Service.Owner))
	a := restoreStep(h, "", "keep OLD until the restore is confirmed. Keys and certificates are copied back", outOfOrder, r.staging.stage("ready", "emptied", code...))
	return r.editing(a, "move the old data to OLD, and leave empty directories")
}

func (r *restoreRun) editing(a Action, heading string) Action {
	a.Edits = heading
	a.To = r.staging.Dir
	return a
}

// install fills the empty directories, and runs first before it does.
func (r *restoreRun) install(first shell.Code) Action {
	code := []shell.Code{loadPaths, r.isStopped(r.Host), first}
	if r.dump != "" {
		user, _, _ := strings.Cut(r.Host.Service.Owner, ":")
		code = append(code, shell.Cmd(Line(`%s --user=%s --datadir="$DATA"`, r.program("mariadb-install-db", "mysql_install_db"), user), "--skip-test-db --skip-log-bin"))
	} else {
		code = append(code, commandf("chown -R %s data", r.Host.Service.Owner),
			shell.Cmd(`put() { to=$1 && shift && find data -mindepth 1 -maxdepth 1 "$@" -exec mv -t "$to" {} +; }`))
		for _, f := range separableFiles {
			code = append(code, shell.Cmd(`put "$`+f.variable+`" `+f.names))
		}
		if r.Set.Backups[0].Checkpoints == "" { // a plain copy may have the directories of keys, which exist already
			code = append(code, shell.Loop(shell.Cmd("for dir in data/*"),
				shell.Cmd(`[ ! -d "$DATA/${dir#*/}" ] || { cp -a "$dir" "$DATA" && rm -r "$dir"; } || exit`)))
		}
		code = append(code, shell.Cmd(`put "$DATA" ! -name lost+found ! '(' -type f -name '*backup[-_]*' ')'`))
	}
	code = append(code, shell.If(shell.Cmd("command -v restorecon"), shell.Cmd(`restorecon -R "$DATA" "$SYSTEM" "$UNDO" "$REDO" "$ARIA"`), shell.Code{}),
		shell.Cmd(`sync -f "$DATA" "$SYSTEM" "$UNDO" "$REDO" "$ARIA"`))
	a := restoreStep(r.Host, "", "", outOfOrder, r.staging.stage("emptied", "installed", code...))
	return r.editing(a, prose.Either(r.dump == "", "install the prepared copy", "initialize an empty server"))
}

package restore

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/frm"
)

// A separableFile is a kind of file that an option can put outside the data directory. A backup has them all in one directory.
type separableFile struct{ variable, option, names string }

var separableFiles = []separableFile{
	{"SYSTEM", "innodb.data.home.dir", "-name 'ibdata*' -type f"},
	{"UNDO", "innodb.undo.directory", "-name 'undo*[0-9][0-9]' -type f"},
	{"REDO", "innodb.log.group.home.dir", "-name 'ib_logfile*' -o -name '#innodb_redo'"},
	{"ARIA", "aria.log.dir.path", "-name 'aria_log*' -type f"},
}

// markChecked starts an attempt: it removes the markers of any earlier one.
var markChecked = shell.Cmd(strings.Join([]string{
	"rm -rf copy", recovery.MarkerCopied, recovery.MarkerReady, recovery.MarkerEmptied, "install*", recovery.MarkerReplaying, recovery.MarkerReplayed, "&& touch", recovery.MarkerChecked,
}, " "))

// createWorkDirectory lets the server's user pass: it follows the link to the data directory.
func (r *restoreRun) createWorkDirectory(h restoreHost) shell.Code {
	return shell.And(recovery.Commandf("work=%s", h.Work), shell.Cmd(`mkdir -p -m 711 "$work" && cd "$work"`))
}

// demand is a guard with its own message.
func demand(refusal string, code ...shell.Code) recovery.Guard {
	return recovery.Guard{Code: shell.And(code...), Refusal: refusal}
}

// checkHost tests a host, and writes the file paths, which tells later steps where its files are: a backup does not say that.
func (r *restoreRun) checkHost(h restoreHost) recovery.Action {
	server := r.program("mariadbd", "mysqld")
	enter := demand("this needs root: use sudo -i", r.createWorkDirectory(h))
	var guards []recovery.Guard
	var record shell.Code
	if imageEngine(h.Host) != "" {
		guards = []recovery.Guard{RequireContainer(h.Host), r.RequireRelease(server, inBareImage(h.Host, server+" --version")), enter}
		guards = append(guards, demand("the volume does not exist", recovery.Commandf(`DATA=%s && [ -d "$DATA" ]`, h.Data)))
		record = recordData(`$(stat -Lc %u:%g "$DATA")`)
	} else {
		enter.Code = shell.And(shell.Cmd(shell.FindServers), enter.Code)
		guards = append([]recovery.Guard{enter, r.RequireRelease(server, shell.Cmd(server+" --version"))}, r.RequireOptions(h)...)
		guards = append(guards, r.requireCircularLog()...)
		record = shell.And(recordPaths(h), r.recordBinlogDirectory())
	}

	guards = append(guards, r.RequireSpace()...)
	if r.Set.ListsDatabases {
		guards = append(guards, r.RequireNoOtherDatabase())
	}

	a := r.step(h, step.Prepares, "check the host", "the work directory cannot be written", record, markChecked)
	a.Guards = guards
	a.Why = prose.Either(r.Host.Standalone, "the old server keeps running", "the old servers keep running")
	return a
}

func (r *restoreRun) RequireSpace() []recovery.Guard {
	return []recovery.Guard{
		demand(step.SpaceUnknown, step.MeasureSpace(`"$DATA"`)),
		demand("the data directory needs "+prose.Size(r.Bytes)+" of free space", recovery.Commandf(`[ "$free" -gt %d ]`, r.Bytes>>10)),
	}
}

// RequireRelease takes the command that prints the version of the server.
func (r *restoreRun) RequireRelease(server string, version shell.Code) recovery.Guard {
	if r.Release == [2]int{} {
		return demand(server+" is not installed", version)
	}

	release := r.releaseName()
	if r.mayUpgrade() {
		return demand("the backup needs "+server+" of release "+release+" to "+newestForOldDumps,
			shell.Pipe(version, recovery.Commandf("grep -qE %s", r.upgradePattern())))
	}
	return demand("the backup needs "+server+" of release "+release, shell.Pipe(version, recovery.Commandf("grep -qF %s", "Ver "+release+".")))
}

func (r *restoreRun) releaseName() string { return fmt.Sprintf("%d.%d", r.Release[0], r.Release[1]) }

// RequireNoOtherDatabase prints the databases with tables that would disappear: the backup may be of another server.
// What an interrupted restore has left in the data directory is not the host's own.
func (r *restoreRun) RequireNoOtherDatabase() recovery.Guard {
	names := slices.Concat([]string{"mysql", "sys", "performance_schema"}, lists.Map(r.Set.Databases, frm.FileName))
	words := slices.Concat([]string{`printf %s,`}, lists.Map(names, recovery.Quote), []string{`"${DISCARD:-}"`})
	known := shell.Capture("others='' known", shell.Filled(words...))

	// The shell lists the tables itself: a program that fails would find none.
	findOthers := shell.Loop(shell.Cmd(`for f in "$DATA"/*/*.frm "$DATA"/*/*.ibd "$DATA"/*/*.sdi`), shell.Seq(
		shell.Cmd(`db=${f%/*} && db=${db##*/}`),
		shell.Cmd(`case ,$known$others in *,"$db",*) ;; *) [ ! -e "$f" ] || others=$others$db, ;; esac`)))
	return demand("the restore would remove the databases above. If that is intended, set DISCARD=NAME,... or give the script --discard NAME,...",
		known, findOthers, shell.Or(shell.Cmd("[ -e "+unfinishedWord+" ]"), shell.Cmd(`[ -z "$others" ]`), shell.Cmd(`! echo "${others%,}"`)))
}

// recordData writes the variables of every host. OLD takes the old files that are outside the data directory.
func recordData(owner string) shell.Code {
	return shell.Cmd(`echo "DATA='$DATA' OLD='$PWD/old-$(date +%s)' OWNER=` + owner + `" > paths`)
}

func (r *restoreRun) printOptions() string { return r.printOptionsOn(r.Host) }

func (r *restoreRun) printOptionsOn(h *recovery.Host) string {
	return h.PrintDefaults() + " " + prose.Either(r.isMariaDB(), "--mysqld", "mysqld server")
}

// RequireOptions reads the option files, and sets $DATA.
func (r *restoreRun) RequireOptions(h restoreHost) []recovery.Guard {
	guards := []recovery.Guard{demand("the option files cannot be read", shell.Cmd("options=$("+r.printOptionsOn(h.Host)+" && echo --read=all)"),
		shell.Cmd(`option() { echo "$options" | sed -n "s/^--\(loose.\)*$1=//p" | tail -n 1 | grep .; }`), shell.Cmd(`[ "$(option read)" = all ]`))}
	if r.Host.Standalone {
		guards = append(guards, demand("this host has wsrep_on, and the backup is of a standalone server", shell.Cmd("! option wsrep.on | grep -iE 'on|1|true'")))
	}

	guards = append(guards, r.RequireDataDirectory(h)...)
	createData := shell.Cmd(`mkdir -p "$DATA"`)
	if h.isLinked() {
		guards = append(guards, demand("the data directory cannot be created", createData, shell.Cmd(`ln -sfn "$DATA" `+recovery.DataLink)))
	} else {
		guards = append(guards, demand("the server has another data directory than the analyzed one", createData, recovery.Commandf(`[ "$DATA" -ef %s ]`, h.Data)))
	}
	return append(guards, demand("the file of the encryption keys is missing", shell.Cmd(`option file.key.management.filename | (cd "$DATA" && xargs -r ls -L)`)))
}

// recordPaths writes the directories that the options name.
func recordPaths(h restoreHost) shell.Code {
	var pairs []string
	for _, f := range separableFiles {
		pairs = append(pairs, f.variable+"="+f.option)
	}
	pairs = append(pairs, "STATE=wsrep.data.home.dir", "BINLOG=log.bin", "INDEX=log.bin.index")
	record := shell.Cmd(`v=$(option "${o#*=}"); case $v in /*) ;; *) v=$DATA/$v;; esac; echo "${o%=*}='$v'"`)
	const perLine = 2
	head := shell.Cmd("for o in "+strings.Join(pairs[:perLine], " "), strings.Join(pairs[perLine:2*perLine], " "), strings.Join(pairs[2*perLine:], " "))
	return shell.And(recordData(h.Service.Owner), recovery.Commandf("echo %s >> paths", shell.FindServers), shell.Loop(head, record).Between("", " >> paths"))
}

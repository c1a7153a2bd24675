package recovery

import (
	"fmt"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/shell"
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
	"rm -rf copy", markerCopied, MarkerReady, MarkerEmptied, "install*", MarkerReplaying, MarkerReplayed, "&& touch", markerChecked,
}, " "))

// createWorkDirectory lets the server's user pass: it follows the link to the data directory.
func (r *restoreRun) createWorkDirectory(h restoreHost) shell.Code {
	return shell.AndFilled(commandf("work=%s", h.work), shell.Cmd(`mkdir -p -m 711 "$work" && cd "$work"`))
}

// checkHost tests a host, and writes the file paths, which tells later steps where its files are: a backup does not say that.
func (r *restoreRun) checkHost(h restoreHost) Action {
	release := fmt.Sprintf("%d.%d", r.Release[0], r.Release[1])
	isRelease := func(server shell.Code) shell.Code {
		if r.Release == [2]int{} {
			return server
		}
		return shell.Pipe(server, commandf("grep -F %s", "Ver "+release+"."))
	}
	server := r.program("mariadbd", "mysqld") + " --version"
	var code shell.Code
	if h.imageEngine() != "" {
		code = shell.And(h.requireContainer(), isRelease(h.inBareImage(server)), r.createWorkDirectory(h),
			commandf("DATA=%s", h.Data), recordData(`$(stat -Lc %u:%g "$DATA")`))
	} else {
		code = shell.And(isRelease(shell.Cmd(server)), r.createWorkDirectory(h), r.recordPaths(h))
	}
	needs := prose.If(r.Release != [2]int{}, "release %s, ", release) + prose.If(r.Host.Standalone, "no Galera, ")
	a := r.step(h, "check the host", "needs root, "+needs+"keys, "+prose.Size(r.Bytes)+" free",
		code, commandf(`[ "$(df -Pk "$DATA" | awk 'NR == 2 { print $4 }')" -gt %d ]`, r.Bytes>>10), markChecked)
	a.Why = "the old servers keep running"
	a.IsHarmless = true
	return a
}

// recordData writes the variables of every host. OLD takes the old files that are outside the data directory.
func recordData(owner string) shell.Code {
	return shell.Cmd(`echo "DATA='$DATA' OLD='$PWD/old-$(date +%s)' OWNER=` + owner + `" > paths`)
}

func (r *restoreRun) printOptions() string {
	return "my_print_defaults " + prose.Either(r.isMariaDB(), "--mysqld", "mysqld server")
}

// recordPaths reads the directories of a server from its option files.
func (r *restoreRun) recordPaths(h restoreHost) shell.Code {
	code := []shell.Code{
		shell.Cmd("options=$(" + r.printOptions() + ")"),
		shell.Cmd(`option() { echo "$options" | sed -n "s/^--\(loose.\)*$1=//p" | tail -n 1 | grep .; }`),
		shell.Cmd(prose.If(r.Host.Standalone, "! option wsrep.on | grep -iE 'on|1|true'")),
		shell.AndFilled(commandf(`DATA=$(option datadir || echo %s) && mkdir -p "$DATA"`, h.usualData),
			shell.Cmd(prose.Either(h.isLinked(), `ln -sfn "$DATA" `+dataLink, Line(`[ "$DATA" -ef %s ]`, h.Data)))),
		shell.Cmd(`option file.key.management.filename | (cd "$DATA" && xargs -r ls -L)`),
	}
	var pairs []string
	for _, f := range separableFiles {
		pairs = append(pairs, f.variable+"="+f.option)
	}
	pairs = append(pairs, "STATE=wsrep.data.home.dir", "BINLOG=log.bin", "INDEX=log.bin.index")
	record := shell.Cmd(`v=$(option "${o#*=}"); case $v in /*) ;; *) v=$DATA/$v;; esac; echo "${o%=*}='$v'"`)
	const perLine = 2
	head := shell.Cmd("for o in "+strings.Join(pairs[:perLine], " "), strings.Join(pairs[perLine:2*perLine], " "), strings.Join(pairs[2*perLine:], " "))
	return shell.And(append(code, recordData(h.Service.Owner), shell.Loop(head, record).Between("", " >> paths"))...)
}

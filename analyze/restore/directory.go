package restore

import (
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
)

// RequireDataDirectory sets $DATA to the directory on which the server will start. A restore into any other one would
// bring the old data back up. It needs the function option.
func (r *restoreRun) RequireDataDirectory(h restoreHost) []recovery.Guard {
	var ofUnit shell.Code
	if h.HasUnit() { // its arguments override the option files
		ofUnit = shell.Pipe(shell.Cmd("systemctl show -p ExecStart -p Environment "+h.Service.Unit),
			shell.Cmd(`sed -n 's/.*--datadir[= ]\([^ ";]*\).*/\1/p' | tail -n 1 | grep ^/`))
	}

	// The packages differ in their default. For an analyzed host, the analysis has found it.
	var builtIn shell.Code
	if h.isLinked() && r.isMariaDB() {
		builtIn = shell.Pipe(shell.Cmd(r.program("mariadbd", "mysqld")+" --no-defaults --help --verbose 2>/dev/null"),
			shell.Cmd(`sed -n 's/^datadir  *//p' | grep ^/`))
	}

	first := shell.Or(ofUnit, shell.Cmd("option datadir"), shell.Cmd(`echo "$served" | grep .`), builtIn, recovery.Commandf("echo %s", h.usualData))
	isServed := shell.Or(shell.Cmd(`[ -z "$served" ]`), shell.Cmd(`[ "$DATA" -ef "$served" ]`), shell.SayWords("! echo", `"$served is not $DATA"`))
	return []recovery.Guard{
		h.requireServedDirectory(),
		demand("the running server uses another directory than its options name. Correct datadir, or stop the server if the move is intended",
			shell.Capture("DATA", first), shell.Cmd(`DATA=${DATA%/}`), isServed),
	}
}

// requireServedDirectory sets $served to the directory of the running server, or to nothing if none accepts connections.
// A stopped server is not asked, because its socket unit would start it.
func (h restoreHost) requireServedDirectory() recovery.Guard {
	ask := shell.Via("timeout 20", h.Environment().Ask(h.Host, "SELECT @@datadir")).Between("", " 2>&1 | tail -n 1")
	judge := shell.Cmd(`case $served in /*) ;; 'ERROR 200'[23]*) served='' ;; *) ! echo "$served" ;; esac`)

	return demand("the server cannot be asked for its data directory. Put its login into ~/.my.cnf, or stop it",
		shell.Cmd("served=''"), shell.Or(h.Environment().Stopped(h.Host).Test(), shell.Group(shell.And(shell.Capture("served", ask), judge))))
}

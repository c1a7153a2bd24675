package recovery

import (
	"strings"

	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/shell"
)

// replayClientOptions override option files: with force, the client would skip a failed statement and still succeed.
const replayClientOptions = "--binary-mode --skip-force --skip-reconnect --max-allowed-packet=1G"

// replayOptions start a server that nothing else writes to. All rows of a statement come in one packet. Galera would limit
// the size of a transaction, and with wsrep_gtid_mode reject the server IDs of the log (measured with MariaDB 10.11).
func (r *restoreRun) replayOptions() []string {
	options := []string{"--skip-networking --skip-slave-start --event-scheduler=OFF", "--skip-log-bin --max-allowed-packet=1G"}
	if r.isMariaDB() {
		options[1] += " --max-statement-time=0"
	}
	if !r.Host.Standalone {
		options = append(options, prose.If(r.isMariaDB(), "--wsrep-on=OFF ")+"--wsrep-provider=none")
	}
	return options
}

// replay runs replay.sql once. The file is renamed before that, and the marker is left only after a clean stop.
func (r *restoreRun) replay() []Action {
	if !r.hasSQL() {
		return nil
	}
	service := r.Host.Service
	socket := "$DATA/" + privateSocket
	options := []shell.Code{shell.Cmd(`options="--socket=` + socket + `"`)}
	for _, part := range r.replayOptions() {
		options = append(options, shell.Cmd(`options="$options `+part+`"`))
	}
	client := service.Client + ` -h localhost --protocol=socket -S "` + socket + `"`
	start := shell.And(
		shell.Cmd("trap 'systemctl unset-environment "+bootstrapOptions+"; systemctl stop "+service.Unit+"' EXIT"),
		shell.Cmd("systemctl set-environment "+bootstrapOptions+`="$options"`),
		shell.Cmd("systemctl start "+service.Unit))
	stop := shell.Cmd("systemctl stop " + service.Unit)
	if !r.isMariaDB() { // its units have no common variable for options
		user, _, _ := strings.Cut(service.Owner, ":")
		start = commandf("mysqld --user=%s --daemonize $options", user)
		stop = shell.Cmd(`mysqladmin -S "` + socket + `" shutdown`)
	}
	var does []string
	if r.dump != "" {
		does = append(does, "load the dump")
	}
	if len(r.logs) > 0 {
		does = append(does, "replay "+prose.Count(r.Set.Transactions, "transaction"))
	}
	return []Action{restoreStep(r.Host, prose.Join(does)+" on a server that is closed to clients",
		"if the login fails, put the password from the time of the backup into ~/.my.cnf, and paste this again", startOver,
		r.staging.stage("installed", "replayed", shell.Cmd("[ -e replay.sql ]"), loadPaths, r.isStopped(r.Host), shell.And(options...), start,
			shell.Cmd("client() { "+client+` "$@"; }`),
			shell.Cmd(`[ "$(client -NBe 'SELECT @@datadir')" -ef "$DATA" ]`),
			shell.Cmd("mv replay.sql started.sql"),
			shell.Cmd("client", replayClientOptions+" < started.sql"),
			stop))}
}

package restore

import (
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// bootstrapOptions is the variable that galera_new_cluster sets, and that the unit passes to the server
// (MariaDB/server support-files/mariadb.service.in).
const bootstrapOptions = "_WSREP_NEW_CLUSTER"

// WithReplay completes the bootstrap of a host, and its check, with the replay. Where it can, it keeps clients
// and the server's own writers out from the start: a write between the replayed transactions would conflict with them.
func WithReplay(bootstrap, check recovery.Action, transactions uint64) []recovery.Action {
	h := bootstrap.Host
	if !h.CanKeepClientsOut() {
		return []recovery.Action{bootstrap, check, h.ReplayAction(transactions)}
	}
	private := *h
	private.Public = h
	private.Service.Bootstrap = ""
	private.Service.Options = bootstrapOptions
	private.Service.Client += " -S " + h.PrivateSocket()
	bootstrap.Host = &private
	bootstrap.Does = "bootstrap the cluster, closed to clients"
	bootstrap.Text = "--wsrep-new-cluster --skip-networking --skip-slave-start --event-scheduler=OFF --socket=" + h.PrivateSocket()
	check.Host = &private
	replay := private.ReplayAction(transactions).WithTraits(0) // the next step ends it
	return []recovery.Action{bootstrap, check, replay, recovery.Action{
		Host: h, Later: true, Does: "bootstrap the cluster again, open to clients", Why: "only after the replay is complete",
		Code: shell.And(shell.Cmd("systemctl unset-environment "+bootstrapOptions), shell.Cmd("systemctl stop "+h.Service.Unit), shell.Cmd(h.Service.Bootstrap)),
	}.RunWith(step.Stops | step.Starts).WithTraits(step.EndsReplay)}
}

// replayClientOptions override option files: with force, the client would skip a failed statement and still succeed. MySQL's client
// sends the decoder's comments as statements, which the server rejects within a logged CREATE TABLE ... SELECT (measured with 8.4.2).
func (r *restoreRun) replayClientOptions() string {
	options := "--binary-mode --skip-force --skip-reconnect --max-allowed-packet=1G"
	if len(r.directories) > 0 { // nothing has looked for programs that need their comments
		options += " --local-infile=1 --default-character-set=utf8mb4" + prose.If(r.isMariaDB(), " --comments")
	}
	if d := r.Set.Dump; d != nil && d.NeedsComments { // otherwise its load fails, or loses a part of a trigger
		return options + " --comments"
	}
	return options + prose.If(!r.isMariaDB(), " --skip-comments")
}

// replayLog names the binary log of the replay, which is deleted after it. The shutdown saves its GTIDs in a table.
const replayLog = "lastwrite-replay"

// needsReplayLog reports whether the replay must be logged. Without a binary log, MySQL 8 ends the GTID of
// a CREATE TABLE ... SELECT before its rows, and then rejects them with error 1837 (measured with 8.4.2).
func (r *restoreRun) needsReplayLog() bool {
	return !r.isMariaDB() && !r.isBefore(8, 0) && len(r.logs) > 0
}

// replaysInnoDBLogs reports whether the logs are of binlog_storage_engine=innodb.
func (r *restoreRun) replaysInnoDBLogs() bool { return r.Set.StopGTIDs != "" }

// rollBackXA ends the XA transactions that a physical backup has as prepared. client is a shell function. An .ibb log has no XA COMMIT,
// but all changes of such a transaction at its commit (MariaDB/server sql/log.cc binlog_commit_flush_trx_cache).
func (r *restoreRun) rollBackXA(client string) shell.Code {
	if !r.replaysInnoDBLogs() || r.dump != "" {
		return shell.Code{}
	}
	return shell.And(shell.Cmd(client+` -NBre "XA RECOVER FORMAT='SQL'" > prepared`),
		shell.Pipe(shell.Cmd("cut -f 4 prepared"), shell.Cmd(`sed "s/.*/XA ROLLBACK &;/"`), shell.Cmd(client)))
}

// replayOptions start a server that nothing else writes to. All rows of a statement come in one packet. Galera would limit
// the size of a transaction, and with wsrep_gtid_mode reject the server IDs of the log (measured with MariaDB 10.11).
// The host of a replica may be read-only.
func (r *restoreRun) replayOptions() []string {
	skipsReplica := prose.Either(r.isMariaDB() || r.isBefore(8, 1), "--skip-slave-start", "--skip-replica-start")
	options := []string{"--skip-networking " + skipsReplica + " --event-scheduler=OFF", "--max-allowed-packet=1G --read-only=OFF"}
	if r.needsReplayLog() {
		options = append(options, "--log-bin="+replayLog+" --log-bin-index="+replayLog+".index", "--sync-binlog=0 --loose-log-bin-trust-function-creators=ON")
	} else {
		options[0] += " --skip-log-bin"
	}
	if r.isMariaDB() {
		options[1] += " --max-statement-time=0"
	} else {
		options = append(options, "--loose-super-read-only=OFF --loose-mysqlx=OFF")
	}
	if !r.Host.Standalone || r.First.Bare() && r.isMariaDB() { // the options of a container are not checked
		options = append(options, prose.If(r.isMariaDB(), "--wsrep-on=OFF ")+"--wsrep-provider=none")
	}
	return options
}

// replay runs replay.sql once. The file is renamed before that, and the marker is left only after a clean stop.
func (r *restoreRun) replay() []recovery.Action {
	if !r.hasSQL() {
		return nil
	}
	h := r.First
	isReady := shell.And(shell.Cmd("[ -e "+recovery.DecodedSQL+" ]"), h.requireStopped())
	a := r.stage(h, recovery.MarkerInstalled, recovery.MarkerReplayed, startOver, isReady, asServer(h.Host, r.runPrivateServer()), r.finish())
	a.Why = "the server is closed to clients" + prose.If(r.startsNewCluster(), ". %s", prose.Sentence(newHistory)) +
		prose.If(r.dump == "" && hasPrograms(h.Host), ". If the login fails, put the password from the time of the backup into ~/.my.cnf, and paste this again")
	a.Why += prose.If(r.mayUpgrade(), ". On a newer release, the system tables are then upgraded")
	a.Does = prose.Join(r.loading())
	a.To = h.Work
	return []recovery.Action{a}
}

// loading lists what the private server does.
func (r *restoreRun) loading() (does []string) {
	if r.dump != "" {
		does = append(does, "load the dump")
	}
	if n := r.Set.Prepared; n > 0 {
		does = append(does, prose.Either(r.Set.CommitsPrepared, "commit ", "roll back ")+prose.Count(n, "prepared transaction"))
	}
	if len(r.logs) > 0 {
		does = append(does, "replay "+prose.Either(r.dump == "", prose.Count(r.Set.Transactions, "transaction"), "the logs"))
	}
	return does
}

// preparedOption makes a server end the prepared transactions, and exit. Without it, they stop every start that has neither Galera nor
// their binary log (MariaDB/server sql/handler.cc ha_recover). A server without a log of transactions only exits with --bootstrap,
// at the end of its input (measured with 10.11).
func (r *restoreRun) preparedOption() string {
	return "--bootstrap --tc-heuristic-recover=" + prose.Either(r.Set.CommitsPrepared, "COMMIT", "ROLLBACK")
}

func inBackground(server shell.Code) shell.Code {
	return server.Between("{ ", " > server.log 2>&1 & }")
}

// These follow inBackground.
var (
	awaitServer = shell.And(shell.Cmd(`pid=$! && trap "kill $pid; wait; tail server.log" EXIT && trap "exit 1" HUP INT TERM`),
		shell.Cmd(`until [ -S "$socket" ]; do kill -0 $pid && sleep 1 || exit; done`))
	stopServer = shell.Cmd("trap - EXIT && kill $pid && wait $pid")
)

// runPrivateServer starts the server's program itself: no variable passes options through the units of all products and releases.
// The server ends with the shell. SIGTERM is a clean shutdown.
func (r *restoreRun) runPrivateServer() shell.Code {
	h := r.First
	program := shell.Cmd(r.program("mariadbd", "mysqld") + " " + serverArguments(h.Host) + ` --datadir="$DATA" --socket="$socket" --pid-file="$socket.pid"`).
		With(r.replayOptions()...)
	server := inBackground(program)
	if r.Set.Prepared > 0 { // its status depends on the plugins; if it has not ended them, the next start fails
		server = shell.And(program.With(r.preparedOption()).Between("{ ", " < /dev/null > server.log 2>&1 || true; }"), server)
	}
	login := shell.Code{}
	client := h.Service.Client + ` -uroot -h localhost --protocol=socket -S "$socket"`
	switch {
	case r.dump != "": // the new root has no password
		client = "env -u MYSQL_PWD " + h.Service.Client + ` --no-defaults -uroot -S "$socket"`
	case hasPrograms(h.Host):
		client = h.Service.Client + ` -h localhost --protocol=socket -S "$socket"`
	default:
		login = shell.And(shell.Cmd(`files="$MARIADB_ROOT_PASSWORD_FILE $MYSQL_ROOT_PASSWORD_FILE"`),
			shell.Cmd(`export MYSQL_PWD="${MARIADB_ROOT_PASSWORD-${MYSQL_ROOT_PASSWORD-$(cat $files)}}"`))
	}
	return shell.And(login,
		shell.Cmd(`socket=$DATA/`+recovery.PrivateSocket+` && rm -f "$socket" && chown -R mysql "$DATA/"`),
		server,
		awaitServer,
		shell.Cmd("client() { "+client+` "$@"; }`),
		r.rollBackXA("client"),
		shell.Cmd(`client -e "DO 1" && mv `+recovery.DecodedSQL+" "+recovery.MarkerReplaying+" && sync ."),
		shell.Cmd("client "+r.replayClientOptions(), "< "+recovery.MarkerReplaying),
		stopServer,
		r.upgradeSystemTables(program),
		shell.Cmd(prose.If(r.needsReplayLog(), `rm "$DATA"/%s.[0-9i]*`, replayLog)))
}

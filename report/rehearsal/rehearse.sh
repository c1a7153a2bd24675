# The rest is the same for every rehearsal.

refuse() {
	printf 'rehearse.sh: %s\n' "$*" >&2
	exit 4
}

usage() {
	printf 'rehearse.sh: %s\nusage: sh rehearse.sh [--keep] [--dir DIR] [--keys FILE] [--query SQL] [--metrics FILE] [-- SERVER_OPTION...]\n' "$*" >&2
	exit 3
}

# show_log prints the end of a log. A server's messages can quote rows and names, which must stay text.
show_log() { tail -n "$2" "$1" | cut -c 1-300 | tr -d '\000-\010\013-\037\177' | sed 's/^/  /'; }

failed() {
	printf 'FAILED: %s\n' "$*"
	exit 1
}

# blame LOG FAILURE ends with status 4 if the messages or the server's log show a fault of this machine, and otherwise with 1.
# The numbers are those of sql/share/errmsg-utf8.txt in MariaDB/server, which MySQL shares.
blame() {
	has_message "$1" 'No space left on device|Disk quota exceeded|is full$' && refuse "$parent is full. Name another directory with --dir"
	has_message "$1" 'Cannot allocate memory|^ERROR (1037|1041) ' && refuse "this machine has too little memory"
	has_message "$1" 'Too many open files' && refuse "the limit of open files is too low. Raise it with ulimit -n"
	has_message "$1" '^tar: .*: Permission denied$' && refuse "this user cannot read the backup"
	has_message "$1" '^ERROR (1126|1286|1524) ' && refuse "the backup needs a plugin that is not loaded. Add: -- --plugin-load-add=NAME"
	has_message "$1" '^ERROR (2002|2006|2013) ' && sleep 1 # the client can notice the end of the server before the shell does
	was_killed && refuse "the server was killed, as happens when memory runs out"
	failed "$2"
}

has_message() { grep -Eaqs "$2" "$1" "$work/server.log"; }

# was_killed reports whether the server has ended by SIGKILL. After a crash, its status would be that of another signal.
was_killed() {
	[ -z "$pid" ] || grep -qs '^State:[[:space:]]*[^ZX[:space:]]' "/proc/$pid/status" || await_server
	[ "$server_status" = 137 ]
}

await_server() {
	wait "$pid" 2>/dev/null
	server_status=$? pid=''
}

# Requirements

require_programs() {
	for program in "$server" "$client" tar $programs; do
		command -v "$program" >/dev/null || refuse "$program is not installed, or not in PATH. It needs the programs of $product${release:+ $release}"
	done
	[ -z "$lastwrite" ] || [ -x "$lastwrite" ] || lastwrite=$(command -v lastwrite) || refuse "lastwrite is not in PATH. It joins the dumps of the databases"
}

# require_release lets a newer server load a dump. Data files and their redo log need the release that wrote them.
require_release() {
	version=$("$server" --no-defaults --version 2>/dev/null) || refuse "$server does not run"
	case $version in *MariaDB*) installed=MariaDB ;; *) installed=MySQL ;; esac
	found=$(printf '%s\n' "$version" | sed -n 's/.* Ver \([0-9]*\.[0-9]*\).*/\1/p')
	[ "$installed" = "$product" ] || refuse "the backup needs $product${release:+ $release}, and $server is $installed $found. Put the right programs first in PATH"
	[ -n "$release$is_physical" ] || release_hint=" The dump does not state its server, so the cause may be that this one is $installed $found."
	[ -n "$release" ] && [ "$found" != "$release" ] || return 0

	oldest=$(printf '%s\n' "$found" "$release" | sort -t . -k 1,1n -k 2,2n | head -n 1)
	[ -z "$is_physical" ] && [ "$oldest" = "$release" ] ||
		refuse "the backup needs $product $release, and $server is $found. Put the right programs first in PATH"
	echo "The backup is of $product $release, and this server is $found: the result holds for $found."
	release_hint=" The cause may be the newer release: rehearse with $release too."
}

require_space() {
	free=$(df -Pk "$parent" | awk 'NR == 2 { print $4 }')
	[ "${free:-0}" -gt "$needed_kib" ] || refuse "$parent needs at least $needed_space of free space. Name another directory with --dir"
}

# The private directory

create_directories() {
	work=$(mktemp -d "$parent/lastwrite-rehearsal.XXXXXX") && mkdir "$work/tmp" || refuse "no directory can be created in $parent"

	# The path of a socket has at most 107 bytes. A start deletes the temporary tables in its TMPDIR, also those of other servers.
	sockets=$(mktemp -d /tmp/lastwrite-socket.XXXXXX) || refuse "no directory can be created in /tmp"
	socket=$sockets/socket
	export TMPDIR="$work/tmp"
}

# kill_tree ends a process and all that it has started. It stops each one first, so that none can start another.
kill_tree() {
	kill -STOP "$1" 2>/dev/null || return 0
	for child in $(grep -ls "^PPid:[[:space:]]*$1\$" /proc/[0-9]*/status | cut -d / -f 3); do
		(kill_tree "$child")
	done
	kill -KILL "$1"
}

clean_up() {
	for process in $task $pid; do
		kill_tree "$process"
		wait "$process"
	done 2>/dev/null

	cd /
	for directory in "$work" "$sockets"; do
		[ -z "$directory" ] || { chmod -R u+rwX "$directory" && rm -rf "$directory"; }
	done
}

# write_metrics STATUS replaces the file at once, because a collector may read it at any time, and as another user.
write_metrics() {
	[ -n "$metrics" ] || return 0
	label=$(printf '%s' "${metrics##*/}" | sed 's/[.]prom$//' | LC_ALL=C tr -c 'A-Za-z0-9._-' _)
	draft=$(mktemp "$metrics.XXXXXX") && {
		gauge status "The exit status of the rehearsal: 0 passed, 1 failed, any other did not finish." "$1"
		gauge timestamp_seconds "When the rehearsal ended." "$(date +%s)"
		[ "$1" != 0 ] || gauge restore_seconds "How long the restore took." "${recovery_time% s}"
	} >"$draft" && chmod 644 "$draft" && mv -f "$draft" "$metrics"
}

can_replace() { [ -w "${1%/*}/" ] && { [ -f "$1" ] || [ ! -e "$1" ]; }; }

gauge() {
	name=lastwrite_rehearsal_$1
	printf '# HELP %s %s\n# TYPE %s gauge\n%s{rehearsal="%s"} %s\n' "$name" "$2" "$name" "$name" "$label" "$3"
}

# finish runs at every exit.
finish() {
	status=$?
	trap '' HUP INT TERM PIPE
	if [ -n "$is_kept" ] && [ "$status" != 130 ]; then keep_server; else clean_up; fi

	write_metrics "$status" || [ "$status" != 0 ] || refuse "$metrics cannot be written"
	exit "$status"
}

# Phases

now() { cut -d ' ' -f 1 /proc/uptime; }

seconds_since() { awk -v from="$1" -v to="$(now)" 'BEGIN { printf "%.1f s", to - from }'; }

# phase HEADING COMMAND... prints how long a command took.
phase() {
	heading=$1 began=$(now)
	shift
	"$@"
	printf '  %-52s %9s\n' "$heading" "$(seconds_since "$began")"
}

# succeeds COMMAND... runs a command in the background, so that a signal need not wait for it. It shows the messages of a failure.
succeeds() {
	"$@" >"$work/output" 2>"$work/errors" &
	task=$!
	wait "$task" && task='' && return
	task=''

	[ ! -e "$work/refusal" ] || refuse "$(cat "$work/refusal")"
	cat "$work/output" "$work/errors" >"$work/messages"
	show_log "$work/messages" 12
	return 1
}

# attempt FAILURE COMMAND... ends the rehearsal if a command fails.
attempt() {
	failure=$1
	shift
	succeeds "$@" || blame "$work/messages" "$failure"
}

root() { "$@"; }

copy_from_origin() { touch "$work/checked" && cd "$origin" && copy_backup; }

write_sql() { (cd "$origin" && "$lastwrite" "$@"); }

# use_keys DIR points a copy of a backup to the key file, which the preparation needs too.
use_keys() {
	if grep -qs '^master_key_id=[1-9]' "$1/backup-my.cnf"; then
		echo "the backup needs a keyring, which a rehearsal cannot use" >refusal
		return 1
	fi

	named=$(sed -n 's/^\(loose.\)*file.key.management.filename=//p' "$1/backup-my.cnf" 2>/dev/null)
	[ -n "$named" ] || return 0
	if [ ! -r "${keys:-$named}" ]; then
		echo "the backup is encrypted, and its key file cannot be read. Name it with --keys" >refusal
		return 1
	fi
	[ -z "$keys" ] || printf 'file_key_management_filename=%s\n' "$keys" >>"$1/backup-my.cnf"
}

# write_options keeps only what a server needs to open the files. Any directory in backup-my.cnf is one of the real server.
write_options() {
	echo '[mysqld]'
	if [ -e data/backup-my.cnf ]; then
		sed -n -E '/^innodb.data.file.path=/ { s,/[^:;]*/,,g; p; }
			/^(innodb.(page.size|undo.tablespaces)|(loose.)?file.key.management.*|plugin.load)=/p' data/backup-my.cnf
	elif [ -d data ]; then # a plain copy has no options
		wc -c data/ibdata* | awk '$2 != "total" { list = list separator substr($2, 6) ":" int($1 / 1048576) "M"; separator = ";" }
			END { print "innodb_data_file_path=" list ":autoextend" }'
	fi
	if [ -n "$keys" ] && ! grep -qs '^plugin.load=.*key' data/backup-my.cnf; then
		printf 'plugin_load_add=file_key_management\nfile_key_management_filename=%s\n' "$keys"
	fi

	# Packages load these by their option files. None of them opens a connection.
	plugins=$("$server" --no-defaults --help --verbose 2>/dev/null | sed -n 's/^plugin-dir  *//p')
	for plugin in "$plugins"/provider_*.so "$plugins"/ha_archive.so "$plugins"/ha_blackhole.so; do
		[ ! -e "$plugin" ] || echo "plugin_load_add=${plugin##*/}"
	done
}

# prepare also removes the links to tables outside the data directory: they lead to the real server's files.
prepare() {
	prepare_copy && write_options >my.cnf &&
		{ [ ! -d data ] || find data \( -name '*.isl' -o -type l \) -delete; }
}

initialize_with() {
	program=$1
	shift
	"$program" --no-defaults --datadir="$work/data" --tmpdir="$TMPDIR" $as_root "$@"
}

initialize_server() { succeeds initialize || refuse "no empty server can be initialized. The backup was not tested"; }

# The server

# run_server puts the private paths last, so that no other option overrides them. Without grant tables, no password of
# the backup is needed, and no plugin that it has installed is loaded. Only the owner can reach the socket.
run_server() {
	[ -z "$log_name" ] || set -- "$@" --log-bin="$log_name"
	# shellcheck disable=SC2086 # lists of options
	exec "$server" --defaults-file="$work/my.cnf" "$@" $server_options $logging $as_root $grants --skip-symbolic-links \
		--loose-persisted-globals-load=OFF --datadir="$work/data" --tmpdir="$TMPDIR" --secure-file-priv="$TMPDIR" \
		--socket="$socket" --pid-file="$work/pid" --log-error="$work/server.log"
}

ask() { env -u MYSQL_PWD MYSQL_TEST_LOGIN_FILE=/dev/null "$client" --no-defaults -u"$account" --protocol=socket -S "$socket" "$@"; }

start_server() {
	: >server.log
	(trap '' HUP && run_server "$@") </dev/null >>server.log 2>&1 &
	pid=$!

	until [ -S "$socket" ] && ask -e 'DO 1' 2>/dev/null; do
		if ! kill -0 "$pid" 2>/dev/null; then
			explain_failed_start
		fi
		sleep 0.1
	done
}

explain_failed_start() {
	await_server
	grep -i error server.log >messages || cp server.log messages
	show_log messages 8

	! grep -Eiq 'unknown (variable|option) |error while setting value' messages || refuse "the server rejects an option"
	[ -n "$is_physical" ] || [ -e loaded ] || refuse "an empty server does not start. The backup was not tested"
	[ "$logging" != "$replay_logging" ] || blame messages "the server does not start on the restored files."

	[ -z "$log_name" ] || ! grep -Eiq '(en|de)crypt' messages || refuse "the binary logs of the backup may be encrypted. Name their key file with --keys"
	blame messages "the server starts on the restored files only without its binary log."
}

# first_start leaves a server that accepts CREATE EVENT, which needs the grant tables (MariaDB/server sql/events.cc Events::init).
# No event runs: every start has --event-scheduler=OFF after the options of the user.
first_start() {
	[ -n "$is_physical" ] || grants='' # the new root has no password

	# Its status depends on the plugins. If it has not ended the prepared transactions, the next start fails.
	# shellcheck disable=SC2086
	[ -z "$end_prepared" ] || (run_server "$@" $end_prepared) </dev/null >server.log 2>&1
	start_server "$@"

	if [ -n "$is_physical" ] && [ "$product" = MariaDB ] && may_replay_events; then
		attempt "the server cannot use the accounts of the backup." borrow_account
		grants='' account=lastwrite_rehearsal
		restart_server "$@"
	fi
}

may_replay_events() { LC_ALL=C grep -av '^#' replay.sql | LC_ALL=C grep -aqiw event; }

# borrow_account replaces the unknown passwords of a physical backup. It hides the installed plugins, which could open connections.
borrow_account() {
	ask -e 'CREATE TABLE mysql.lastwrite_plugin AS SELECT * FROM mysql.plugin; DELETE FROM mysql.plugin; FLUSH PRIVILEGES;
		CREATE USER lastwrite_rehearsal@localhost; GRANT ALL ON *.* TO lastwrite_rehearsal@localhost WITH GRANT OPTION'
}

return_account() {
	ask -e 'INSERT INTO mysql.plugin SELECT * FROM mysql.lastwrite_plugin; DROP TABLE mysql.lastwrite_plugin; DROP USER lastwrite_rehearsal@localhost'
}

restart_server() {
	kill "$pid" 2>/dev/null
	await_server
	[ "$server_status" = 0 ] || blame server.log "the server did not shut down cleanly."
	start_server "$@"
}

# choose_logging gives the restart the kind of binary log that the source had. Only then does a server open the logs among the files.
choose_logging() {
	[ -n "$is_physical" ] || return 0

	if find data -maxdepth 1 -name 'binlog-*.ibb' | grep -q . || grep -qs '^binlog-[0-9]*[.]ibb' data/*_binlog_info; then
		logging='--log-bin --binlog-storage-engine=innodb'
	elif adopt_logs || grep -qs '^[^[:space:]]' data/*_binlog_info; then
		logging=--log-bin-index=../logs.index log_name=${log_name:-lastwrite-bin}
	fi
}

# adopt_logs lists the logs among the files in a new index. Their own can have the paths of the real server, whose logs a start could purge.
# An index whose last log is gone may be left from a time when the server had a log.
adopt_logs() {
	for index in data/*.index; do
		case $index in *relay*.index | data/lastwrite-replay.index) continue ;; esac
		last=$(sed -n '$s,.*/,,p' "$index" 2>/dev/null)
		[ -f "data/$last" ] || continue

		sed 's,.*/,,' "$index" | while IFS= read -r log; do [ ! -f "data/$log" ] || printf './%s\n' "$log"; done >logs.index
		log_name=./${last%.*}
		return 0
	done
	return 1
}

# create_definers does what the operator does before the load of a dump without accounts.
create_definers() { printf '%s' "$definers_sql" | ask --binary-mode --default-character-set=utf8mb4; }

# load needs the grant tables, for statements on accounts; its own session keeps all privileges.
# A dump of a replica can end by starting the replication, which would contact the source.
load() {
	roll_back_xa || return
	# shellcheck disable=SC2086
	{ echo 'FLUSH PRIVILEGES;' && LC_ALL=C sed -E 's/^START (ALL )?(SLAVE|REPLICA)S?;$//' replay.sql || echo 'SIGNAL SQLSTATE "45000";'; } |
		{ ask -NB $client_options && touch accepted; } | condense_output >loaded
	[ -e accepted ] && { [ "$account" = root ] || return_account; }
}

# condense_output keeps the lines of the comparison, and counts for each column the values that the server has changed: a dump turns
# the strict mode off. The count ends where the logs begin, because their statements had the same warnings on the source.
# A warning names no table, and can quote a value.
condense_output() {
	LC_ALL=C awk -F '\t' -v differs="$differs_mark" -v loaded="$loaded_mark" -v lenient="$lenient_mark" -v expected="$expected_mark" '
		$1 == differs || $1 == expected || $1 ~ /^Handler_(update|delete)$/ { print }
		$1 == lenient { is_lenient[$2] = 1 }
		$1 == loaded { print; is_loaded = 1 }
		!is_loaded && /^Warning .Code (1263|1264|1265|1292|1366|1406).: .* at row [0-9]+$/ {
			sub(/. at row [0-9]+$/, "")
			if (sub(/.* column (`.*`[.]`|.)/, "")) changed[$0]++
		}
		END {
			for (column in changed)
				print (column in is_lenient ? lenient : differs) "\tcolumn " column ": the server truncated or replaced " changed[column] " of its values"
		}'
}

load_backup() {
	succeeds load && return
	if grep -qs "^$loaded_mark" loaded; then
		compare_with_backup
		blame messages "the backup was loaded, but the server refuses the statements after it, such as those of the logs.$release_hint"
	fi
	blame messages "the server refuses $origin_of_sql.$release_hint"
}

compare_with_backup() {
	sed -n "s/^$lenient_mark	//p" loaded >columns
	if [ -s columns ]; then
		echo "Not judged, because the server says the same of an empty ENUM value, and of a generated column:"
		show_log columns 20
	fi

	sed -n "s/^$differs_mark	//p" loaded | tr '\t' ' ' >differences
	[ -s differences ] || return 0
	show_log differences 20
	failed "the restored tables differ from the backup."
}

# compare_with_logs uses a new session, in which no temporary table of the logs hides another.
compare_with_logs() {
	printf '%s\n' "$changed_tables" >changed
	sed -n "s/^$expected_mark	//p" loaded >expected
	attempt "the rows cannot be counted." count_rows

	awk -F '\t' 'FILENAME == "changed" { name[FNR] = $0 } FILENAME == "expected" { rows[$1] = $2 }
		FILENAME == "counted" && $2 != rows[$1] { print name[$1], "has", $2, "rows, and must have", rows[$1] }' changed expected counted >differences

	# Statements and schema changes raise the counters too, so only too few are a fault.
	altered=$(awk '/^Handler_/ { sum += seen[$1]++ ? $2 : -$2 } END { printf "%.0f", sum }' loaded)
	[ "$altered" -ge "$altered_rows" ] || echo "the server updated or deleted $altered rows, and the logs have $altered_rows" >>differences

	[ -s differences ] || return 0
	show_log differences 20
	failed "the replay ended without an error, but the rows differ from what the logs say.$release_hint"
}

count_rows() {
	printf '%s\n' "$count_rows_sql" | awk 'FILENAME == "expected" { is_expected[$1] = 1; next } FNR in is_expected' expected - |
		ask -NB --default-character-set=utf8mb4 >counted
}

describe_replay() {
	awk 'FILENAME == "expected" { is_expected[$1] = 1; next } !(FNR in is_expected)' expected changed >uncounted
	printf 'Tables that the logs change: %s with the expected number of rows, %s not compared.\n' "$(wc -l <counted)" "$(wc -l <uncounted)"
	[ "$altered_rows" = 0 ] || printf 'Updated or deleted rows: %s in the logs, and at least as many on the server.\n' "$altered_rows"
	[ -s uncounted ] || return 0

	echo "Not compared, because a statement, a rollback, a cascade or the kind of table hides the number:"
	awk 'NR <= 20 { print "  " $0 } END { if (NR > 20) print "  and", NR - 20, "more" }' uncounted
}

read_once() { ask -NBe "$read_tables_sql" >checksums && has_all_checksums <checksums; }

# read_tables reads twice if it must: Aria adopts a table from another server at its first use, which then has no checksum
# (MariaDB/server storage/maria/ha_maria.cc, "Zerofilling moved table"). A damaged table fails both times.
read_tables() { read_once >/dev/null || read_once; }

# run_query prints no row, because the output may be mailed.
run_query() {
	if ! succeeds ask_query; then
		! grep -q '^ERROR \(1046\|1064\) ' messages || usage "--query needs valid SQL, with the database before each table"
		blame messages "the server refuses your query."
	fi
	awk -F '\t' '$1 ~ /^(NULL|-?[0.]*)$/ { is_false = 1 } END { exit is_false || !NR }' answer ||
		failed "your query returns no row, or one that starts with 0, NULL or an empty value."
}

ask_query() { ask -NB --default-character-set=utf8mb4 -e "$query" >answer; }

# keep_server hands the server and its directories over to a script that ends them.
keep_server() {
	printf '%s\n' "$sockets" >sockets
	ln -s "$socket" socket
	cat >end.sh <<'END'
#!/bin/sh
cd "$(dirname "$0")" || exit
pid=$(cat pid)
# The number may be another process by now.
while grep -qsF "$(cat sockets)" "/proc/$pid/cmdline"; do
	kill -KILL "$pid"
	sleep 0.1
done
rm -rf "$(cat sockets)" "$PWD"
END
	printf '\nThe server keeps running. To connect:\n  %s --no-defaults -uroot -S %s\n' "$client" "$socket"
	[ "$product" != MariaDB ] || [ "$(ask -NBe 'SELECT COUNT(*) > 0 FROM mysql.event' 2>/dev/null)" != 1 ] ||
		echo "It runs without accounts, so SHOW EVENTS lists nothing. The events are in mysql.event."
	printf "To end it, and remove its files:\n  sh '%s/end.sh'\n" "$(printf '%s' "$work" | sed "s/'/'\\\\''/g")"
}

main() {
	parent=${TMPDIR:-/var/tmp} keeps='' keys='' work='' sockets='' task='' pid='' as_root=''
	query='' metrics='' is_kept='' server_status='' release_hint='' grants=--skip-grant-tables account=root
	logging=$replay_logging log_name=''
	while [ $# -gt 0 ]; do
		case $1 in
		--keep) keeps=yes ;;
		--dir) parent=${2:-} && [ -d "$parent" ] && shift || usage "--dir needs a directory" ;;
		--keys) [ -r "${2:-}" ] && keys=$(readlink -f "$2") && shift || usage "--keys needs a readable file" ;;
		--query) [ -z "$query" ] && query=${2:-} && [ -n "$query" ] && shift || usage "--query needs SQL, and can be given once" ;;
		--metrics) metrics=$(readlink -f -- "${2:-}") && can_replace "$metrics" && shift || usage "--metrics needs a file in a writable directory" ;;
		--) shift && break ;;
		*) usage "unknown argument: $1" ;;
		esac
		shift
	done

	trap finish EXIT
	trap 'exit 130' HUP INT TERM PIPE
	PATH=$PATH:/usr/sbin:/usr/libexec
	[ -r /proc/uptime ] || refuse "a rehearsal needs Linux"
	[ "$(id -u)" != 0 ] || as_root=--user=root
	parent=$(cd "$parent" && pwd) || refuse "name a directory for the restore with --dir"
	require_programs
	require_release
	require_space

	umask 077
	create_directories
	cd "$work" || exit 4

	printf 'Rehearsing the restore to %s\n' "$point"
	started=$(now)
	[ -n "$lastwrite" ] || phase "copy the backup" attempt "the backup cannot be copied." copy_from_origin
	phase "prepare the copy" attempt "$failed_preparation" prepare
	[ -n "$is_physical" ] || phase "initialize a server" initialize_server
	phase "start the server" first_start "$@"
	[ -z "$definers_sql" ] || succeeds create_definers || refuse "the definers cannot be created. The backup was not tested"
	phase "${loads:-look for the tables}" load_backup
	compare_with_backup
	grants=--skip-grant-tables account=root
	choose_logging
	phase "restart the server$([ "$logging" = "$replay_logging" ] || echo ', with its binary log')" restart_server "$@"
	recovery_time=$(seconds_since "$started")

	# Whoever wants the rows can still use the other tables.
	is_kept=$keeps
	phase "read all tables" attempt "not all tables can be read. If one needs a plugin, add: -- --plugin-load-add=NAME" read_tables
	[ -z "$changed_tables" ] || phase "compare the rows with the logs" compare_with_logs
	[ -z "$query" ] || phase "run your query" run_query

	printf 'OK: the backup was restored in %s, and all %s tables of the server can be read.\n%s\n' "$recovery_time" "$(wc -l <checksums)" "$compared"
	[ -z "$changed_tables" ] || describe_replay
}

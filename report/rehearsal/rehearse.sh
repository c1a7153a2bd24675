# The rest is the same for every rehearsal.

refuse() {
	printf 'rehearse.sh: %s\n' "$*" >&2
	exit 4
}

usage() {
	printf 'rehearse.sh: %s\nusage: sh rehearse.sh [--keep] [--dir DIR] [--keys FILE] [-- SERVER_OPTION...]\n' "$*" >&2
	exit 3
}

# show_log prints the end of a log. A server's messages can quote rows and names, which must stay text.
show_log() { tail -n "$2" "$1" | cut -c 1-300 | tr -d '\000-\010\013-\037\177' | sed 's/^/  /'; }

failed() {
	printf 'FAILED: %s\n' "$*"
	exit 1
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
	[ -n "$release" ] && [ "$found" != "$release" ] || return 0

	oldest=$(printf '%s\n' "$found" "$release" | sort -t . -k 1,1n -k 2,2n | head -n 1)
	[ -z "$is_physical" ] && [ "$oldest" = "$release" ] ||
		refuse "the backup needs $product $release, and $server is $found. Put the right programs first in PATH"
	echo "The backup is of $product $release, and this server is $found: the result holds for $found."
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
	trap '' HUP INT TERM
	for process in $task $pid; do
		kill_tree "$process"
		wait "$process"
	done 2>/dev/null

	cd /
	for directory in "$work" "$sockets"; do
		[ -z "$directory" ] || { chmod -R u+rwX "$directory" && rm -rf "$directory"; }
	done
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

# attempt FAILURE COMMAND... runs a command in the background, so that a signal need not wait for it.
attempt() {
	failure=$1
	shift
	"$@" >"$work/output" 2>"$work/errors" &
	task=$!
	wait "$task" && task='' && return
	task=''

	[ ! -e "$work/refusal" ] || refuse "$(cat "$work/refusal")"
	cat "$work/output" "$work/errors" >"$work/messages"
	show_log "$work/messages" 12
	! grep -qs 'No space left on device\|is full$' "$work/messages" "$work/server.log" || refuse "$parent is full. Name another directory with --dir"
	failed "$failure"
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

# The server

# run_server puts the private paths last, so that no other option overrides them. Without grant tables, no password of
# the backup is needed, and no plugin that it has installed is loaded. Only the owner can reach the socket.
run_server() {
	# shellcheck disable=SC2086 # lists of options
	exec "$server" --defaults-file="$work/my.cnf" "$@" $server_options $as_root --skip-grant-tables --skip-symbolic-links \
		--loose-persisted-globals-load=OFF --datadir="$work/data" --tmpdir="$TMPDIR" --secure-file-priv="$TMPDIR" \
		--socket="$socket" --pid-file="$work/pid" --log-error="$work/server.log"
}

ask() { env -u MYSQL_PWD MYSQL_TEST_LOGIN_FILE=/dev/null "$client" --no-defaults -uroot --protocol=socket -S "$socket" "$@"; }

start_server() {
	: >server.log
	(trap '' HUP && run_server "$@") </dev/null >>server.log 2>&1 &
	pid=$!

	until [ -S "$socket" ] && ask -e 'DO 1' 2>/dev/null; do
		if ! kill -0 "$pid" 2>/dev/null; then
			pid=''
			grep -i error server.log >messages || cp server.log messages
			show_log messages 8
			failed "the server does not start on the restored files."
		fi
		sleep 0.1
	done
}

first_start() {
	# Its status depends on the plugins. If it has not ended the prepared transactions, the next start fails.
	# shellcheck disable=SC2086
	[ -z "$end_prepared" ] || (run_server "$@" $end_prepared) </dev/null >server.log 2>&1
	start_server "$@"
}

restart_server() {
	kill "$pid" && wait "$pid" || failed "the server did not shut down cleanly."
	start_server "$@"
}

# load needs the grant tables, for statements on accounts; its own session keeps all privileges.
# A dump of a replica can end by starting the replication, which would contact the source.
load() {
	roll_back_xa || return
	# shellcheck disable=SC2086
	{ echo 'FLUSH PRIVILEGES;' && LC_ALL=C sed -E 's/^START (ALL )?(SLAVE|REPLICA)S?;$//' replay.sql || echo 'SIGNAL SQLSTATE "45000";'; } |
		ask -NB $client_options >loaded
}

compare_with_backup() {
	sed -n "s/^$differs_mark	//p" loaded | tr '\t' ' ' >messages
	[ -s messages ] || return 0
	show_log messages 20
	failed "the restored tables differ from the backup."
}

read_once() { ask -NBe "$read_tables_sql" >checksums && has_all_checksums <checksums; }

# read_tables reads twice if it must: Aria adopts a table from another server at its first use, which then has no checksum
# (MariaDB/server storage/maria/ha_maria.cc, "Zerofilling moved table"). A damaged table fails both times.
read_tables() { read_once >/dev/null || read_once; }

# keep_server hands the server and its directories over to a script that ends them.
keep_server() {
	printf '%s\n' "$sockets" >sockets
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
	trap - EXIT
	printf '\nThe server keeps running. To connect:\n  %s --no-defaults -uroot -S %s\n' "$client" "$socket"
	printf "To end it, and remove its files:\n  sh '%s/end.sh'\n" "$(printf '%s' "$work" | sed "s/'/'\\\\''/g")"
}

main() {
	parent=${TMPDIR:-/var/tmp} keeps='' keys='' work='' sockets='' task='' pid='' as_root=''
	while [ $# -gt 0 ]; do
		case $1 in
		--keep) keeps=yes ;;
		--dir) parent=${2:-} && [ -d "$parent" ] && shift || usage "--dir needs a directory" ;;
		--keys) [ -r "${2:-}" ] && keys=$(readlink -f "$2") && shift || usage "--keys needs a readable file" ;;
		--) shift && break ;;
		*) usage "unknown argument: $1" ;;
		esac
		shift
	done

	PATH=$PATH:/usr/sbin:/usr/libexec
	[ -r /proc/uptime ] || refuse "a rehearsal needs Linux"
	[ "$(id -u)" != 0 ] || as_root=--user=root
	parent=$(cd "$parent" && pwd) || refuse "name a directory for the restore with --dir"
	require_programs
	require_release
	require_space

	umask 077
	trap clean_up EXIT
	trap 'exit 130' HUP INT TERM PIPE
	create_directories
	cd "$work" || exit 4

	printf 'Rehearsing the restore to %s\n' "$point"
	started=$(now)
	[ -n "$lastwrite" ] || phase "copy the backup" attempt "the backup cannot be copied." copy_from_origin
	phase "prepare the copy" attempt "the backup cannot be prepared, or has changed since this script was written." prepare
	[ -n "$is_physical" ] || phase "initialize a server" attempt "no empty server can be initialized." initialize
	phase "start the server" first_start "$@"
	phase "${loads:-look for the tables}" attempt "the server refuses the backup's SQL." load
	compare_with_backup
	phase "restart the server" restart_server "$@"
	recovery_time=$(seconds_since "$started")

	# Whoever wants the rows can still use the other tables.
	[ -z "$keeps" ] || trap keep_server EXIT
	[ -z "$keeps" ] || trap 'trap clean_up EXIT; exit 130' HUP INT TERM PIPE
	phase "read all tables" attempt "not all tables can be read. If one needs a plugin, add: -- --plugin-load-add=NAME" read_tables

	printf 'OK: the backup was restored in %s, and all %s tables of the server can be read.\n%s\n' "$recovery_time" "$(wc -l <checksums)" "$compared"
}

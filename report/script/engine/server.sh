
# Observing a server.

# observe looks at the server of the located node. It sets $reason for the person, and $seen:
#   down      nothing runs
#   starting  it starts, stops or restarts, or another process has its files open
#   running   it runs, and there is no way to ask it more
#   silent    it runs and should answer, but does not; or the query of its manager has failed
#   isolated  it runs without a Primary Component or a leader
#   serving   it is in a Primary Component, or has a leader
#   unknown   nothing on this host tells
# Of a serving node it also sets $size, $synced, and for Galera $history and $position.
observe() {
	seen=unknown reason='the state of the server is unknown' size=0 synced=yes history='' position=0 unit_seen=down
	if is_managed; then seen=starting reason='the cluster manager runs the server'; fi #[pacemaker]
	[ -z "$units" ] || observe_units #[systemd]
	observe_processes #[login]
	[ -z "$ask_running" ] || observe_snap #[snap]
	if [ -n "$server" ] && listed=$(list_users 2>/dev/null); then
		seen=down reason='no container or pod is running'
		if [ -n "$listed" ]; then seen=running reason="${listed%% *} is running"; fi # a pod's state follows its name
	elif [ -n "$server" ]; then
		query_failed "$server"
	fi
#[if hosts]
	if [ "$seen$server" = down ]; then
		listed=$(list_users) || query_failed 'ls -l /proc/*/fd'
		[ -z "$listed" ] || seen=starting reason="$reason; the data directory is open in process $listed"
	fi
#[end]
#[if protocol]
	# A query would start a stopped server through its socket unit.
	case $seen in starting | running) [ -z "$protocol" ] || observe_server ;; esac
#[end]
	return 0
}

# query_failed COMMAND counts a server as running whose manager does not answer.
query_failed() { seen=silent reason="its state is unknown, because this command has failed: $1"; }

# ask_daemon MEANING SECONDS LINE [ARGUMENT] runs a client. If that fails before the start, only a timeout or an error of the connection
# or of the daemon shows that it does not serve.
ask_daemon() {
	reply=$(limited "$2" "LC_ALL=C $3" "${4:-}" 2>&1)
	case $phase.$?.$reply in
	"$phase".0.*) return 0 ;;
	"$phase".12[67].* | *ermission* | *denied* | *authorized* | *Forbidden*) seen=silent reason=$reply ;;
	started.* | "$phase".124.* | "$phase".143.* | *[Ee]rror* | *connect* | *'not running'*)
		if [ "$seen" = running ]; then seen=isolated; fi
		reason="$reason; $1"
		;;
	*) seen=silent reason="its client has failed: $reply" ;;
	esac
	return 1
}

# list_users names the processes, containers or pods that use the data of the located node.
list_users() {
	if engine_is_off; then return 0; fi #[containers]
	if [ -n "$engine" ]; then list_running_containers; return; fi #[containers]
	if [ -n "$server" ]; then eval "$server"; elif [ -n "$data" ]; then users "$data"; fi
}

# resolved prints the path of a directory as /proc shows it: absolute, and without links.
resolved() { (CDPATH='' cd -P -- "$1" && pwd -P) 2>/dev/null || say "$1"; }

# is_open tells whether any process has a file of a directory open.
# shellcheck disable=SC2010 # a pattern cannot see where links lead
is_open() { ls -l /proc/[0-9]*/fd 2>/dev/null | grep -qF -e "-> $(resolved "$1")/"; }

# users names the processes that have files of a directory open. Those that only read a log, as tail does, do not count.
# It fails if it sees no process at all.
# shellcheck disable=SC2010 # ls heads each listing with the name of its directory
users() {
	open_files=$(ls -l /proc/[0-9]*/fd 2>/dev/null | grep -F -e /fd: -e "-> $(resolved "$1")/")
	case $open_files in /proc/*) ;; *) return 1 ;; esac

	say "$open_files" | while read -r open_file; do
		case $open_file in
		/proc/*) process=${open_file%/fd:} ;;
		lr-*.err | lr-*.log) ;;
		*)
			[ -z "$process" ] || printf '%s (%s) ' "${process#/proc/}" "$(cat "$process/comm" 2>/dev/null)"
			process=''
			;;
		esac
	done
}

# limited SECONDS LINE [ARGUMENT] runs a command line that may hang.
limited() {
	if command -v timeout >/dev/null; then timeout "$1" sh -c "$2" sh "${3:-}"; else sh -c "$2" sh "${3:-}"; fi </dev/null
}

# is_complete tells whether the observed server is in the cluster that the plan expects.
is_complete() {
	[ "$seen" = running ] && [ -z "$protocol" ] && return 0
	[ "$seen" = serving ] && [ $synced = yes ] && [ "$size" -ge "$expected_members" ]
}

# describe_member prints the observed server, and what this script has done to its node.
describe_member() {
	changes=''
	case $phase in stopped | started) changes="; $phase by this script" ;; esac
	if is_adopted; then changes='; started outside this script'; fi #[galera_hosts]
	if grep -qsw "$which" "$state/edited"; then changes="$changes; files edited, originals kept"; fi
	if is_held; then changes="$changes; held"; fi #[hosts]
	say "$seen ($(say "$reason" | head -n 1))$changes"
}

# select_start_errors prints the first error of the last start in a log, and the one on which the server gave up. Later ones are consequences.
# A restart by systemd belongs to the start before it. A client of the unit or the entrypoint prints "ERROR 1047 (...)".
# Without such a line or the level ERROR, any line that mentions an error counts.
select_start_errors() {
	awk '
		/Scheduled restart job|scheduling restart/ { restarts = 1 }
		/^Starting .*[.][.][.]$/ { by_unit = 1; if (!restarts) first = fatal = latest = mention = ""; restarts = 0 }
		!by_unit && /(Starting MariaDB .*|starting) as process|Entrypoint script for .* started/ { first = fatal = latest = mention = "" }
		/Aborted connection/ { next }
		/ERROR.* Aborting/ && latest != "" { if (fatal == "") fatal = latest; next }
		/\[ERROR]|ERROR [0-9]+ [(]/ { latest = $0; if (first == "") first = $0; next }
		tolower($0) ~ /error/ { last_mention = $0; if (mention == "") mention = $0 }
		END {
			if (first == "") { first = mention; latest = last_mention }
			if (fatal == "") fatal = latest
			if (first != "") print first
			if (fatal != "" && fatal != first) print fatal
		}'
}

# failure_details prints what may explain a failed start.
failure_details() {
	log_excerpt #[systemd]
	[ -z "$ask_running" ] || say "" "To see why:  journalctl -n 30 -u $(snap_daemon)" #[snap]
	[ -z "$advice" ] || say "" "An earlier start of $self failed too. $advice"
	container_excerpt #[containers|pods]
	measure_space "$data" 2>/dev/null && say "" "The file system of $data has $(size_of_mib $((free / 1024))) free." #[hosts]
	say "" "Check: kubectl get events" #[pods]
}

latest_log_line() { true; } #[!systemd !containers !pods]
#[if containers|pods]
latest_log_line() { container_log | sed -n '$s/^/; last log line: /p'; } #[!systemd]

# container_excerpt ends with the errors: an entrypoint's own lines, or a stack trace, can follow them in the log.
container_excerpt() {
	logged=$(container_log) && [ -n "$logged" ] || return 0
	say "" "The last lines in the log of its container:" "$(say "$logged" | tail -n 8 | sed 's/^/    /')"
	errors=$(say "$logged" | select_start_errors | sed 's/^/    /')
	[ -z "$errors" ] || say "" "The errors of its start:" "$errors"
}

# container_log prints the end of the log of the located node's container, without control characters.
container_log() {
	if engine_is_off; then return 0; fi #[containers]
	[ -n "$ask_log" ] && logged=$(limited 20 "$ask_log" 2>&1) && [ -n "$logged" ] || return 0
	say "$logged" | tr -d '\000-\011\013-\037\177' | cut -c 1-200
}
#[end]

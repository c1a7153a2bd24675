
# Observing a server, and waiting for it.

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
#[if listed_users]
	if [ -n "$server" ] && listed=$(list_users 2>/dev/null); then
		seen=down reason='no container or pod is running'
		if [ -n "$listed" ]; then seen=running reason="${listed%% *} is running"; fi # a pod's state follows its name
	elif [ -n "$server" ]; then
		query_failed "$server"
	fi
#[end]
#[if hosts]
	if [ "$seen$server" = down ] && listed=$(list_users) && [ -n "$listed" ]; then
		seen=starting reason="$reason; the data directory is open in process $listed"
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

# list_users names the processes, containers or pods that use the data of the located node.
list_users() {
	if engine_is_off; then return 0; fi #[containers]
	if [ -n "$server" ]; then eval "$server"; elif [ -n "$data" ]; then users "$data"; fi
}

# resolved prints the path of a directory as /proc shows it: absolute, and without links.
resolved() { (CDPATH='' cd -P -- "$1" && pwd -P) 2>/dev/null || say "$1"; }

# is_open tells whether any process has a file of a directory open.
# shellcheck disable=SC2010 # a pattern cannot see where links lead
is_open() { ls -l /proc/[0-9]*/fd 2>/dev/null | grep -qF -e "-> $(resolved "$1")/"; }

# users names the processes that have files of a directory open. Those that only read a log, as tail does, do not count.
# shellcheck disable=SC2010 # ls heads each listing with the name of its directory
users() {
	ls -l /proc/[0-9]*/fd 2>/dev/null | grep -F -e /fd: -e "-> $(resolved "$1")/" | grep -vE '^lr-.*\.(err|log)$' |
		sed -n -e '/^\/proc/{h;d;}' -e 'g;s/[^0-9]//gp' | uniq |
		while read -r process; do printf '%s (%s) ' "$process" "$(cat "/proc/$process/comm" 2>/dev/null)"; done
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

# check_server stops unless the observed server is in a state that the plan foresees.
check_server() {
	if [ -f "$state/finished" ] && [ "$phase" = started ] && ! is_in "$seen" 'serving running unknown'; then
		replan "This script finished here at $(cat "$state/finished"), and the server of $self is not up now: $reason
This is a new outage."
	fi
	if [ "$phase" != started ] && ! may_run_already; then
		case $phase.$seen in
		*.serving | stopped.running | stopped.isolated | stopped.silent) replan "$(foreign_start)" ;;
		esac
	fi
	verify_history #[galera]
}

foreign_start() {
	say "The server of $self is up ($reason). This script did not start it, and does not stop it."
	[ "$seen" = serving ] || return 0
	if [ "$base" != 0 ] && [ "$base" != "$which" ]; then say "NEVER start $(called "$base") now: joining may overwrite its data."; fi
	say "If the next plan stops $self too, move its clients away and stop it yourself before you collect." #[!galera]
	advise_dump_copy #[incus]
}

# describe_member prints the observed server, and what this script has done to its node.
describe_member() {
	changes=''
	case $phase in stopped | started) changes="; $phase by this script" ;; esac
	if grep -qsw "$which" "$state/edited"; then changes="$changes; files edited, originals kept"; fi #[edits]
	if is_held; then changes="$changes; held"; fi #[hosts]
	say "$seen ($(say "$reason" | head -n 1))$changes"
}

# failure_details prints what may explain a failed start.
failure_details() {
	log_excerpt #[systemd]
	ending=$(container_log | sed 's/^/    /' | grep .) && say "" "The last lines in the log of its container:" "$ending" #[containers|pods]
	free=$(free_space "$data") && [ -n "$free" ] && say "" "The file system of $data has $((free / 1024)) MiB free." #[hosts]
	say "" "Check: kubectl get events" #[pods]
}

latest_log_line() { true; } #[!systemd !containers !pods]
#[if containers|pods]
latest_log_line() { container_log | sed -n '$s/^/; last log line: /p'; } #[!systemd]

# container_log prints the end of the log of the located node's container, without control characters.
container_log() {
	if engine_is_off; then return 0; fi #[containers]
	[ -n "$ask_log" ] && logged=$(limited 20 "$ask_log" 2>&1) && [ -n "$logged" ] || return 0
	say "$logged" | tr -d '\000-\011\013-\037\177' | cut -c 1-200
}
#[end]

# tick waits for a second. The subshell is needed on macOS: in a background job, its "command" replaces the shell with the program.
tick() { (command -p sleep 1); }

start_waiting() { waited=0 reported=-16 waiting_since=$(date +%s); }

# pause waits before the next look at the server. Every 20 seconds it shows why, and checks the members.
pause() {
	if [ $waited -ge $((reported + 20)) ]; then
		say "   waiting for $waited s: $reason$(latest_log_line)"
		reported=$waited
		check_members
	fi
	require_running #[hosts]
	sleep 2
	waited=$((waited + 2)) elapsed=$(($(date +%s) - waiting_since))
	if [ $elapsed -gt $waited ]; then waited=$elapsed; fi # a query may have taken long
}

# start_progress [LIMIT] shows progress until end_progress. After LIMIT seconds it ends the script.
start_progress() {
	report_progress "${1:-0}" &
	reporter=$!
}

report_progress() {
	exec 9<&- # it changes nothing, so the next run need not wait for it
	seconds=0
	while tick >/dev/null 2>&1 && kill -0 $$ 2>/dev/null; do
		seconds=$((seconds + 1))
		if [ $((seconds % 20)) -eq 10 ]; then say "   running for $seconds s$(latest_log_line)"; fi
		if [ $seconds -eq "$1" ]; then kill -s ALRM $$; fi
	done
}

end_progress() {
	[ -n "$reporter" ] || return 0
	{ kill -9 "$reporter" && wait "$reporter"; } 2>/dev/null
	reporter=''
}

# await waits until a condition is true, for so many seconds at most.
await() {
#[if compared]
	if [ "$is_compared" = yes ] && [ -n "$stage" ] && [ "$hosts" != "${hosts#* }" ] && [ "$(wc -l <"$run/output")" -eq 1 ]; then
		say "To compare in step $at: $(cksum <"$run/output")"
		return 0
	fi
#[end]
	[ "$how.$1" != asks. ] || require_yes "This output must be checked manually: $what" "Does the output match step $at?" #[manual]
	[ -n "$1" ] || return 0
	start_waiting
	locate "${me%% *}"
	until limited 60 "$1" >/dev/null 2>"$run/why"; do
		require_login "$(cat "$run/why")" #[galera]
		observe
		if [ $waited -ge "$2" ]; then
			[ "$how" = asks ] || stop 1 "The server is not ready after $((waited / 60)) min: $reason
A state transfer may still be running: check its log. Run this script again to keep waiting."
			replan "The check of step $at failed: $what.
$reason $(cat "$run/why")
Do not continue on the other hosts."
		fi
		pause
	done
	note "true: $1"
}

await_start() {
	await "$1" 3600
	if [ "$order" = together ] && [ -n "$1" ]; then earlier='' queued=''; fi # the others did it too #[together]
}

# confirm waits until the server of the located node is in the expected cluster.
confirm() {
	start_waiting
	while observe; do
		verify_history #[galera]
		if is_complete; then break; fi
#[if unobserved]
		if [ "$seen" = unknown ]; then
			say "" "NOT confirmed: this script cannot query the server of $self. Check it manually."
			return
		fi
#[end]
		if [ -n "$earlier$queued" ] && confirm_part; then return; fi #[hosts]
		[ $waited -lt 300 ] || replan "NOT confirmed after 5 min: $self: $reason. The plan has $expected_members members.
If a state transfer is still running, run this script again to keep waiting."
		pause
	done
	reason=$reason$(raft_position) #[raft_log]
	[ -z "${cluster_tables:-}" ] || reason="$reason; $expected_cluster is at seqno $position" #[manticore]
	say "" "Serving on $self: $reason."
	note "serving on $self: $reason"
	show_content #[manticore]
}

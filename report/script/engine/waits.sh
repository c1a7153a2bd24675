
# Waiting for a server.

# tick waits for a second. The subshell is needed on macOS: in a background job, its "command" replaces the shell with the program.
tick() { (command -p sleep 1); }

start_waiting() { waited=0 reported=-16 progressed=0 last_mark='' waiting_since=$(date +%s); }

# has_progressed tells whether a start or a transfer has advanced since the last call. Logs, votes and the writes of clients do not count.
has_progressed() {
	case $seen.$synced in serving.yes | running.* | silent.*) return 1 ;; esac
	previous_mark=${last_mark:-}
	last_mark=$(container_log | tail -n 15 | grep -wE 'SST|IST|WSREP_SST' | cksum) #[pods]
#[if hosts]
	last_mark=$([ -z "$data" ] ||
		find "$data/." -type f ! -name '*.err' ! -name '*.log' ! -name 'metadata?' -exec ls -ln {} + 2>/dev/null | cksum)
#[end]
	[ "$last_mark" != "$previous_mark" ]
}

# patience prints the seconds for which the current step may make no progress.
patience() {
	if [ "$order" = together ] && [ -n "$fallbacks" ]; then say 300 && return; fi #[galera_hosts]
	say 3600
}

stalled() {
#[if galera_hosts]
	if [ "$order" = together ] && [ -n "$fallbacks" ]; then abandon_joint_start "The joint start has made no progress on $self for 5 min."; fi
#[end]
	stop 1 "The server of $self has made no progress for 60 min: $reason
This script leaves it as it is. Check its log, and run this script again to keep waiting."
}

# pause waits before the next look at the server. Every 20 seconds it shows why, and checks the members.
pause() {
	if [ $waited -ge $((reported + 20)) ]; then
		say "   waiting for $waited s: $reason$(latest_log_line)"
		reported=$waited
		check_members
		if has_progressed; then progressed=$waited; fi
	fi
	require_running #[hosts]

	interval=$((waited < 20 ? 1 : 2))
	sleep $interval
	waited=$((waited + interval)) elapsed=$(($(date +%s) - waiting_since))
	if [ $elapsed -gt $waited ]; then waited=$elapsed; fi # a query may have taken long
}

# start_progress [LIMIT] shows progress until end_progress. After LIMIT seconds without any, it ends the script.
start_progress() {
	report_progress "${1:-0}" &
	reporter=$!
}

report_progress() {
	exec 9<&- # it changes nothing, so the next run need not wait for it
	seconds=0 progressed=0
	while tick >/dev/null 2>&1 && kill -0 $$ 2>/dev/null; do
		seconds=$((seconds + 1))
		[ $((seconds % 20)) -eq 10 ] || continue

		say "   running for $seconds s$(latest_log_line)"
		if [ "$1" -eq 0 ] || has_progressed; then progressed=$seconds; fi
		[ $((seconds - progressed)) -le "$1" ] || kill -s ALRM $$
	done
}

end_progress() {
	[ -n "$reporter" ] || return 0
	{ kill -9 "$reporter" && wait "$reporter"; } 2>/dev/null
	reporter=''
}

# await waits until a condition is true: for a minute after a check, otherwise while there is progress.
await() {
	if [ "$is_compared" = yes ] && [ -n "$stage" ] && [ "$hosts" != "${hosts#* }" ] && [ "$(wc -l <"$run/output")" -eq 1 ]; then
		report_field "digest-$at" "$(cksum <"$run/output")"
		return 0
	fi
	[ "$how.$1" != asks. ] || require_yes "This output must be checked manually: $what" "Does the output match step $at?"
	[ -n "$1" ] || return 0
	start_waiting
	locate "${me%% *}"
	until limited 60 "$1" >/dev/null 2>"$run/why"; do
		observe # it asks for a password that the server demands
		[ $((waited - progressed)) -lt "$(patience)" ] || stalled
		if [ "$command_kind.${is_cut_off:-}" = network.yes ] && [ $waited -ge 10 ]; then end_cut_off "$self"; fi #[manticore]
		if [ "$how" = asks ] && [ $waited -ge 60 ]; then
			replan "The check of step $at failed: $what.
$reason $(cat "$run/why")
Do not continue on the other hosts."
		fi
		pause
	done
	note "true: $1"
}

# await_answer waits until a server that this script has started accepts connections. The command of a check could block meanwhile.
await_answer() {
	locate "${me%% *}"
	[ -n "$protocol" ] && [ "$started" = yes ] || return 0
	start_waiting
	while observe && { [ "$seen" = down ] || [ "$seen" = starting ]; }; do
		[ $((waited - progressed)) -lt 3600 ] || stalled
		pause
	done
}

await_start() {
	await "$1"
	[ -z "$1" ] || check_members # that ends its hold #[hosts]
	if [ "$order" = together ] && [ -n "$1" ]; then earlier='' queued=''; fi # the others did it too
}

# confirm waits until the server of the located node is in the expected cluster.
confirm() {
	start_waiting
	while check_member; do
		if is_complete; then break; fi
		if [ "$seen" = unknown ]; then
			say "" "NOT confirmed: this script cannot query the server of $self. Check it manually."
			return
		fi
		if [ -n "$earlier$queued" ] && confirm_part; then return; fi #[hosts]
		[ $((waited - progressed)) -lt 300 ] || replan "NOT confirmed after 5 min without progress: $self: $reason. The plan has $expected_members members.
If a state transfer is still running, run this script again to keep waiting."
		pause
	done
	reason=$reason$(raft_position) #[raft_log]
	[ -z "${cluster_tables:-}" ] || reason="$reason; $expected_cluster is at seqno $position" #[manticore]
	say "" "Serving on $self: $reason."
	[ -z "$stage" ] || report_field confirmed "$self: $reason."
	note "serving on $self: $reason"
	show_content #[manticore]
}

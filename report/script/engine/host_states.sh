
# The states of the table that only a host can see.

refine_state() {
	if [ "$seen" = down ]; then note_failed_start; fi #[galera]
	case $phase.$seen in
	started.down) classify_ended_start ;;
	*.starting)
		if [ -n "$units$ask_running" ] && [ $unit_seen = down ]; then node_state=open; fi
		if [ -n "$units" ] && [ -n "$ask_transfer" ] && eval "$ask_transfer" 2>/dev/null; then note_transfer; fi #[galera]
		;;
	started.serving) if is_adopted && [ "$node_stage.$size" = join.1 ]; then node_state=foreign; fi ;; # it was bootstrapped after all #[galera]
	untouched.serving) # a start of the unit would add a second server
		if [ "$node_stage.$unit_seen" = start.down ] && [ -n "$units" ]; then node_state=foreign; fi
		;;
	esac

	is_in "$node_stage" 'form join' && is_in "$node_state" 'starting isolated' || return 0
	if has_daemon_exited; then node_state=failed; fi #[systemd incus]
	if has_snap_daemon_failed; then node_state=failed; fi #[snap]
	if is_looping; then node_state=looping; fi
}

# note_transfer follows a test that has not ruled a state transfer out.
note_transfer() {
	node_state=receiving
	ss -tn 2>/dev/null | grep -q ^State || node_state=silent reason="$reason; without the program ss (iproute2), a state transfer cannot be ruled out"
}

# has_own_manager tells whether a unit, a container engine or snapd shows the end of the server at once.
has_own_manager() { [ -n "$units$server$ask_running" ]; }

classify_ended_start() {
	if ! has_own_manager; then # a cluster manager starts it when it likes
		[ "$node_stage" != serve ] || node_state=starting
		return 0
	fi
	if is_replay_pending; then return 0; fi #[galera]
	has_run || return 0

	if [ "$node_stage" = join ] && [ ! -f "$state/failed-join" ] && can_repeat_start; then data_shape >"$state/failed-join"; fi
	node_state=changed
	if [ -f "$state/failed-join" ] && [ "$(data_shape)" = "$(cat "$state/failed-join")" ]; then node_state=failed; fi
}

# can_repeat_start: a Raft member decides nothing alone. After a reboot its log may be torn, which needs a new analysis. #[raft_log]
can_repeat_start() { [ "$(start_time 1)" = "$(cat "$state/boot" 2>/dev/null)" ]; } #[raft_log]
can_repeat_start() { false; } #[!raft_log !galera]

data_shape() { [ -z "$data" ] || shape "$(resolved "$data")"; }

# has_run tells whether the last start got as far as the files. If not, it can be repeated.
has_run() { [ -n "$(changed_files)$(overwritten)" ] || [ "$(data_shape)" != "$(cat "$state/before-start" 2>/dev/null)" ]; }

# is_looping finds a server that keeps exiting: its manager never shows it as down. One exit can be harmless,
# as when a joiner asks for an SST after a failed IST. The cause of restarts before this run may be gone.
is_looping() {
	restarts=$(count_restarts 2>/dev/null | grep -x '[0-9][0-9]*' | sed q)
	restarts_before=${restarts_before:-$restarts}
	[ "${restarts:-0}" -ge $((${restarts_before:-0} + 2)) ]
}

count_restarts() {
	for unit in $(services); do unit_property "$unit" NRestarts; done #[systemd]
	[ -z "$engine" ] || for container in $(containers); do "$engine" inspect -f '{{.RestartCount}}' "$container"; done #[containers]
	restarts_without_quorum || snap_daemon_property NRestarts #[snap]
	return 0
}

# has_unexplained_changes compares the files of a node that this script has not started. Writes without
# replication move no position, so only an observed start or stop explains a change.
has_unexplained_changes() {
	[ $started = no ] && [ "$phase" != stopping ] || return 1 # after_stop compares them
	case $node_stage.$node_state in
	start.down | start.open | start.unknown) [ "$phase" = untouched ] || return 1 ;;
	start.* | serve.* | watch.* | lost.*) return 1 ;;
	esac

	if [ "$phase" = untouched ] && [ -n "$restart_limit" ] && has_been_running; then return 1; fi
	[ -n "$(changed_files)" ]
}

# has_been_running tells whether the server was seen in a start, or without a quorum. It commits nothing there.
has_been_running() {
	[ -n "$protocol" ] || return 1
	if is_in "$node_state" 'starting isolated' || [ -f "$state/was-running" ]; then return 0; fi
	[ "$was_starting.$node_state.${active:-}" = yes.down.failed ] # the start that the analysis saw has given up
}

# note_running_server precedes the hold, which ends a restart loop.
note_running_server() {
	[ "$phase" = untouched ] && has_been_running || return 0
	[ "$allows_shutdown" = yes ] || [ -n "$restart_limit" ] || return 0
	record "$state/was-running" ''
	[ -z "$(changed_files)" ] || record "$state.unconfirmed" ''
}

# accept_running_server takes the files as the stop has left them.
accept_running_server() {
	[ -f "$state/was-running" ] || return 0
	accept_server_writes
	rm -f "$state/was-running"
}

describe_changes() {
	if is_in "$seen" 'down unknown'; then
		say "These files in $data of $self have changed since the analysis:" "$(changed_files)"
		return
	fi

	# A new analysis would be outdated as fast as this one.
	say "The server of $self runs or keeps restarting ($reason), and has written to $data since the analysis." \
		"If the next script stops for the same reason, stop that server before you collect. If it hangs in startup, kill it."
	say "Keep the order of this script's stops, or the others may form a cluster." #[galera]
	advise_dump_copy #[incus]
	[ "$seen" = silent ] || for unit in $(services); do say "systemctl stop --no-block $unit; $(kill_line "$unit")"; done #[systemd]
}


# Starting the server of a host, and repeating a start that has failed.

ready_to_start() {
	if has_lost_position; then give_up_node "The server of $self was not started again"; fi #[galera]
	[ "$checks_options" != at-start ] || require_valid_options #[systemd galera]
	if [ "$node_state" = failed ]; then prepare_repeat; fi
	if is_replay_pending; then prepare_repeat; fi #[galera]
	data_shape >"$state/before-start"
	start_time 1 >"$state/boot" #[raft_log]
	record "$state/start-command" "${plain_start:-$command}"
	is_watching=yes

	if [ "$first_stage" != start ] || is_in "$node_state" 'down open unknown'; then
		require_unused unless-started
		if [ "$first_stage" = start ] && [ -n "$restart_limit" ] && has_been_running; then accept_server_writes; fi #[raft_log]
		[ $started = yes ] || is_restore || require_space #[galera]
		startable
	fi
	prepare_start #[galera]
	if [ "$how" = starts ]; then hold_before_start; fi #[galera]
}

# require_running reacts to a server that has ended while it is waited for. A container or unit may need a moment to show up.
require_running() {
	require_started_by_manager #[pacemaker]
	has_own_manager && [ $waited -ge 4 ] || return 0
	check_members
	if [ "$reaction" = retry ]; then
		repeat_start "The server of $self has ended: $reason"
		start_waiting
	elif [ "$seen" = down ]; then
		give_up_node "The server of $self is down: $reason"
	fi
}

# repeat_start FAILURE returns once a start command has succeeded. A run makes three attempts, if it can see that each has ended.
repeat_start() {
	while [ "$reaction" = retry ] && [ $attempts -lt 3 ] && has_own_manager && [ -f "$state/start-command" ]; do
		if has_lost_position; then break; fi #[galera]
		attempts=$((attempts + 1))
		say "   $1. Attempt $attempts of 3."
		sleep 3

		check_members
		[ "$reaction" = retry ] || return 0
		waiting_how=$how waiting_run=${run:-} waiting_command=$command
		how=starts run=$state/repeat command=$(cat "$state/start-command")
		mkdir -p "$run"
		before_start
		run_logged
		how=$waiting_how run=$waiting_run command=$waiting_command

		[ $status -ne 0 ] || return 0
		check_members
	done
	give_up_node "$1"
}

# prepare_repeat adapts $command to a node whose start has failed.
prepare_repeat() {
	command=${plain_start:-$command} # the guards of the first start test files that it has changed
	for unit in $(services); do systemctl reset-failed "$unit" 2>/dev/null; done #[systemd]
	if has_daemon_exited; then command="systemctl restart --no-block ${units%% *}"; fi #[systemd incus]
	if has_snap_daemon_failed; then command="systemctl restart $(snap_daemon)"; fi #[snap]
	discard_partial_transfer #[galera]
}

# give_up_node FAILURE ends a run for a fault that concerns only this host. --ssh may continue with the others.
give_up_node() {
#[if galera]
	note_failed_transfer
	if has_lost_position; then
		failure=$(say "$1." "$(lost_position_notice "$self")$(failure_details)")
		[ -n "$stage" ] || is_joint_member "$me" || replan "$failure"
		stop_alone "$failure"
	fi
#[end]
	stop_alone "$1. Fix the cause, then run this script again.$(failure_details)"
}

stop_alone() {
	[ -z "$stage" ] || stop 8 "$1"
	if is_joint_member "$me"; then stop 1 "$1$(describe_fallback "$me")"; fi #[galera]
	stop 1 "$1"
}

# is_latest_start tells whether the current command starts the server, was begun before,
# and no later stop or start was.
is_latest_start() {
	case $how in starts | forms) [ "$(cat "$state/latest" 2>/dev/null)" = "$count" ] ;; *) false ;; esac
}

# reconcile_start succeeds if the table lets the start run again.
reconcile_start() {
	check_members
	case $node_state in
	unknown) [ ! -f "$run/done" ] ;;
	down | failed)
		[ ! -f "$run/done" ] || say "" "Step $at is repeated: the server of $self is not running ($reason)."
		rm -f "$run/done"
		;;
	*)
		if [ ! -f "$run/done" ]; then
			say "" "Step $at is not repeated: the server of $self has been started ($reason)."
			is_watching=yes
			await_start "${1:-}"
			mark_done
		fi
		return 1
		;;
	esac
}

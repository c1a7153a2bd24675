
# The plan's assumptions about a host, and its hold.

# enter_host identifies the node of this host. It does not return from tasks that need none.
enter_host() {
	reminders='' after=$given serves=no watchdog='' scratch='' one_host=no
	if [ -z "$targets$only" ] && [ "$mode" != release ] && hosts_all; then one_host=yes; fi #[containers]
	if [ -n "$targets" ] || [ $one_host = yes ]; then
		everywhere
		exit
	fi
	[ "$keep" != .local/state/lastwrite ] || keep=$HOME/$keep #[login]
	if [ "$mode" = release ]; then release_all; fi
	[ "$all_nodes" != 1 ] || only=${only:-1} #[restore]
	identify
	require_login_user #[login]
	if [ "$mode" = survey ]; then survey; fi
	[ -n "$stage" ] || say "$title" "This host is $self${data:+: its data is in $data}."
}

# is_wanted tells whether the located node is the one of --node, or none was named.
is_wanted() { [ -z "$only" ] || [ "$only" = "$which" ] || [ "$only" = "$self" ]; }

require_access() {
	case $(id -u).$(LC_ALL=C ls "$data/." 2>&1 >/dev/null) in
	[1-9]*denied*) stop 1 "Nothing was done: $(id -un) cannot read the data directory. Run this script as root:  sudo $again" ;; #[!login]
	[1-9]*denied*) stop 1 "Nothing was done: $(id -un) cannot read the data directory. Run this script as its owner." ;; #[login]
	esac
}

# reject_writing_server stops if a server runs on files that have changed. A new analysis
# would be outdated as fast as this one.
reject_writing_server() {
	case $seen in down | unknown) return 0 ;; esac
	remedy=''
	[ "$seen" = silent ] || remedy=$(for unit in $(services); do say "" "systemctl stop --no-block $unit; $(kill_line "$unit")"; done) #[systemd]
	remedy=" $(advise_dump_copy)$remedy" #[incus]
	remedy=" Keep the order of this script's stops, or the others may form a cluster.$remedy" #[galera ordered_stops]
	replan "The server of $self runs or keeps restarting ($reason), and has written to $data since the analysis.
If the next script stops for the same reason, stop that server before you collect. If it hangs in startup, kill it.$remedy"
}

# files runs a function on the files of this host's node.
files() { locate "$me" && "$@"; }

# check_members checks the only member that this host can see. With --ssh, survey_hosts calls it on all.
check_members() {
	locate "$me"
	observe
	check_member
}

check_member() {
	if is_in "$me" "$lost_nodes"; then return 0; fi #[lost_nodes]
	[ "$phase" != untouched ] || is_in "$me" "$bystanders" || require_startable #[containers]
	[ "$phase" != untouched ] || require_manager #[pacemaker]
	check_server
	reject_unplanned_survivor #[galera]
	release_serving_node #[galera !restore !replay]
	require_live_base #[live_nodes]
	if is_live && [ "$phase" = untouched ]; then require_space; fi #[live_nodes needed_space]
	check_old_server #[restore]
	[ "$phase.$seen" != started.starting ] || require_daemon #[systemd incus]
	[ "$phase.$seen" != started.isolated ] || require_snap_daemon #[snap]
	if [ "$seen" = down ] && is_replay_pending; then return 0; fi #[replay]
	if may_join_again; then return 0; fi #[galera !restore]
	if [ "$phase.$seen" = started.down ] && [ -n "$units$server$ask_running" ] && has_run; then
		replan "The server of $self went down after this script started it: $reason.$(failure_details)"
	fi
	if [ $started = yes ] || may_run_already || [ "$phase" = stopping ]; then return 0; fi # after_stop compares the files
	if [ -n "$(changed_files)" ]; then
		require_access
		reject_writing_server
		unchanged
	fi
	[ "$phase" != untouched ] || require_space #[needed_space pacemaker|restore|live_nodes]
}

# require_space stops if the state transfer to the located node would not fit. A joiner is tested at its start, so that its disk
# keeps no other node down, unless a manager starts it or the plan stops a cluster that may serve.
require_space() {
	free=$(free_space "$data")
	[ $space_check = yes ] && [ -n "$free" ] || return 0
	for need in $needed_space; do
		[ "${need%:*}" != "$which" ] || [ $((free / 1024)) -ge "${need#*:}" ] ||
			stop 1 "$self needs ${need#*:} MiB free in $data for its state transfer, and has $((free / 1024)) MiB. It was not started.
Free space there, or move old data that has before-recovery in its name to another disk. Delete no file of the database.
If the file system compresses data, add --no-space-check."
	done
}

# may_run_already tells whether the plan allows a server that this script has not started.
may_run_already() {
	if may_be_stopped; then return 0; fi #[live_nodes]
	if keeps_old_server; then return 0; fi #[restore]
	if is_managed && [ "$phase" = stopped ]; then return 0; fi #[pacemaker]
	is_in "$me" "$start_only" && ! is_in "$seen" 'down unknown' && { [ -z "$units" ] || [ $unit_seen != down ]; } && return 0 #[start_only]
	is_in "$me" "$bystanders"
}

data_shape() { [ -z "$data" ] || shape "$(resolved "$data")"; }

# has_run tells whether the last start got as far as the files. If not, it can be repeated.
has_run() { [ -n "$(changed_files)$(overwritten)" ] || [ "$(data_shape)" != "$(cat "$state/before-start" 2>/dev/null)" ]; }

# require_not_serving stops unless it is safe to stop the observed server.
require_not_serving() {
	if may_be_stopped; then return 0; fi #[live_nodes]
	if keeps_old_server; then return 0; fi #[restore]
	if [ $started = yes ] || [ "$order" = whenever ]; then return 0; fi
	[ "$seen" != silent ] || advise_dump_copy #[incus]
	case $seen in
	serving) replan "$(foreign_start)" ;;
	silent) stop 1 "The server of $self is running but does not respond, so it may be serving clients: $reason
Nothing was stopped. If it must be stopped, stop it manually, then run this script again." ;;
	starting | isolated) if [ -n "$protocol" ] && [ "$phase" = untouched ]; then : >"$run/was-running"; fi ;; #[rewritten_by_stop]
	esac
}

ready_to_start() {
	data_shape >"$state/before-start"
	if is_in "$me" "$start_only" && may_run_already; then return 0; fi #[start_only]
	require_unused unless-started
	[ $started = yes ] || require_space #[needed_space !restore]
	startable
}

# require_running stops if a server that is waited for has ended. A container or unit may
# need a moment to show up; a cluster manager starts it when it likes.
require_running() {
	reject_restart_loop #[galera_hosts]
	require_started_by_manager #[pacemaker]
	[ "$seen" = down ] && [ -n "$units$server$ask_running" ] && [ $waited -ge 4 ] || return 0
	check_member
	stop 1 "The server of $self is down: $reason. Fix the cause, then run this script again.$(failure_details)"
}

state_left() {
	if [ -n "$scratch" ]; then
		show_survey
	elif [ -n "$me" ]; then
		say "" "$self is now: $(describe_member)"
	fi
}

# is_latest_start tells whether the current command starts the server, was begun before,
# and no later stop or start was.
is_latest_start() {
	case $how in starts | forms) [ "$(cat "$state/latest" 2>/dev/null)" = "$count" ] ;; *) false ;; esac
}

# reconcile_start succeeds only if the start has left no trace.
reconcile_start() {
	check_members
	case $seen in
	unknown) [ ! -f "$run/done" ] ;; #[unobserved]
	down) rm -f "$run/done" ;;
	*)
		if [ ! -f "$run/done" ]; then
			say "" "Step $at is not repeated: the server of $self has been started ($reason)."
			await_start "${1:-}"
			mark_done
		fi
		return 1
		;;
	esac
}

# hold_server keeps the server from starting by itself, until this script or any other releases it. It takes the command that reverts the stop.
hold_server() {
	note "holding the service${1:+; to revert the stop: $1}"
	hold_units "$1" #[systemd]
	hold_containers #[containers]
	[ -z "$ask_running" ] || say "   NOTE: this script cannot hold a snap. Do not reboot or refresh it before the start step." #[snap]
	warn_manager_not_held #[pacemaker]
}

is_held() {
	if holds_units; then return 0; fi #[systemd]
	if is_container_held; then return 0; fi #[containers]
	return 1
}

hold_notice() {
	say "A held service does not start, even at a boot, until this script or a later one finishes." "To release it without that:  $again release"
}

release_holds() {
	if is_in "$which" "$lost_nodes"; then return 0; fi #[lost_nodes]
	release_units #[systemd]
	release_containers #[containers]
	true #[!systemd !containers]
}

remind_of_holds() {
	[ -z "$1" ] || say "If an earlier script stopped $(called "$1"), remove its hold there:  sh $(word "${0##*/}") --local release"
}

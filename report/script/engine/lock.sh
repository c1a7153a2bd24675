
# The lock and signals.

# The lock is the directory $state/busy. Its holder keeps a file in it open as descriptor 9,
# which its child processes inherit: if the holder is killed, they can still be found.

# start_time tells a process from another one with the same number. The boot ID alone does
# not: it stays the same when a system container restarts.
start_time() { { cat /proc/sys/kernel/random/boot_id && cut -d ' ' -f 22 "/proc/$1/stat"; } 2>/dev/null; }

# lock stops if this script already runs here. It does not fail on a full disk, where undo
# must still work.
lock() {
	await_disconnected_run #[hosts]
	stale=no
	if ! mkdir "$state/busy" 2>/dev/null && [ -d "$state/busy" ]; then
		if is_locked; then
			say "" "This script is already running on this host, as process $holder. To end that run:  kill $holder"
			exit 1
		fi
		stale=yes
	fi
	{
		start_time $$ >"$state/busy/since"
		say $$ >"$state/busy/process"
	} 2>/dev/null
	if [ $stale = yes ]; then await_orphans; fi
	if [ -f "$state/busy/process" ]; then exec 9<"$state/busy/process"; fi
}

# is_locked sets $holder to the process that has the lock, and fails if that has ended.
is_locked() {
	holder=$(cat "$state/busy/process" 2>/dev/null) && kill -0 "$holder" 2>/dev/null &&
		[ "$(cat "$state/busy/since" 2>/dev/null)" = "$(start_time "$holder")" ]
}

# await_disconnected_run waits for a step of --ssh whose connection was lost. It notices that within a minute, and completes an edit.
# A step whose heartbeat still arrives belongs to a second operator, and is not waited for.
await_disconnected_run() {
	[ -f "$state/busy/remote" ] && is_locked || return 0
	rm -f "$state/busy/beat"
	seconds=0
	while tick && is_locked && [ ! -f "$state/busy/beat" ]; do
		seconds=$((seconds + 1))
		[ $((seconds % 20)) -ne 3 ] || say "   waiting for $seconds s: the step of the last run is still running here, as process $holder"
	done
	locate "$me"
}

unlock() { rm -rf "$state/busy"; }

# await_orphans waits for the processes of a run that was killed. They may still copy or
# rename the files that this run is about to restore.
await_orphans() {
	orphans=$(users "$state/busy")
	[ -n "$orphans" ] || return 0
	say "" "A previous run was killed, and its processes are still running: $orphans" "Waiting for them to end. If one hangs, kill it."
	orphans_since=$(date +%s) reported=0
	while is_open "$state/busy"; do
		waited=$(($(date +%s) - orphans_since))
		[ $waited -lt 900 ] || stop 1 "These processes have not ended after 15 min: $(users "$state/busy")"
		if [ $waited -ge $((reported + 20)) ]; then reported=$waited && say "   waiting for $waited s"; fi
		sleep 1
	done
}

# execute runs the current command, in a subshell. Only a stop, or an edit of named files,
# inherits the lock: any other command may leave a server running, and the next run
# must not wait for that server.
execute() {
	case $how.$# in
	stops.* | edits.[1-9]* | moves.[1-9]*) ;;
	edits.0) is_restore || exec 9<&- 3<&- ;; #[galera_hosts]
	*) exec 9<&- 3<&- ;; # a server that is started without a unit would keep them open
	esac
	cd "$state" && umask "$mask" && eval "$command"
}

# begin_run takes the lock, and sets the traps of a run that changes something.
begin_run() {
	mask=$(umask) # commands make files as they would for the person
	umask 077
	if ! { mkdir -p "$state" && note "started on $(uname -n): $self, $data"; } 2>/dev/null; then
		stop 1 "Nothing was done: cannot write to $keep (disk full, or permission denied). Run as root, or use --keep DIR."
	fi
	lock
	trap on_exit EXIT
	trap interrupted INT TERM HUP PIPE
	trap stalled ALRM
	store_script
	rm -f "$state/handed-over" #[pods]
	if [ -n "$stage" ]; then end_with_connection; fi #[hosts]
}

interrupted() {
	trap '' PIPE
	stty echo <&3 2>/dev/null
	note "interrupted${1:+: $1}"
	[ $# -eq 0 ] || say "$1" #[hosts]
	[ -n "$stage" ] || say "" "Interrupted. A stop or start that was issued continues. To resume:  $again"
	exit 130
}

# on_exit never kills a stop or a start: galera_new_cluster, for one, has to reset its option.
on_exit() {
	exit_status=$?
	end_progress
	[ -z "$watchdog" ] || kill -9 "$watchdog" 2>/dev/null #[hosts]
	withdraw_permit #[galera_hosts systemd]
	case ${worker:+$how} in
	stops) ;; # the next run waits for it
	asks | waits) kill "$worker" 2>/dev/null; unlock ;;
	*) unlock ;;
	esac
	if [ $exit_status -ne 0 ] && [ -z "$stage" ] && is_held; then say "" "$(hold_notice)"; fi #[hosts]
	[ -n "$stage" ] || name_leftovers #[hosts]
	leave_pods #[pods]
	exit $exit_status
}


# The server of a node.

# A unit is held by a drop-in that lets it start only while the permit exists. The permit
# is in /run, so a reboot removes it: no server starts by itself on half-edited files.
unit_dir=/etc/systemd/system
hold_file=zz-lastwrite-hold.conf
permit=/run/lastwrite/started-by-recover.sh

# observe looks at the server of the located node. It sets $reason for the person, and $seen:
#   down      nothing runs
#   starting  it starts, stops or restarts, or another process has its files open
#   running   it runs, and there is no way to ask it more
#   silent    it runs and should answer, but does not
#   isolated  it runs without a Primary Component or a leader
#   serving   it is in a Primary Component, or has a leader
#   unknown   nothing on this host tells
# Of a serving node it also sets $size, $synced, and for Galera $history and $position.
observe() {
	seen=unknown reason='the state of the server is unknown' size=0 synced=yes history='' position=0 unit_seen=down
	if [ -n "$units" ]; then
		observe_units
	elif [ -n "$server" ]; then
		observe_container
	elif [ -n "$ask_running" ] && listed=$(eval "$ask_running" 2>/dev/null); then
		seen=down reason='the service is inactive'
		if say "$listed" | grep -qw active; then seen=running reason='the service is active'; fi
	elif [ "$protocol" = galera ]; then # a cluster manager runs it
		seen=starting reason='the cluster manager runs the server'
	fi
	if [ "$seen" = down ] && [ -z "$server" ] && [ -n "$data" ] && open_by=$(users "$data") && [ -n "$open_by" ]; then
		seen=starting reason="$reason; the data directory is open in process $open_by"
	fi
	# A query would start a stopped server through its socket unit.
	case $protocol.$seen in
	galera.starting | galera.running) observe_galera ;;
	incus.starting | incus.running) if [ -z "$units" ] || [ $unit_seen != down ]; then observe_incus; fi ;;
	esac
}

# unit_property prints a property of a systemd unit.
unit_property() {
	property=$(systemctl show -p "$2" "$1" 2>/dev/null)
	say "${property#*=}"
}

# services prints the service units of the located node under their real names.
services() {
	[ -n "$units" ] || return 0
	for service in $(eval "systemctl show -p Id $units" 2>/dev/null); do
		service=${service#Id=}
		case $service in *.service) [ "$(unit_property "$service" LoadState)" = not-found ] || say "$service" ;; esac
	done
}

observe_units() {
	seen=down reason="systemd has no unit $units"
	for unit in $(services); do
		active=$(unit_property "$unit" ActiveState)
		case $active.$(unit_property "$unit" Job) in
		active.* | reloading.*) seen=running ;;
		inactive. | failed. | inactive.0 | failed.0) [ "$seen" = down ] || continue ;;
		*) [ "$seen" != running ] || continue; seen=starting ;;
		esac
		reason="$unit is $active ($(unit_property "$unit" SubState))"
	done
	unit_seen=$seen
}

observe_container() {
	listed=$(list_users 2>/dev/null) || return 0
	seen=down reason='no container or pod is running'
	if [ -n "$listed" ]; then seen=running reason="${listed%% *} is running"; fi # a pod's readiness follows its name
}

# limited SECONDS LINE [ARGUMENT] runs a command line that may hang.
limited() {
	if command -v timeout >/dev/null; then timeout "$1" sh -c "$2" sh "${3:-}"; else sh -c "$2" sh "${3:-}"; fi </dev/null
}

# observe_incus asks Incus or LXD. Its global database answers only through a leader.
observe_incus() {
	reply=$(limited 10 "$ask_sql" 'SELECT count(*) FROM nodes' 2>&1)
	query_status=$?
	if [ $query_status -eq 124 ]; then waited=$((${waited:-0} + 10)); fi
	case $query_status in
	0) ;;
	126 | 127)
		seen=silent reason=$reply
		return
		;;
	*)
		if [ "$seen" = running ]; then seen=isolated; fi
		reason="$reason; its database has no leader"
		return
		;;
	esac
	seen=serving size=1 reason='its database has a leader'
	if [ "$expected_members" -gt 1 ]; then
		size=$(limited 30 "$ask_members --format csv" 2>/dev/null | grep -c -e ,ONLINE, -e ,EVACUATED,)
		reason="$reason; members online: $size"
	fi
}

# is_complete tells whether the observed server is in the cluster that the plan expects.
is_complete() {
	[ "$seen" = running ] && [ -z "$protocol" ] && return 0
	[ "$seen" = serving ] && [ $synced = yes ] && [ "$size" -ge "$expected_members" ]
}

# require_running stops if a server that is waited for has ended. A container or unit may
# need a moment to show up; Kubernetes and cluster managers start it when they like.
require_running() {
	if [ "$seen" = down ] && [ $pods = no ] && [ -n "$units$server$ask_running" ] && [ $waited -ge 4 ]; then
		[ -n "$protocol" ] || stop 4 "The server of $self was started, and is down again: $reason. Analyze again, and use the new script.$(log_excerpt)"
		stop 1 "The server of $self is down: $reason. Fix the cause, then run this script again.$(log_excerpt)"
	fi
}

start_waiting() { waited=0 reported=-16; }

# pause waits before the next look at the server, and shows why every 20 seconds.
pause() {
	if [ $waited -ge $((reported + 20)) ]; then
		say "   waiting for $waited s: $reason$(latest_log_line)$(quorum_failure)"
		reported=$waited
	fi
	sleep 2
	waited=$((waited + 2))
}

# report_progress runs beside a command that may take long.
report_progress() {
	exec 9<&- # it changes nothing, so the next run need not wait for it
	seconds=0
	while command -p sleep 1 >/dev/null 2>&1 && kill -0 $$ 2>/dev/null; do
		seconds=$((seconds + 1))
		if [ $((seconds % 20)) -eq 10 ]; then say "   running for $seconds s$(latest_log_line)$(quorum_failure)"; fi
	done
}

end_progress() {
	[ -n "$reporter" ] || return 0
	{ kill -9 "$reporter" && wait "$reporter"; } 2>/dev/null
	reporter=''
}

# journal prints the last lines that the server has logged, without control characters.
journal() {
	for unit in $(services); do journalctl -q -u "$unit" -n "$1" -o cat --no-pager 2>/dev/null; done | tr -d '\000-\011\013-\037\177' | cut -c 1-200
}

latest_log_line() { journal 1 | sed -n '1s/^/; last log line: /p'; }

log_excerpt() {
	errors=$(journal 60 | grep -i 'error' | tail -n 3 | sed 's/^/    /')
	if [ -n "$errors" ]; then say "" "The last errors in its log:" "$errors"; fi
}

flush_notes() { sync "$keep" "$keep/$id" "$state" "$state/started" "$state/latest" "$state/finished" "$state/launched" "${run:-$state}" 2>/dev/null; }

# hold_units keeps the units from starting or restarting by themselves. Whether they are
# enabled stays as it is.
hold_units() {
	[ "$order" != whenever ] || return 0
	hold_containers
	if [ -z "$units$server" ]; then warn_not_held; fi
	[ -n "$units" ] || return 0
	rm -f "$permit"
	for unit in $(services); do
		grep -qsxF -e "$unit" "$state/held" || say "$unit" >>"$state/held"
		grep -qs "^$unit " "$state/enabled" || say "$unit $(unit_property "$unit" UnitFileState)" >>"$state/enabled"
		(umask 022 && mkdir -p "$unit_dir/$unit.d" &&
			say "# Written by lastwrite's recover.sh, which removes it when it finishes." \
				"[Unit]" "AssertPathExists=$permit" "[Service]" "Restart=no" >"$unit_dir/$unit.d/$hold_file") ||
			stop 1 "$unit cannot be held: $unit_dir is not writable. Run this script as root."
		flush "$state/held" "$unit_dir/$unit.d"
	done
	if [ -s "$state/held" ]; then systemctl daemon-reload; fi
}

# warn_not_held names the servers that can still start by themselves.
warn_not_held() {
	if [ -n "$ask_running" ]; then
		say "   NOTE: this script cannot hold a snap. Do not reboot or refresh it before the start step."
	elif [ "$protocol" = galera ]; then
		say "   NOTE: this script cannot hold a Pacemaker that is off. If it is, do not start it or reboot before the bootstrap step."
	fi
}

permit_start() {
	for unit in $(services); do
		if [ -f "$unit_dir/$unit.d/$hold_file" ]; then mkdir -p "${permit%/*}" && : >"$permit"; fi
	done
}

# release_units removes the hold, also one that an earlier script has left.
release_units() {
	release_containers
	reload=no
	if [ -s "$state/held" ]; then reload=yes; fi
	for unit in $(services); do
		[ -f "$unit_dir/$unit.d/$hold_file" ] || continue
		rm -f "$unit_dir/$unit.d/$hold_file" "$permit"
		rmdir "$unit_dir/$unit.d" 2>/dev/null
		reload=yes
	done
	if [ $reload = yes ]; then systemctl daemon-reload; fi
	if [ -n "$state" ]; then rm -f "$state/held"; fi
}

release_all() {
	[ "$(id -u)" = 0 ] || [ -w "$unit_dir" ] || stop 1 "Nothing was done. Run this script as root:  sudo $again release"
	for member in $(each=number && nodes); do
		state=$keep/$id/$member
		locate "$member"
		release_units
	done
	say "The service can start again, also by itself at a boot. Nothing was started."
}

# check_units warns of a unit that would not start at the next boot, or is not as it was.
check_units() {
	[ -n "$launched" ] && [ -f "$state/enabled" ] || return 0
	while read -r unit before; do
		now=$(unit_property "$unit" UnitFileState)
		if [ "$now" != "$before" ]; then say "NOTE: $unit was $before before the recovery, and is $now now."; fi
		if [ "$now" = disabled ] && [ "$(unit_property "$unit" ActiveState)" = active ] && [ "${unit#*@}" = "$unit" ]; then
			say "NOTE: $unit is disabled, and will not start at the next boot. To change that:  systemctl enable $unit"
		fi
	done <"$state/enabled"
}

# never_ready tells whether a unit has been started, and has not become active since.
never_ready() {
	case $(unit_property "$1" ActiveState) in
	activating) true ;;
	deactivating) [ "$(unit_property "$1" ActiveEnterTimestampMonotonic)" -lt "$(unit_property "$1" InactiveExitTimestampMonotonic)" ] 2>/dev/null ;;
	*) false ;;
	esac
}

# kill_line prints the command that kills a unit's server. With KillMode=process its other
# processes are meant to survive: those of Incus include virtual machines.
kill_line() {
	if [ "$(unit_property "$1" KillMode)" = process ]; then say "systemctl kill --kill-who=main -s KILL $1"; else say "systemctl kill -s KILL $1"; fi
}

# stop_hung_units ends servers that hang in startup. One that waits for a quorum ignores
# SIGTERM, and systemctl stop would wait for it as long as TimeoutStopSec allows.
stop_hung_units() {
	for hung in $(services); do
		never_ready "$hung" || continue
		say "   $hung has not finished starting. Asking it to stop."
		systemctl stop --no-block "$hung"
		for _ in 1 2 3 4 5 6 7 8 9 10; do
			if never_ready "$hung"; then sleep 1; fi
		done
		never_ready "$hung" || continue
		say "   It ignores SIGTERM, which is usual while a server waits for a quorum." "$(kill_line "$hung")"
		if [ $yes = no ]; then
			ask "   [Enter] kill it   [q] quit:"
			[ -z "$answer" ] || stop 5 "$hung still hangs. Run this script again to continue."
		fi
		note "\$ $(kill_line "$hung")"
		eval "$(kill_line "$hung")"
	done
}

# explain_running_server ends the script if a running server is the reason why no data
# directory is as it was analysed.
explain_running_server() {
	for member in $present; do
		locate "$member"
		observe
		case $seen in
		serving) report_foreign_start ;;
		starting | running | isolated)
			[ $unit_seen != down ] || continue
			stop 4 "Nothing was done: the service is running or keeps restarting here ($reason), and has written to $data since the analysis.
Stop it on every host where it is not serving, then analyze again. If it hangs in startup, kill it:
$(for unit in $(services); do say "systemctl stop --no-block $unit; $(kill_line "$unit")"; done)"
			;;
		silent) stop 4 "Nothing was done: a server is running here, does not respond, and has written to $data since the analysis: $reason" ;;
		esac
	done
}

# report_foreign_start ends the script on a host whose server is up without its doing.
report_foreign_start() {
	verify_history
	if [ "$mode" = survey ]; then finish "survey: foreign"; fi
	up="The server on this host is up ($reason). This script did not start it, and has changed nothing here."
	if is_complete; then
		if [ $checksums = yes ]; then launched=$member && show_checksums; fi
		finish "$up"
	fi
	if [ -n "$stage" ] && [ "$stage" != end ]; then finish "$up"; fi
	stop 4 "$up
The cluster is not complete: the plan has $expected_members members.$(foreign_warning)"
}

foreign_warning() {
	if [ "$base" != 0 ]; then say "" "If $(named "$base") is not among them, NEVER start it: joining may overwrite its data. Analyze again."; fi
}

# confirm waits until the server of the located node is in the expected cluster. While
# other hosts still have steps to do, a part of that cluster is enough.
confirm() {
	start_waiting
	while observe && verify_history && ! is_complete; do
		if [ "$seen" = unknown ]; then
			say "" "NOT confirmed: this script cannot query the server of $self. Check it manually."
			return
		fi
		if [ -n "$earlier$queued" ] && [ "$seen" = serving ] && [ $synced = yes ] && { [ "$protocol" = galera ] || [ $waited -ge 30 ]; }; then
			partial=yes
			say "" "$self is up: $reason. The plan has $expected_members members."
			if [ $started = no ]; then say "This script did not start it.$(foreign_warning)"; fi
			return
		fi
		require_running
		if [ -n "$earlier$queued" ] && [ $waited -ge 30 ] && [ "$seen" != serving ]; then # it has no quorum without them
			earlier=$earlier$queued queued='' last=$at at=$((at + 1))
			others
		fi
		[ $waited -lt 300 ] || stop 1 "NOT confirmed after 5 min: $self: $reason. The plan has $expected_members members. Run this script again to keep waiting."
		pause
	done
	say "" "Confirmed on $self: $reason."
	note "confirmed on $self: $reason"
}

# show_state ends the output of --status.
show_state() {
	say ""
	for member in $launched; do
		locate "$member"
		observe
		say "The server of $self now: $seen ($reason)."
	done
	if [ -f "$state/finished" ]; then say "This script finished here at $(cat "$state/finished")."; fi
}

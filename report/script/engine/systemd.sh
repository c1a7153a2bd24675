
# systemd: observing, holding and releasing units.

# A unit is held by a drop-in that lets it start only while the permit exists. The permit
# is in /run, so a reboot removes it: no server starts by itself on half-edited files.
unit_dir=/etc/systemd/system
hold_file=zz-lastwrite-hold.conf
permit=/run/lastwrite/started-by-recover.sh

# read_property UNIT NAME sets $property to that of a systemd unit.
read_property() {
	property=$(systemctl show -p "$2" "$1" 2>/dev/null)
	property=${property#*=}
}

unit_property() { read_property "$1" "$2"; say "$property"; }

# find_services sets $service_units to the located node's, under their real names. Only the instances of a template come and go.
find_services() {
	service_units=''
	[ -n "$units" ] || return 0
	if [ "$which" = "$me" ] && [ -n "${known_services:-}" ] && [ "$units" = "${units#*@}" ]; then service_units=$known_services && return; fi

	for unit_id in $(eval "systemctl show -p Id $units" 2>/dev/null); do
		case $unit_id in *.service) ;; *) continue ;; esac
		read_property "${unit_id#Id=}" LoadState
		[ "$property" = not-found ] || service_units="$service_units ${unit_id#Id=}"
	done
}

services() { find_services; for unit_id in $service_units; do say "$unit_id"; done; }

# starting_units prints the units that can start the server: its own, or the one that starts its container.
starting_units() {
	services
	[ -z "$engine" ] || [ -z "${container_unit:-}" ] || [ "$(unit_property "$container_unit" LoadState)" = not-found ] || say "$container_unit" #[containers]
}

observe_units() {
	if ! listed=$(eval "systemctl show -p Id $units" 2>/dev/null) || [ "$listed" = "${listed#Id=}" ]; then
		query_failed "systemctl show $units"
		unit_seen=$seen
		return 0
	fi
	seen=down reason="systemd has no unit $units"
	find_services
	for unit in $service_units; do
		read_property "$unit" ActiveState && active=$property
		read_property "$unit" Job
		case $active.$property in
		active.* | reloading.*) seen=running ;;
		inactive. | failed. | inactive.0 | failed.0) [ "$seen" = down ] || continue ;;
		inactive.* | failed.* | *activating.*) [ "$seen" != running ] || continue; seen=starting ;;
		*) query_failed "systemctl show $unit" && break ;;
		esac
		reason="$unit is $active"
		if [ "$seen" != down ]; then read_property "$unit" SubState && reason="$reason ($property)"; fi
	done
	unit_seen=$seen
}

# server_log LINES [FILTER] prints the last lines that the server has logged, without control characters. The filter gets each log by itself.
server_log() {
	{
		for unit in $(services); do journalctl -q -u "$unit" -n "$1" -o cat --no-pager | "${2:-cat}"; done
#[if galera]
		error_log=$(eval "$ask_peers" | sed -n 's/^--log[-_]error=//p' | tail -n 1)
		[ -z "$error_log" ] || (cd "$data" && [ -f "$error_log" ] && tail -n "$1" -- "$error_log" | "${2:-cat}")
#[end]
	} 2>/dev/null | tr -d '\000-\011\013-\037\177' | cut -c 1-200
}

latest_log_line() {
	{
		server_log 1
		container_log #[containers]
	} | sed -n '$s/^/; last log line: /p'
}

start_errors() { { server_log 200 | grep 'No space left' | tail -n 1; server_log 5000 select_start_errors; } | awk '!is_printed[$0]++'; }

log_excerpt() {
	errors=$(start_errors | sed 's/^/    /')
	if [ -n "$errors" ]; then say "" "The errors of its start:" "$errors"; fi
}

# hold_units keeps the units from starting or restarting by themselves. Whether they are
# enabled stays as it is. With an argument, the stop masks them, which is recorded.
hold_units() {
	[ -n "$(starting_units)" ] || return 0
	rm -f "$permit"
	note_startup_unit #[incus]
	for unit in $(starting_units); do
		[ -z "$1" ] || [ -z "$units" ] || { mkdir -p "$keep/masks" && : >"$keep/masks/$unit"; } || stop 1 "Cannot write to $keep. Is the disk full?"
		(umask 022 && mkdir -p "$unit_dir/$unit.d" &&
			say "# Written by lastwrite's recover.sh, which removes it when it finishes." \
				"[Unit]" "AssertPathExists=$permit" "[Service]" "Restart=no" >"$unit_dir/$unit.d/$hold_file") ||
			stop 1 "$unit cannot be held: $unit_dir is not writable. Run this script as root."
		flush "$keep/masks" "$unit_dir/$unit.d"
	done
	systemctl daemon-reload || stop 1 "The service is not held: systemctl daemon-reload has failed. Fix the cause, then run this script again."
}

holds_units() {
	for unit in $(starting_units); do
		if [ -f "$unit_dir/$unit.d/$hold_file" ] || [ -f "$keep/masks/$unit" ]; then return 0; fi
	done
	return 1
}

# has_own_mask tells whether a script has masked a unit. Scripts of earlier releases did not record that, but held the unit too.
has_own_mask() { [ -f "$keep/masks/$1" ] || { [ -f "$unit_dir/$1.d/$hold_file" ] && grep -qs '^systemctl unmask' "$keep"/*/*/*/back; }; }

unmask_unit() {
	has_own_mask "$1" || return 0
	eval "systemctl unmask $units" >/dev/null 2>&1 || stop 1 "$1 is still masked. Run:  systemctl unmask $units"
	rm -f "$keep/masks/$1"
}

require_unmasked() {
	for unit in $(services); do
		[ "$(unit_property "$unit" LoadState)" != masked ] || has_own_mask "$unit" ||
			stop_alone "$unit is masked, and not by a recovery script. To allow its start on $self:  systemctl unmask $unit"
	done
}

# list_instances prints the units such as mariadb@a that run or are enabled. Percona bootstraps its own server with mysql@bootstrap.
list_instances() {
	running=$(systemctl list-units --plain --no-legend --state=active,activating 'mariadb@*.service' 'mysql*@*.service') || return
	say "$running" "$unit_dir"/*.wants/*@*.service | while read -r listed_unit; do
		listed_unit=${listed_unit%%.service*} && listed_unit=${listed_unit##*/}
		case $listed_unit in *@bootstrap) ;; mariadb@* | mysql@* | mysqld@*) say "$listed_unit" ;; esac
	done
}

# require_package_unit covers the plans whose inputs did not show an instance: bare copies, and backups. The steps would leave it
# running, and start a second server. Without analyzed files, only an enabled unit shows that the package's server is meant.
require_package_unit() {
	[ -n "$units" ] || return 0
	instances=$(list_instances) || stop 1 "Nothing was done: the units of $self are unknown, because systemctl list-units has failed."

	for instance in $instances; do
		case $instance in mariadb@*) group_suffix=.${instance#*@} ;; *) group_suffix=@${instance#*@} ;; esac
		instance_data=$(my_print_defaults --defaults-group-suffix="$group_suffix" mysqld server mariadb mariadbd 2>/dev/null | sed -n 's/^--datadir=//p' | tail -n 1)

		# An instance whose directory is unknown may have this one.
		if [ "$instance_data" != "${instance_data#/}" ] && [ "$(resolved "$instance_data")" != "$(resolved "$data")" ]; then
			if [ -n "$analyzed" ] || [ "$(unit_property "$(services | sed q)" UnitFileState)" = enabled ]; then continue; fi
		fi
		stop 1 "Nothing was done: $self has the instance $instance${instance_data:+, with its data in $instance_data}, and this script handles only the unit of the package.
For the steps of an instance, run lastwrite collect, and type them. If the package's server is meant, disable and stop the instance."
	done
}

permit_start() {
	require_unmasked
	for unit in $(starting_units); do
		unmask_unit "$unit"
		if [ -f "$unit_dir/$unit.d/$hold_file" ]; then mkdir -p "${permit%/*}" && : >"$permit"; fi
	done
}

release_units() {
	reset_socket #[incus]
	for unit in $(starting_units); do
		[ "$mode.$phase" = go.stopped ] || unmask_unit "$unit" # the plan leaves that node down
		[ -f "$unit_dir/$unit.d/$hold_file" ] || [ "$phase" != untouched ] || continue # an interrupted release may lack the reload
		rm -f "$unit_dir/$unit.d/$hold_file" "$permit" || stop 1 "The hold of $unit cannot be removed. Run this script as root."
		rmdir "$unit_dir/$unit.d" 2>/dev/null
		sync "$unit_dir" "$unit_dir/$unit.d" 2>/dev/null
		systemctl daemon-reload
	done
}

# reset_socket clears the failure that a hold causes: a waiting client makes the socket ask for the daemon until it hits its trigger limit.
reset_socket() {
	[ -z "$units" ] || [ "$(unit_property "${units%%.*}.socket" Result)" != trigger-limit-hit ] || systemctl reset-failed "${units%%.*}.socket"
}

# note_startup_unit remembers whether the unit is active that shuts the instances down with the host.
# It requires the daemon's socket, so the stop of that ends it.
note_startup_unit() {
	startup=${units%%.*}-startup.service
	if [ "$(unit_property "$startup" SubState)" = exited ]; then say "$startup" >"$state/startup-unit"; fi
}

# restore_startup_unit also starts an enabled one: the operator may have stopped the daemon before this script.
restore_startup_unit() {
	startup=${units%%.*}-startup.service
	[ $started = yes ] && { [ -s "$state/startup-unit" ] || [ "$(unit_property "$startup" UnitFileState)" = enabled ]; } || return 0
	systemctl start --no-block "$startup" || say "NOTE: run this, or the next shutdown will not stop the instances:  systemctl start $startup"
}

# check_units warns of a running unit that would not start at the next boot.
check_units() {
	for unit in $(services | grep -v @); do
		[ "$(unit_property "$unit" UnitFileState).$(unit_property "$unit" ActiveState)" != disabled.active ] ||
			say "NOTE: $unit is disabled, and will not start at the next boot. To change that:  systemctl enable $unit"
	done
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
		if has_no_quorum; then kill_isolated_daemon; continue; fi #[incus]
		never_ready "$hung" || continue
		if [ "$relay" != --agreed ]; then
			systemctl stop --no-block "$hung"
			[ $was_starting = yes ] || for _ in 1 2; do if never_ready "$hung"; then sleep 1; fi; done #[!galera]
			never_ready "$hung" || continue
			say "   $hung has not finished starting. A server that waits for a quorum ignores a stop." "$(kill_line "$hung")"
		fi

		confirm_kill
		kill_unit "$hung"
	done
}

confirm_kill() {
	if [ $stepwise = yes ] && [ -n "$relay" ]; then relay_question 6 ''; elif asks_each; then agree_to_kill; fi
	[ $stepwise = no ] || check_members # the prompt may have been open for a long time
}

kill_unit() {
	note "\$ $(kill_line "$1")"
	eval "$(kill_line "$1")"
}

agree_to_kill() {
	ask "   [Enter] kill it   [q] quit:"
	agrees || stop 5 "The server still hangs. Run this script again to continue."
}


# A host, and its hold.

# enter_host identifies the node of this host. It does not return from tasks that need none.
enter_host() {
	reminders='' after=$given serves=no watchdog='' scratch='' one_host=no
	PATH=$PATH:/usr/sbin:/sbin:/snap/bin # a plain su, sudo or ssh may leave these out
	read_bootstrap #[galera]
	if [ -z "$targets$only" ] && [ "$mode" != release ] && hosts_all; then one_host=yes; fi #[containers]
	if [ -n "$targets" ] || [ $one_host = yes ]; then
		everywhere
		exit
	fi
	[ "$keep" != .local/state/lastwrite ] || keep=$HOME/$keep #[login]
	if [ "$mode" = release ]; then release_all; fi
	if is_restore && [ "$all_nodes" = 1 ]; then only=${only:-1}; fi #[galera_hosts]
	if [ "$all_nodes" = 1 ] && locate 1 && [ -z "$analyzed" ]; then only=${only:-1}; fi # a restore knows no file of its host #[raft_log]
	[ "$mode" = show ] || require_tools
	notice_other_run
	identify
	if [ "$mode" = open-record ]; then open_record; exit; fi #[galera]
	find_services && known_services=$service_units #[systemd]
	if [ "$mode" = survey ]; then trap report_member EXIT; fi
	enter_fallback #[galera]
	require_login_user #[login]
	require_client #[manticore]
	if [ "$mode" = survey ]; then survey; fi
	if [ "$mode" = leftovers ]; then name_leftovers; exit 0; fi
	if is_in "$mode$stage" 'go status'; then trap name_leftovers EXIT; fi

	host_line="This host is $self${data:+: its data is in $data}."
	if [ "$mode" = identify ]; then finish "$host_line"; fi
	[ -n "$stage" ] || say "$title" "$host_line"
}

# is_wanted tells whether the located node is the one of --node, or none was named.
is_wanted() { [ -z "$only" ] || [ "$only" = "$which" ] || [ "$only" = "$self" ]; }

require_access() {
	case $(id -u).$(LC_ALL=C ls "$data/." 2>&1 >/dev/null) in
	[1-9]*denied*) stop 1 "Nothing was done: $(id -un) cannot read the data directory. Run this script as root:  sudo $again" ;; #[!login]
	[1-9]*denied*) stop 1 "Nothing was done: $(id -un) cannot read the data directory. Run this script as its owner." ;; #[login]
	esac
}

# files runs a function on the files of this host's node.
files() { locate "$me" && "$@"; }

# check_members checks the only member that this host can see. With --ssh, survey_hosts calls it on all.
check_members() {
	locate "$me"
	check_member
	require_live_base #[galera]
}

# check_ahead stops before the first change if a later step would fail. Except for its programs and options, a joiner is tested
# when its turn comes, so that it keeps no other node down.
check_ahead() {
	if is_restore; then require_own_restore; fi #[galera]
	[ "$phase" = untouched ] && [ "$first_stage" != lost ] || return 0
	require_manager #[pacemaker]
	require_package_unit #[systemd galera]
	require_galera_programs #[systemd galera]
	[ "$checks_options" != first ] || require_valid_options #[systemd galera]
	if is_in "$first_stage" 'serve watch' || is_in "$me" "$joiners"; then return 0; fi

	require_startable #[containers]
	is_joint_member "$me" || require_unmasked #[systemd galera]
	check_old_server #[galera]
	[ "$first_stage" = start ] || is_joint_member "$me" || require_space #[galera]
}

state_left() {
	if [ -n "$scratch" ]; then
		show_survey
	elif [ -n "$me" ]; then
		say "" "$self is now: $(describe_member)"
	fi
}

# hold_server keeps the server from starting by itself, until this script or any other releases it. It takes the command that reverts the stop.
hold_server() {
	if [ "$phase" = untouched ] && [ -f "$state/held" ] && is_held; then return 0; fi
	[ -z "$1" ] || note "to revert the stop: $1"
	hold_units "$1" #[systemd]
	hold_containers #[containers]
	if is_held; then note "holding the service"; fi
	[ -z "$ask_running" ] || stop_disables_snap || say "   NOTE: $(snap_notice)" #[snap]
	warn_manager_not_held #[pacemaker]
}

# hold_early is the stage that precedes the first stop on any host.
hold_early() {
	[ "$phase" = untouched ] || return 0
	check_members
	note_running_server
	write_record
	hold_server "$1"
	record "$state/held" ''
}

is_held() {
	if holds_units; then return 0; fi #[systemd]
	if is_container_held; then return 0; fi #[containers]
	if stop_disables_snap && [ "$phase" = stopped ]; then return 0; fi #[snap]
	return 1
}

# hold_notice promises no hold where this script has none to set, as under Pacemaker.
hold_notice() {
	(select_probe 1 && snap_notice) #[snap]
#[if systemd|containers]
	say "A held service does not start, even at a boot, until this script or a later one finishes." "To release it without that:  $again release"
#[end]
	return 0
}

release_holds() {
	[ "$first_stage" != lost ] || return 0
	rm -f "$state/held"
	release_units #[systemd]
	release_containers #[containers]
}

remind_of_holds() {
	[ -z "$1" ] || say "If an earlier script stopped $(called "$1"), remove its hold there:  sh $(word "${0##*/}") --local release"
}


# Incus and LXD.

# observe_server asks Incus or LXD. Its global database answers only through a leader.
observe_server() {
	[ -z "$units" ] || [ $unit_seen != down ] || return 0
	if has_daemon_exited; then reason="$reason; its daemon has exited" && return; fi #[systemd]
	choose_query_limit || return 0

	# SQL makes a daemon panic that has not opened its database. Only the public API refuses requests
	# until then (lxc/incus cmd/incusd/daemon.go createCmd, api_internal.go internalSQLPost).
	if [ $unit_seen != running ]; then
		ask_daemon 'its API does not answer' $query_limit "${ask_members%% *} query --force-local /1.0" || return 0
	fi

	ask_daemon 'its database has no leader' $query_limit "$ask_sql" 'SELECT count(*) FROM nodes' || return 0
	seen=serving size=1 reason='its database has a leader'
	if [ "$expected_members" -gt 1 ]; then
		reply=$(limited 30 "$ask_members --format csv" 2>/dev/null)
		size=$(printf '%s\n' "$reply" | grep -c -e ,ONLINE, -e ,EVACUATED,)
		# The roles of one member can take several lines.
		reply=$(printf '%s\n' "$reply" | awk -F, '$2 ~ /^https:/ { name = $1 } /,(OFFLINE|BLOCKED),/ { printf " %s", name }')
		reason="$reason; members online: $size${reply:+; not online:$reply}"
	fi
}

# choose_query_limit sets the seconds for an answer, which a daemon without a leader uses up. It fails if no answer would change the next step.
choose_query_limit() {
	query_limit=10
	[ -n "$stage" ] || [ "$mode" = survey ] || return 0
	[ "$stage" != hold ] || return 1

	case $phase.$first_stage in
	untouched.start | untouched.watch) return 1 ;;
	started.*) [ "$mode" != survey ] || [ -f "$state/finished" ] || query_limit=1 ;;
	*) [ $lacked_quorum = no ] || query_limit=1 ;; # an election since the analysis would also have changed its files
	esac
}

# save_dump copies db.bin before this script signals the daemon, which may precede the command of the step.
# A lost host is stopped in any case.
save_dump() {
	eval "${dump_copy:-}" || [ "$order" = whenever ] ||
		stop 1 "The server of $self was not stopped: that would overwrite db.bin, which cannot be copied. Is the disk full?"
}

# require_analyzed_package names the flag if LXD is installed here in another way than the plan assumes. A copy of "database" does not show the way.
require_analyzed_package() {
	[ ! -d "${data:-/}" ] || return 0
	case $data in
	/var/snap/lxd/*) actual=/var/lib/lxd flag=systemd ;;
	/var/lib/lxd/*) actual=/var/snap/lxd/common/lxd flag=snap ;;
	*) return 0 ;;
	esac
	[ ! -d $actual/database ] || stop 4 "LXD on this host has its data in $actual, not in $data. Write the script again, and add:  --host $flag"
}

advise_dump_copy() { say "A stop overwrites db.bin. Copy it first:" "${dump_copy:-}"; }

# has_daemon_exited tells whether only "waitready" is left of a start. It keeps the unit activating for ten minutes.
has_daemon_exited() {
	[ -n "$units" ] && [ "$(unit_property "${units%% *}" SubState).$(unit_property "${units%% *}" MainPID)" = start-post.0 ]
}
#[if systemd]

# has_no_quorum needs both the analysis and the last observation: one slow answer proves nothing.
has_no_quorum() { [ "$lacked_quorum.$seen" = yes.isolated ] && ! never_ready "$hung"; }

# kill_isolated_daemon follows save_dump. Such a daemon commits nothing, and its shutdown would only wait for a leader.
kill_isolated_daemon() {
	[ "$relay" = --agreed ] || say "   $hung has no quorum, and its stop would wait for one." "$(kill_line "$hung")"
	confirm_kill
	has_no_quorum || return 0

	systemctl stop --no-block "$hung"
	kill_unit "$hung"
}
#[end]

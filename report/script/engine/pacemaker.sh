
# Pacemaker.

is_managed() { [ -z "$units$server" ] && [ "$protocol" = galera ]; }

# is_started_by_manager tells whether Pacemaker starts this host's server, after a step on another host.
is_started_by_manager() { [ -z "$launched" ] && is_managed; }

manager_may_start() { is_managed && [ "$phase" = stopped ]; }

# is_manager_off: status 102 is "not connected".
is_manager_off() {
	crm_resource --list >/dev/null 2>&1
	[ $? -eq 102 ]
}

# require_manager stops before the first change if no step could start the server.
require_manager() {
	is_managed || return 0
	[ "$forms" = no ] || command -v pcs >/dev/null || command -v crm >/dev/null || stop 1 "$self is unchanged: it has neither pcs nor crm."
	is_manager_off || return 0

	[ "$forms" = yes ] ||
		stop 1 "$self is unchanged: Pacemaker is off there. If a step edits its files, first ban the resource from it on another node (crm_resource --ban).
Then run on $self:  systemctl start pacemaker"
	[ "$(systemctl show -p LoadState pacemaker.service 2>/dev/null)" = LoadState=loaded ] ||
		stop 1 "$self is unchanged: Pacemaker is off, and pacemaker.service is masked or missing. Correct that, but do not start it yet."
}

warn_manager_not_held() {
	is_managed && is_manager_off || return 0
	say "   NOTE: Pacemaker is off, and cannot be held. The bootstrap step starts it. Do not start it or reboot before that."
}

# start_manager starts Pacemaker for the bootstrap. All files are edited by now, so its agent elects this node.
start_manager() {
	is_managed && [ "$how" = forms ] || return 0
	record "$state/needs-managers" ''
	is_manager_off || return 0

	say "   Pacemaker is off. Starting it."
	[ -n "$stage" ] || say "   Run this on all other nodes now:  systemctl start pacemaker"
	note "\$ systemctl start pacemaker"
	systemctl start pacemaker || stop 1 "Pacemaker does not start on $self. Fix the cause, then run this script again."

	for _ in $(seq 150); do
		if [ "$(crm_node --quorum 2>/dev/null)" = 1 ]; then return 0; fi
		sleep 2
	done
	stop 1 "Pacemaker has no quorum after 5 min. Start it on the other nodes, then run this script again."
}

# start_other_managers NODES follows start_manager. Any earlier, their quorum could fence the bootstrap node.
start_other_managers() {
	[ ! -f "$scratch/managers" ] && as_root "$base" "test -f $(word "$keep/$id/$base/needs-managers")" </dev/null || return 0
	for peer in $1; do
		if is_in "$peer" "$(nodes_at lost)"; then continue; fi
		as_root "$peer" 'systemctl start --no-block pacemaker' </dev/null
	done
	: >"$scratch/managers"
}

# require_started_by_manager ends the wait for a server that has exited, or that the agent does not start.
require_started_by_manager() {
	if ! is_managed || [ "$seen" != down ]; then last_seen_at=$waited; return; fi
	[ $((waited - ${last_seen_at:-0})) -lt 300 ] ||
		stop 1 "No server has run on $self for 5 min. Look for failed actions in crm_mon -1, then run this script again."
}

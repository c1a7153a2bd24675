
# Galera: probing the ports of peers, and following a node until it serves.

# peers prints HOST PORT for each address in the server's wsrep_cluster_address.
peers() {
	server_options=$(eval "$ask_peers" 2>/dev/null)
	port=$(say "$server_options" | sed -n 's/^--wsrep[-_]provider[-_]options=.*base_port *= *\([0-9][0-9]*\).*/\1/p' | tail -n 1)
	say "$server_options" | sed -n 's,^--wsrep[-_]cluster[-_]address=.*gcomm://,,p' | tail -n 1 | sed 's/[?"].*//' | tr -d " '" | tr , '\n' |
		sed -e '/^$/d' -e "/:[0-9][0-9]*\$/!s/\$/:${port:-4567}/" -e 's/:\([0-9]*\)$/ \1/' | tr -d '[]'
}

# find_live_peers sets $live_peers to the addresses on which a server or arbitrator listens.
# It fails if it cannot look.
# shellcheck disable=SC2016 # bash expands these
find_live_peers() {
	live_peers=''
	[ $peer_check = yes ] || return 1
	if [ -n "$engine" ]; then find_live_containers; return; fi #[containers]
	addresses=$(peers)
	[ -n "$addresses" ] && command -v bash >/dev/null && command -v timeout >/dev/null || return 1
	live_peers=$(say "$addresses" | while read -r address port; do
		if timeout 3 bash -c ': <>"/dev/tcp/$0/$1"' "$address" "$port" </dev/null 2>/dev/null; then say "$address:$port"; fi
	done | paste -s -d ' ' -)
}

# require_alone stops if any other node runs before the cluster is formed.
require_alone() {
	if ! find_live_peers && [ $peer_check = yes ] && [ -n "$units" ]; then
		say "   NOTE: cannot check for other running nodes. That needs bash, timeout and a wsrep_cluster_address."
	fi
	[ -z "$live_peers" ] || replan "$self was not started: a Galera node is running at $live_peers. A start now could cause a split brain.
Collect that host too. If it is an arbitrator, stop it and run this script again instead."
}

prepare_start() {
	[ "$protocol" = galera ] || return 0
	if [ "$how" = forms ]; then require_alone; return; fi #[forms]
	if [ "$order" != together ] && [ "$me" != "$base" ] && find_live_peers && [ -z "$live_peers" ]; then
		stop 1 "$self was not started: no other node in its wsrep_cluster_address is reachable, so it would hang.
Run this script again when the cluster is up. If it was up and has failed again, analyze again."
	fi
}

# reject_unplanned_survivor stops before the first change if a server runs without a quorum that the analysis took for down.
# Its shutdown would delete gvwstate.dat and write its files, and so end this plan with all nodes down.
reject_unplanned_survivor() {
	[ "$phase.$seen" = untouched.isolated ] && ! may_run_already || return 0
	if is_in "$me" "$rewritten_by_stop"; then return 0; fi #[rewritten_by_stop]
	if is_live; then return 0; fi #[live_nodes]
	replan "The server of $self runs without a quorum ($reason), and the analysis took it for down.
Leave it running: the cluster can probably continue from it without a restart."
}

# release_serving_node ends the hold of a node that check_server has found in the planned history.
# Whatever happens to the other nodes, it can then start again after a crash or a boot.
release_serving_node() {
	if [ "$phase.$seen.$synced" = started.serving.yes ] && is_held; then release_holds; fi
}

# note_failed_join records the files of a joiner whose start has just failed, if that start can be repeated.
# A planned SST may have left half a copy, which only a new analysis sets aside.
note_failed_join() {
	[ "$how" = starts ] && [ "$order" != together ] && [ "$me" != "$base" ] && [ -n "$expected_history" ] || return 0
	case " $needed_space" in *" $me:"*) return 0 ;; esac #[needed_space]
	if has_no_writes_of_its_own; then data_shape >"$state/failed-join"; fi
}

# has_no_writes_of_its_own: Galera erases the UUID of a node that is ahead or inconsistent, and the next start overwrites its data.
# It also does that while it waits for a transfer, so only the server's own lines can tell these apart.
has_no_writes_of_its_own() {
	grep -qs "^uuid: *$expected_history" "$data/grastate.dat" && return 0
	journal 1000 | grep -q 'WSREP: gcomm: connect' && ! journal 1000 | grep -qiE 'Reversing history|inconsisten|consistency compromised' #[systemd]
}

# may_join_again tells whether nothing has changed the files of a joiner since its failed start.
may_join_again() { [ "$seen" = down ] && [ -s "$state/failed-join" ] && [ "$(data_shape)" = "$(cat "$state/failed-join")" ]; }

# count_restarts prints how often the manager of the located node has restarted its server.
count_restarts() {
	for unit in $(services); do unit_property "$unit" NRestarts; done #[systemd]
	[ -z "$engine" ] || for container in $(containers); do "$engine" inspect -f '{{.RestartCount}}' "$container"; done #[containers]
	return 0
}

# reject_restart_loop ends the wait for a server that keeps exiting: its manager never shows it as down. One exit can be harmless,
# as when a joiner asks for an SST after a failed IST.
reject_restart_loop() {
	[ "$phase.$seen" = started.starting ] || return 0
	restarts=$(count_restarts 2>/dev/null | grep -x '[0-9][0-9]*' | sed q)
	restarts_before=${restarts_before:-$restarts}
	[ "${restarts:-0}" -lt $((${restarts_before:-0} + 2)) ] ||
		stop 1 "The server of $self keeps exiting, and has been restarted $restarts times. Fix the cause, then run this script again.$(failure_details)"
}


# Galera: probing the ports of peers, also of those without an ssh target.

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

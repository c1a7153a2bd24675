
# Galera: probing the ports of peers, and confirming a position.

# peers prints HOST PORT for each address in the server's wsrep_cluster_address.
peers() {
	server_options=$(eval "$ask_peers" 2>/dev/null)
	port=$(say "$server_options" | sed -n 's/^--wsrep[-_]provider[-_]options=.*base_port *= *\([0-9][0-9]*\).*/\1/p' | tail -n 1)
	say "$server_options" | sed -n 's,^--wsrep[-_]cluster[-_]address=.*gcomm://,,p' | tail -n 1 | sed 's/[?"].*//' | tr -d " '" | tr , '\n' |
		sed -e '/^$/d' -e "/:[0-9][0-9]*\$/!s/\$/:${port:-4567}/" -e 's/:\([0-9]*\)$/ \1/' | tr -d '[]'
}

# find_live_peers sets $live_peers to the addresses on which a server or arbitrator listens.
# It fails if it cannot look.
find_live_peers() {
	live_peers=''
	[ $peer_check = yes ] || return 1
	if [ -n "$engine" ]; then find_live_containers; return; fi #[containers]
	addresses=$(peers)
	[ -n "$addresses" ] && command -v bash >/dev/null && command -v timeout >/dev/null || return 1

	set -f
	# shellcheck disable=SC2046 # one word for each peer
	set -- $(say "$addresses" | while read -r address port; do probe_port "$address" "$port" & done | sort)
	set +f

	for probed; do
		case $probed in closed) ;; open=*) live_peers="${live_peers:+$live_peers }${probed#open=}" ;; *) return 1 ;; esac
	done
	[ $# -gt 0 ]
}

# probe_port HOST PORT prints open=HOST:PORT, closed or unknown.
# shellcheck disable=SC2016 # bash expands these
probe_port() {
	case $2 in '' | *[!0-9]*) say unknown && return ;; esac
	timeout 2 bash -c ': <>"/dev/tcp/$0/$1"' "$1" "$2" </dev/null 2>/dev/null
	case $? in 0) say "open=$1:$2" ;; 1 | 124 | 143) say closed ;; *) say unknown ;; esac
}

# has_no_peers tells whether the option files were read, and name no member.
has_no_peers() {
	server_options=$(eval "$ask_peers" 2>/dev/null) || return
	case $server_options in *gcomm://[[:alnum:][]*) return 1 ;; --*) ;; *) return 1 ;; esac
	say "   NOTE: cannot check for other running nodes, because the option files name none."
}

# require_alone stops if any other node runs before the cluster is formed.
require_alone() {
	if ! find_live_peers && [ $peer_check = yes ] && [ -n "$units" ] && ! has_no_peers; then
		stop 1 "$self was not started: this script cannot check for other running nodes. That needs bash, timeout and my_print_defaults.
Install them. Or make sure that no other node runs, and run this script again with --no-peer-check."
	fi
	[ -z "$live_peers" ] || replan "$self was not started: a Galera node is running at $live_peers. A start now could cause a split brain.
Collect that host too. If it is an arbitrator, stop it and run this script again instead."
}

require_donor() {
	if find_live_peers && [ -z "$live_peers" ]; then
		stop_alone "$self was not started: no other node in its wsrep_cluster_address is reachable, so it would hang.
Run this script again when the cluster is up. If it was up and has failed again, analyze again."
	fi
}

prepare_start() {
	[ "$protocol" = galera ] || return 0
	if [ -f "$state.unconfirmed" ] && [ "$restart_limit" != any ]; then
		replan "The server of $self has written since the analysis, and has not confirmed its position."
	fi

	if [ "$how" = forms ]; then
		require_alone
	elif [ "$order" != together ] && [ "$me" != "$base" ]; then
		require_donor
		note_empty_joiner
	fi
}

# recover_early is the stage in which the hosts run their crash recoveries at the same time.
recover_early() {
	[ ! -f "$run/done" ] || return 0
	if is_in "$me" "$early_recoveries" || [ -f "$state.unconfirmed" ]; then perform "$@"; fi
}

# confirm_position follows a crash recovery, whose step has tested the UUID and the lowest seqno. A server that has
# written since the analysis must also be no further than then: otherwise it has been in a cluster meanwhile.
confirm_position() {
	recovered=$(sed -n 's/.*Recovered position: [-0-9a-f]*:\([0-9][0-9]*\).*/\1/p' "$run/output" | tail -n 1)
	if [ -f "$state.unconfirmed" ] && [ "$restart_limit" != any ]; then
		limit=$(grep -s . "$state/recovered" || say "$restart_limit")
		if ! [ "$recovered" -le "$limit" ] 2>/dev/null; then
			revert_edit
			replan "The server of $self has written since the analysis. It was at seqno $limit, and is now at ${recovered:-an unknown one}."
		fi
	fi

	record "$state/recovered" "$recovered"
	rm -f "$state.unconfirmed"
}

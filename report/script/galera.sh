
# Galera.

refuses_login() { case $1 in *'ERROR 1045'* | *'ERROR 1698'*) true ;; *) false ;; esac }

# ask_password reads the password of root from the terminal. It fails without an answer.
ask_password() {
	[ "$yes" = no ] && [ -z "$server" ] && [ -t 3 ] && [ -t 1 ] || return 1
	stty -echo <&3
	printf '%s ' "   The server of $self rejects the login. Password of the database user root (Enter to stop):"
	IFS= read -r MYSQL_PWD <&3
	stty echo <&3
	say ""
	export MYSQL_PWD
	[ -n "$MYSQL_PWD" ]
}

# require_login stops if a client's message says that it was refused: waiting does not help.
require_login() {
	if refuses_login "$1"; then
		rerun="; $again"
		if [ -n "$stage" ] || [ "$mode" = survey ]; then rerun=''; fi # the operator's command line is that of --ssh
		stop 1 "The server of $self rejects the login: $(say "$1" | grep ERROR | head -n 1)
Put the root password into the [client] section of ~/.my.cnf, or export it (this also works with --ssh):
read -r MYSQL_PWD; export MYSQL_PWD$rerun"
	fi
}

observe_galera() {
	while
		reply=$(limited 20 "$ask_sql" "SHOW STATUS LIKE 'wsrep%'" 2>&1)
		query_status=$?
		refuses_login "$reply" && ask_password
	do :; done
	require_login "$reply"
	if [ $query_status -ne 0 ]; then
		case $unit_seen.$query_status.$reply in
		starting.*) ;;
		running.* | *.124.* | *'ERROR 1'[0-9][0-9][0-9]*) seen=silent reason="$reason; ${reply:-the query timed out}" ;;
		*) seen=starting reason="$reason; it does not accept connections yet" ;;
		esac
		if [ -z "$units$server" ] && [ "$seen" = starting ] && [ -z "$(users "$data")" ]; then
			seen=down reason='the cluster manager has not started the server'
		fi
		return
	fi
	component='' member_state=''
	while read -r variable value; do
		case $variable in
		wsrep_cluster_status) component=$value ;;
		wsrep_local_state_comment) member_state=$value ;;
		wsrep_cluster_size) size=$value ;;
		wsrep_cluster_state_uuid) history=$value ;;
		wsrep_last_committed) position=$value ;;
		esac
	done <<END
$reply
END
	seen=isolated reason="$component, $member_state"
	if [ -z "$component" ] || [ "$component$member_state" = Disconnected ]; then # wsrep is off: clients may use it all the same
		seen=silent reason='it is running without replication'
	fi
	[ "$component" = Primary ] || return 0
	seen=serving
	reason="$reason, cluster size $size, at $history:$position"
	case $member_state in Synced | Donor*) ;; *) synced=no ;; esac
}

# await_answer waits until a server that this script has started accepts connections.
await_answer() {
	locate "${me%% *}"
	[ "$protocol" = galera ] && [ $started = yes ] || return 0
	start_waiting
	while observe && { [ "$seen" = down ] || [ "$seen" = starting ]; }; do
		require_running
		[ $waited -lt 3600 ] || stop 1 "The server of $self does not accept connections after $((waited / 60)) min: $reason. Run this script again to keep waiting."
		pause
	done
}

# quorum_failure explains a start that hangs although the nodes see each other. That was measured
# after both donors lost power during the state transfer of a third node, which stayed up
# (codership/galera gcs/src/gcs_state_msg.cpp gcs_state_msg_get_quorum).
quorum_failure() {
	[ "$protocol" = galera ] || return 0
	journal 60 | grep -e 'Failed to establish quorum' -e 'component *= PRIMARY' | tail -n 1 | grep -q Failed || return 0
	say "" "   Galera failed to establish a quorum. If all nodes are started and none becomes Primary," \
		"   waiting does not help: stop the server on every node, and analyze again."
}

# verify_history stops if the observed server serves other data than the plan keeps. A node
# that is still catching up is not judged yet.
verify_history() {
	[ "$seen" = serving ] && [ $synced = yes ] && [ -n "$expected_history" ] || return 0
	[ "$history" = "$expected_history" ] && [ "$position" -ge "$expected_position" ] && return 0
	stop 1 "The server of $self is up at $history:$position, but the plan keeps $expected_history:$expected_position.
It is missing transactions, or has another cluster UUID. Do not continue on the other hosts: a joining node would be overwritten.
Block application traffic, and analyze again."
}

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
	if [ -n "$engine" ]; then
		find_live_containers
		return
	fi
	addresses=$(peers)
	[ -n "$addresses" ] && command -v bash >/dev/null && command -v timeout >/dev/null || return 1
	live_peers=$(say "$addresses" | while read -r address port; do
		if timeout 3 bash -c ': <>"/dev/tcp/$0/$1"' "$address" "$port" </dev/null 2>/dev/null; then say "$address:$port"; fi
	done | paste -s -d ' ' -)
}

saved_value() { sed -n "s/^$1: *//p" "$data/grastate.dat" 2>/dev/null; }

# prepare_galera_start runs before the command that starts a Galera node. It may replace
# a bootstrap by an ordinary start.
prepare_galera_start() {
	can_see_peers=yes
	find_live_peers || can_see_peers=no
	joins=no # whether the node needs a cluster that is up
	if [ "$how" = starts ] && [ "$order" != together ] && [ "$me" != "$base" ]; then joins=yes; fi
	saved_position="$(saved_value uuid) $(saved_value seqno)"
	if [ $joins = yes ] && [ $can_see_peers = yes ] && [ -z "$live_peers" ]; then
		stop 1 "$self was not started: no other node in its wsrep_cluster_address is reachable, so it would hang.
Run this script again when the cluster is up. If it was up and has failed again, analyze again."
	fi
	if [ "$retry" = no ]; then
		say "$saved_position" >"$run/position"
		if [ -f "$data/gvwstate.dat" ]; then cksum <"$data/gvwstate.dat"; fi >"$run/view"
		flush "$run/position" "$run/view"
	elif [ "$saved_position" != "$(cat "$run/position")" ] || [ -n "$(each=differing && nodes)$(overwritten)" ]; then
		prepare_restart # the earlier start got as far as the files
	fi
	if [ "$how" = forms ] && [ -n "$live_peers" ]; then
		stop 1 "$self was not bootstrapped: a Galera node is running at $live_peers. A bootstrap now would cause a split brain.
If that node is Primary, the cluster is up: analyze again. Otherwise stop it, and run this script again."
	fi
	if [ "$how" = forms ] && [ $can_see_peers = no ] && [ $peer_check = yes ] && [ -n "$units" ]; then
		say "   NOTE: cannot check for other running nodes. That needs bash, timeout and a wsrep_cluster_address."
	fi
}

# prepare_restart makes a node safe to start again. Every start resets the seqno in
# grastate.dat to -1. Not every unit recovers it, and without it the node counts as the
# oldest one: it would be overwritten by a node that has less.
prepare_restart() {
	unused
	read -r first_history first_seqno <"$run/position"
	if ! recover_position; then
		[ $joins = no ] || return 0 # an SST replaces its data, as the plan allows
		refuse_restart "its position cannot be verified${recovered:+ (InnoDB has $recovered)}. See $state/log"
	fi
	if [ "$how" = forms ] && [ "$(saved_value safe_to_bootstrap)" != 1 ]; then # Galera clears it when a second node joins
		[ -n "$live_peers" ] || refuse_restart "other nodes have joined it since, and none of them is reachable"
		say "   The cluster was already bootstrapped, and is running at $live_peers. $self joins it:" "$plain_start"
		how=starts command=$plain_start
	elif [ "$how" = forms ]; then
		require_lone_bootstrap
	elif [ "$how" = starts ] && [ $joins = no ] && [ "$seqno" -gt "$first_seqno" ] && [ -z "$live_peers" ]; then
		refuse_restart "the cluster has run since, up to seqno $seqno, and no other node is reachable"
	fi
	say "   The earlier start reset grastate.dat. InnoDB is at seqno $seqno: restoring that value."
	note "wrote seqno $seqno into grastate.dat again"
	sed -i "s/^seqno:.*/seqno:   $seqno/" "$data/grastate.dat" || stop 1 "$data/grastate.dat cannot be written."
	flush "$data/grastate.dat"
}

# require_lone_bootstrap refuses to resume a bootstrap unless no other node can have data that
# this one lacks. Galera rewrites safe_to_bootstrap with every Primary view, and leaves it at 1
# only while the node is the only member (codership/galera galera/src/replicator_smm.cpp,
# process_conf_change). A view that was installed but not yet processed shows in
# gvwstate.dat. The caller then refuses if any peer listens, so peers must be visible.
require_lone_bootstrap() {
	if [ -f "$data/gvwstate.dat" ] && [ "$(grep -c '^member:' "$data/gvwstate.dat")" -gt 1 ] &&
		[ "$(cksum <"$data/gvwstate.dat")" != "$(cat "$run/view" 2>/dev/null)" ]; then
		refuse_restart "other nodes have joined it since"
	fi
	[ $can_see_peers = yes ] || refuse_restart "the other nodes cannot be probed"
}

# recover_position sets $seqno from InnoDB. It fails unless the data continues the history
# in which the node was first started, and is complete: Galera clears the UUID in
# grastate.dat during an SST or a schema change.
recover_position() {
	recovered=''
	[ -n "$ask_position" ] && [ "$(saved_value uuid)" = "$first_history" ] && [ "$first_seqno" -ge 0 ] 2>/dev/null || return 1
	say "   Recovering the position from InnoDB: $ask_position"
	create_socket_directory
	recovered=$(eval "$ask_position" </dev/null 2>>"$state/log" | sed -n 's/.*start.position=//p' | cut -d , -f 1)
	seqno=${recovered##*:}
	[ "${recovered%:*}" = "$first_history" ] && [ "$seqno" -ge "$first_seqno" ] 2>/dev/null
}

# create_socket_directory does what Debian's unit of MariaDB 10.5 does before galera_recovery.
# A boot removes /run/mysqld, and that release binds its socket even to recover the position.
create_socket_directory() {
	for unit in $(services); do
		case $(unit_property "$unit" ExecStartPre) in
		*/run/mysqld*) [ -d /run/mysqld ] || install -d -m 755 -o mysql -g root /run/mysqld ;;
		esac
	done
}

refuse_restart() {
	stop 4 "$self went down after this script started it, and was not restarted: $1.
Stop any waiting servers on the other hosts, analyze again, and use the new script."
}

# show_checksums prints one digest of the checksums of all replicated tables for each node.
# shellcheck disable=SC2016 # the backticks are SQL
show_checksums() {
	for member in $launched; do
		locate "$member"
		if [ "$protocol" != galera ]; then
			say "No checksums of $self: only Galera nodes support them."
			continue
		fi
		observe
		position_before=$position
		statements=$(limited 600 "$ask_sql" "SELECT CONCAT('CHECKSUM TABLE \`', REPLACE(table_schema, '\`', '\`\`'), '\`.\`', REPLACE(table_name, '\`', '\`\`'), '\`')
FROM information_schema.tables WHERE engine = 'InnoDB' AND table_schema NOT IN ('mysql', 'sys') ORDER BY table_schema, table_name") ||
			stop 1 "The tables of $self could not be listed."
		sums=$(say "$statements" | while IFS= read -r statement; do
			[ -z "$statement" ] || limited 86400 "$ask_sql" "$statement" || exit 1
		done) || stop 1 "The checksums of $self could not be computed."
		if [ -n "$state" ]; then say "$sums" >"$state/checksums-$member"; fi
		observe
		if [ "$position" != "$position_before" ]; then position="$position_before-$position"; fi
		say "Checksum of $(say "$sums" | grep -c .) tables on $self at seqno $position: $(say "$sums" | sha256sum | cut -c 1-16)"
	done
}


# Galera: querying a server.

refuses_login() { case $1 in *'ERROR 1045'* | *'ERROR 1698'*) true ;; *) false ;; esac }

# ask_password reads the password of root from the terminal. It fails without an answer.
ask_password() {
	[ "$yes" = no ] && [ -t 3 ] && [ -t 1 ] || return 1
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
		remedy='Put the root password into the [client] section of ~/.my.cnf, or export it (this also works with --ssh):'
		[ -z "$server" ] || remedy='Export the root password. This script passes it to the client in the container:'
		if [ -n "$stage" ] || [ "$mode" = survey ]; then rerun=''; fi # the operator's command line is that of --ssh
		stop 1 "The server of $self rejects the login: $(say "$1" | grep ERROR | head -n 1)
$remedy
read -r MYSQL_PWD; export MYSQL_PWD$rerun"
	fi
}

observe_server() {
	select_probe "$which" && use_private_socket #[replay systemd]
	while
		reply=$(limited 20 "$ask_sql" "SHOW STATUS LIKE 'wsrep%'" 2>&1)
		query_status=$?
		refuses_login "$reply" && ask_password
	do :; done
	require_login "$reply"
	if [ $query_status -ne 0 ]; then
		case $unit_seen.$query_status.$reply in
		starting.*) ;;
		running.* | *.124.* | down.127.* | *'ERROR 1'[0-9][0-9][0-9]* | *'ERROR 2026'*) seen=silent reason="$reason; ${reply:-the query timed out}" ;;
		*) seen=starting reason="$reason; it does not accept connections yet" ;;
		esac
		if is_managed && [ "$seen$(list_users)" = starting ]; then seen=down reason='the cluster manager has not started the server'; fi #[pacemaker]
		return
	fi
	component='' member_state='' addresses=''
	while read -r variable value; do
		case $variable in
		wsrep_cluster_status) component=$value ;;
		wsrep_local_state_comment) member_state=$value ;;
		wsrep_cluster_size) size=$value ;;
		wsrep_cluster_state_uuid) history=$value ;;
		wsrep_last_committed) position=$value ;;
		wsrep_incoming_addresses) addresses=$value ;;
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
	# A node that has joined under the zero UUID reports the size 0 until the next change of the membership.
	[ "$size" != 0 ] || size=$(say "$addresses" | tr , '\n' | grep -c .)
	reason="$reason, cluster size $size, at $history:$position"
	case $member_state in Synced | Donor*) ;; *) synced=no ;; esac
}

# await_answer waits until a server that this script has started accepts connections.
await_answer() {
	locate "${me%% *}"
	[ "$protocol" = galera ] && [ $started = yes ] || return 0
	start_waiting
	while observe && { [ "$seen" = down ] || [ "$seen" = starting ]; }; do
		[ $waited -lt 3600 ] || stop 1 "The server of $self does not accept connections after $((waited / 60)) min: $reason. Run this script again to keep waiting."
		pause
	done
}

# verify_history stops if the observed server has left the cluster, or serves other data than
# the plan keeps. A node that is still catching up is not judged yet.
verify_history() {
#[if donors]
	if is_in "$which" "$donors" && is_in "$seen" 'down isolated'; then
		replan "The plan relies on $self, which no longer serves: $reason."
	fi
#[end]
	if [ "$phase.$seen" = started.isolated ] && { [ -f "$state/served-$which" ] || [ "$member_state" = Inconsistent ]; }; then
		replan "The server of $self has left the Primary Component: $reason."
	fi
	[ "$seen" = serving ] || return 0
	verify_restored_history #[restore]
	if [ "$phase" = started ]; then : >"$state/served-$which"; fi
#[if most_members]
	if [ "$size" -gt "$most_members" ]; then
		replan "The cluster of $self has $size members, and the plan has $most_members. If a lost host has returned, stop its server now."
	fi
#[end]
	[ $synced = yes ] && [ -n "$expected_history" ] || return 0
	if [ "$history" = "$expected_history" ]; then # a donor applies nothing during its SST
		if [ "$position" -ge "$expected_position" ] || [ "$member_state" != Synced ]; then return 0; fi
	fi
	replan "The server of $self is up at $history:$position, but the plan keeps $expected_history:$expected_position.
It is missing transactions, or has another cluster UUID. Do not continue on the other hosts: a joining node would be overwritten.
Block application traffic."
}

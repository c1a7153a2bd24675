
# Galera: querying a server.

observe_server() {
	select_probe "$which" && use_private_socket #[galera_hosts systemd]
	query_status "SHOW STATUS LIKE 'wsrep%'"
	if [ "$query_result" -ne 0 ]; then
		case $unit_seen.$query_result.$reply in
		starting.*) ;;
		running.* | *.124.* | down.127.* | *'ERROR 1'[0-9][0-9][0-9]* | *'ERROR 2026'*) seen=silent reason="$reason; ${reply:-the query timed out}" ;;
		*) if shows_no_server; then seen=starting reason="$reason; it does not accept connections yet"; else seen=silent reason="$reason; $reply"; fi ;;
		esac
		if is_managed && [ "$seen$(list_users || say unknown)" = starting ]; then seen=down reason='the cluster manager has not started the server'; fi #[pacemaker]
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

# shows_no_server tells whether a failed query means that no server accepts connections. Before a stop, that needs
# the word of the client or of the container's manager. After it, nothing depends on the difference.
shows_no_server() {
	[ "$phase" = untouched ] || return 0
	if is_managed && [ -z "$(list_users || say unknown)" ]; then return 0; fi #[pacemaker]
	case $query_result.$reply in
	*'ERROR 2'[0-9][0-9][0-9]*) true ;;
	137.* | *'is restarting'* | *'not running'* | *'o such container'* | *'state improper'* | *'stopped '*) true ;; # it has just exited #[containers]
	*) [ "${listed##* }" != True ] ;; # the pod is not Ready #[pods]
	*) false ;; #[hosts]
	esac
}

# contradict_plan prints how the observed server differs from the planned cluster. A node that is still catching up is not judged yet.
contradict_plan() {
	if [ "$phase.$seen.${member_state:-}" = started.isolated.Inconsistent ]; then say "The server of $self has left the Primary Component: $reason."; fi
	[ "$seen" = serving ] || return 0
#[if hosts]
	if is_live; then has_zero_uuid || foreign_start; return 0; fi
	if is_restore; then contradict_restore; fi
#[end]

	if [ "$size" -gt "${most_members:-$size}" ]; then
		say "The cluster of $self has $size members, and the plan has $most_members. If a lost host has returned, stop its server now."
	fi

	[ $synced = yes ] && [ -n "$expected_history" ] || return 0
	if [ "$history" = "$expected_history" ]; then # a donor applies nothing during its SST
		if [ "$position" -ge "$expected_position" ] || [ "$member_state" != Synced ]; then return 0; fi
	fi
	say "The server of $self is up at $history:$position, but the plan keeps $expected_history:$expected_position." \
		"It is missing transactions, or has another cluster UUID. Do not continue on the other hosts: a joining node would be overwritten." \
		"Block application traffic."
}

# recovered_position prints the UUID:SEQNO that the server has reported in the current command.
recovered_position() { sed -n 's/.*Recovered position:* *\([-0-9a-f]*:-*[0-9]*\).*/\1/p' "$run/output" | tail -n 1; }

# recovery_failed FAILURE returns only if the crash recovery can be repeated once its cause is fixed.
recovery_failed() {
	recovered=$(recovered_position)

	# A server that does not get that far concerns only its own node.
	[ -n "$recovered" ] || give_up_node "$1" #[hosts]
	[ -n "$recovered" ] || return 0

	# The server would find the same position again, and the whole plan depends on it.
	[ "$recovered" = "$analyzed_position" ] || replan "$1. The server of $self is at $recovered, and the analysis has $analyzed_position."
}


# Galera in pods, which Kubernetes and operators start without being asked.

# accept_restarts runs in a helper pod after the stop. Failed starts and the operator's jobs rewrite files, and commit nothing.
# Their changes count as analyzed if a step tests the seqno or sets the files aside, or if the node has never been in a cluster.
accept_restarts() {
	[ "$was_starting" = yes ] && [ -n "$(changed_files)" ] || return 0
	[ -n "$restart_limit" ] || has_never_joined || return 0

	{ mkdir -p "$volume" && : >"$state.unconfirmed"; } || stop 1 "Cannot write to $volume. Is the disk full?"
	accept_server_writes
}

has_never_joined() {
	[ "$which" != "$base" ] && [ ! -e "$data/gvwstate.dat" ] || return 1
	[ ! -s "$data/grastate.dat" ] || grep -q '^uuid: *00000000-0000-' "$data/grastate.dat"
}

# confirm_pod_position follows a crash recovery.
confirm_pod_position() {
	[ "$me" != "$base" ] || record "$state/base-recovery" "$count"
	recovered=$(recovered_position)
	[ "$was_starting" = no ] || files require_analyzed_seqno "${recovered#*:}"
}

# require_analyzed_seqno SEQNO finds a pod that has served alone since the analysis. It may still be below the base, with other writes.
require_analyzed_seqno() {
	if [ -f "$state.unconfirmed" ] && [ "${restart_limit:-any}" != any ] && ! [ "$1" -le "$restart_limit" ] 2>/dev/null; then
		restore_files
		replan "The server of $self has written since the analysis. It was at seqno $restart_limit, and is now at ${1:-an unknown one}."
	fi
	rm -f "$state.unconfirmed"
}

# note_for_rewind keeps what rewind_base needs of the current command.
note_for_rewind() {
	if [ "$how" = stops ]; then record "$state/stop-command" "$command"; fi
	if [ "$me" = "$base" ]; then record "$run/on-base" ''; fi
}

# has_base_exited tells whether the bootstrap has failed once. That resets the seqno, so the next start would begin a new history.
has_base_exited() {
	[ "$node_stage.$starts_base_alone" = form.yes ] && [ -s "$state/base-recovery" ] && [ -s "$state/stop-command" ] &&
		say "${listed:-}" | grep -qE '^[^ ]* ([1-9][0-9]*:|0:Error|0:OOMKilled)'
}

# rewind_base stops the failed pod, and lets the next run repeat its steps from the crash recovery on.
rewind_base() {
	details=$(failure_details)
	for number in $(backwards); do
		if [ "$number" -ge "$(cat "$state/base-recovery")" ] && [ -f "$state/$number/on-base" ]; then rm -f "$state/$number/done"; fi
	done

	say "" "The start of $self has failed. Stopping its pod."
	(eval "$(cat "$state/stop-command")") </dev/null || stop 1 "The pod of $self could not be stopped. Fix the cause, then run this script again.$details"
	me=$base
	files accept_server_writes
	set_phase stopped
	rm -f "$state/started"
	stop 1 "The start of $self has failed, and its pod is stopped. Fix the cause, then run this script again: it recovers the seqno once more.$details"
}

# resume_operator ends an interrupted recovery. Without a serving pod, the start of all pods could form a cluster on stale data.
resume_operator() {
	has_serving_pod=no
	for one in $me; do
		locate "$one"
		observe
		[ "$seen" != serving ] || has_serving_pod=yes
	done
	[ -n "${operator_resumption:-}" ] || stop 3 "Nothing was done: mariadb-operator does not manage these pods."
	[ $has_serving_pod = yes ] || stop 1 "Nothing was done: no pod serves. Finish the recovery with this script or a new one."

	say "" "Starting all pods. The operator is resumed once most of them are Ready, which takes as long as their transfers."
	(eval "$operator_resumption") 9<&- || stop 1 "The operator is still suspended."
	[ ! -d "$state" ] || record "$state/handed-over" ''
	say "" "The operator is resumed. This script has not checked the pods: collect again to confirm the result."
}

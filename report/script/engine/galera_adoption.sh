
# Galera: adopting a joiner that this script has not started.
#
# Its UUID and seqno do not show that it has joined: a node that was bootstrapped by hand has the same.
# It has to be in the Primary Component of the base.

is_adopted() { [ -f "$state/adopted" ]; }

# may_have_joined tells whether this host's server, which the state table has refused, could be a member of the planned cluster.
may_have_joined() {
	[ -n "$start_command" ] && is_in "$phase" 'untouched stopped' || return 1
	is_in "$node_state" 'starting receiving running silent isolated serving' || return 1

	# A node that serves alone has been bootstrapped.
	[ "$seen" != serving ] || [ "$size" -gt 1 ] || return 1

	# It may have had writes of its own, and no crash recovery can tell that any more.
	[ ! -f "$state.unconfirmed" ] || [ "$restart_limit" = any ] || return 1

	is_prepared
}

# is_prepared: without these commands, the node may serve data that the plan discards.
is_prepared() {
	for required in $required_commands; do
		[ -f "$state/$required/done" ] || return 1
	done
}

# adopt_joiner succeeds if this host's server counts as started from now on.
adopt_joiner() {
	may_have_joined || return 1
	if [ -z "$stage" ] && [ "$mode" != survey ]; then
		confirm_membership || return 1
	elif [ "$is_member" = no ]; then # only the caller sees the base
		report_field joining yes
		exit 11
	fi

	(umask 077 && mkdir -p "$state/$start_command") || stop 1 "Cannot write to $state. Is the disk full?"
	record "$state/started" "$me"
	(record_start) || exit

	# This note comes last, because it makes a run skip commands.
	record "$state/adopted" ''
	note "joined without this script: $reason"
	write_record
	flush_notes
	locate "$me"
}

# confirm_membership is for a run that sees only its own host.
confirm_membership() {
	[ "$given" -gt 0 ] || recall_progress
	is_cluster_up=no
	[ "$after" -lt "$service_step" ] || is_cluster_up=yes

	if ! is_in "$seen" 'serving running'; then
		[ $is_cluster_up = yes ] && [ "$phase" = stopped ] || return 1
		stop 5 "The server of $self was started outside this script ($reason). Run this script again when it has joined."
	fi

	# A cluster with all members includes the base.
	if [ $is_cluster_up = yes ] && is_complete; then return 0; fi
	[ $is_cluster_up = yes ] || [ "$phase.$yes" = stopped.no ] || return 1

	say "" "The server of $self was started outside this script ($reason)."
	require_yes "This host cannot see whether $self has joined $(called "$base")" \
		"Does $(called "$base") show wsrep_cluster_status = Primary, with $self among its members?"
}

# refuse_early_joiners follows a survey. Until the base serves, there is no cluster that a node could have joined.
refuse_early_joiners() {
	[ ! -f "$scratch/surprises" ] && [ "$(surveyed "$base" state)" != serving ] || return 0
	for number in $(surveyed_with joining yes); do
		say "The server of $(called "$number") runs, and $(called "$base") was not seen serving." \
			"This script did not start that server, and does not stop it." >>"$scratch/surprises"
		: >"$scratch/outdated"
	done
}

# are_all_with_base tells whether the component of the base has room for every server that may run.
are_all_with_base() {
	base_size=$(surveyed "$base" size)

	# An arbitrator that the analysis did not see could make up for a node that serves apart.
	[ -z "$(without "$(surveyed_with state serving)" "$(surveyed_with size "$base_size")")" ] || return 1

	running=$(without "$everyone $unwatched" "$(surveyed_with state down)" | wc -w)
	[ "$running" -le "$base_size" ]
}

# adopt_joiners holds back the next step while such a node is outside that component: the next joiner could join the wrong one.
adopt_joiners() {
	looks=0
	while joining=$(surveyed_with joining yes) && [ -n "$joining" ]; do
		if are_all_with_base; then
			survey_hosts "$joining" --member || return 1
			say "   Started outside this script, and now in the cluster of $(called "$base"): $(called "$joining")."
			continue
		fi

		[ $looks -gt 0 ] || say "   Started outside this script: $(called "$joining"). Waiting for the join."
		[ $looks -lt 30 ] || end_without_adoption
		looks=$((looks + 1))
		sleep 2
		survey_hosts "$everyone" || return 1
	done
}

end_without_adoption() {
	[ -z "$(surveyed_with unplanned yes)" ] || : >"$scratch/outdated" # there may be two Primary Components
	give_up "Started outside this script, and not seen in the cluster of $(called "$base"): $(called "$joining"). This script does not stop such a server."
}

# record_start notes the start command of the plan as the one that has started the server.
record_start() {
	count=$start_command
	set_phase started
}

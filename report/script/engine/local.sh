
# Without ssh: identifying this host, and waiting for the others.

# identify finds out which node this host is.
identify() {
	found='' near='' places=''
	for member in $all_nodes; do
		state=$keep/$id/$member
		locate "$member"
		if is_wanted && is_here; then found="${found:+$found }$member"; fi
	done
	state=''
	case $found in
	'') reject_host ;;
	*' '*) stop 4 "Nothing was done: this host matches several nodes ($(called "$found")). Name the one that it runs:  $again --node NAME" ;;
	esac
	me=$found state=$keep/$id/$found
	locate "$me"
	if [ -z "$stage" ] && [ "$mode" != survey ] && [ "$(uname -n)" != "$self" ] && is_in "$(uname -n)," "$(called "$all_nodes"),"; then
		say "WARNING: this host is named $(uname -n), like another node, but it runs the steps of $self."
	fi
}

# is_here tells whether this host has the located node. One without analyzed files needs --node.
is_here() {
	if [ -f "$state/log" ]; then return 0; fi # the script has begun here
	if [ -z "$analyzed" ]; then [ -n "$only" ]; return; fi
	places=$(say "$places" "  $data ($self)")
	[ -d "$data" ] || return 1
	[ -z "$only" ] || return 0 # check_member compares the files of a named node
	differs=$(changed_files)
	if [ -n "$differs" ] && [ $(($(say "$differs" | wc -l) * 2)) -le "$(say "$analyzed" | wc -l)" ]; then
		near=$(say "$near" "  $data resembles the data directory of $self, but these files have changed since the analysis:" "$differs")
	fi
	[ -z "$differs" ]
}

# reject_host ends the script with the reason why no data directory is as it was analyzed.
reject_host() {
	if is_restore && [ -z "$places" ]; then name_restore_hosts; fi #[galera_hosts]
	if [ -z "$places" ]; then name_restore_hosts; fi #[raft_log]
	for member in $all_nodes; do
		locate "$member"
		require_access
		if ! is_wanted || [ -z "$analyzed" ] || [ ! -d "$data" ]; then continue; fi
		observe
		self='this host' which=0
		if [ "$seen.$first_stage" = serving.start ]; then finish "The server of this host is up already ($reason)."; fi
		[ "$seen" != serving ] || replan "$(foreign_start)"
		is_in "$seen" 'down unknown' || replan "$(describe_changes)${restart_limit:+
To continue with this script instead, name the node of this host:  $again --node NAME}"
	done
	[ -z "$near" ] || replan "Nothing was done.$near"
	replan "Nothing was done: this host has none of the analyzed data directories:$places
If this is one of those nodes, its files have changed."
}

# name_restore_hosts ends a run on a host that was not analyzed, and so cannot identify itself.
name_restore_hosts() {
	by_ssh=''
	by_ssh=$(say "" "To run all steps from here instead, write the script with:  lastwrite restore ... --ssh HOST,HOST,...") #[galera_hosts]
	[ -n "$only" ] || stop 3 "Nothing was done. Say which node this host is:$(for member in $all_nodes; do
		say "" && printf '  %s --node %s    # %s' "$again" "$member" "$(called "$member")"
	done)$by_ssh"
}

# place_step notes whether the current step is this host's. The steps of other hosts go to $earlier
# if this one has to wait for them, and otherwise to $queued.
place_step() {
	earlier=$earlier$queued queued='' last=$((at - 1)) mine=no with='' ahead=''
	for one in $hosts; do
		if [ "$one" = "$me" ]; then mine=yes; else with="$with $one"; fi
		if [ "$one.$order" = "$me.turns" ]; then ahead=$with with=''; fi
	done
	if [ "$mode" = order ]; then say "$at $order $hosts"; fi
	if [ "$order$stage" = whenever ]; then step_on "$with" && reminders=$reminders$step_line with=''; fi
	[ -z "$stage" ] || return 0 # --ssh keeps the order itself

	# A host that has waited for its turn has a confirmation only for the hosts ahead of it. Those behind it may still run.
	if [ -n "$ahead" ] && [ "$at.$at" = "$after.${waited_before:-}" ]; then step_on "$with" && queued=$step_line; fi

	[ "$at" -gt "$after" ] || return 0
	if [ -n "$ahead" ]; then step_on "$ahead" && last=$at earlier=$earlier$step_line; fi
	step_on "$with" && queued=$step_line
}

# step_on NODES sets $step_line to a new line about the current step, and to nothing without nodes.
step_on() {
	name_nodes "$1"
	step_line=${1:+"
  step $at on $node_names: $what"}
}

recall_progress() {
	if [ "$given" -gt 0 ] && [ "$mode$stage" = go ]; then say "$given" >"$state/after"; fi
	if [ "$given" -eq 0 ] && [ -f "$state/after" ]; then after=$(cat "$state/after"); fi
	if [ -f "$state/waited-before" ]; then waited_before=$(cat "$state/waited-before"); fi
}

# await_other_hosts stops, or asks, if other hosts have to do something first.
await_other_hosts() {
	[ -n "$earlier" ] || return 0
	observe
	if [ -n "$protocol" ] && is_complete && [ "$expected_members" -gt 1 ]; then # they have done their part
		earlier=''
		return
	fi
	say "" "Before step $at, on the other hosts:$earlier"
	say "$at" >"$state/waited-before"
	answer=no
	[ $yes = yes ] || ask "Run this script there. Are those steps complete? Type yes, or press Enter to stop here:"
	if [ "$answer" != yes ]; then
		note "waiting for the other hosts to complete all steps up to $last"
		say "" "This host must wait. When those steps are complete, run here:  $again$(if [ $yes = yes ]; then say " --yes"; fi) --after $last"
		exit 5
	fi
	after=$last earlier=''
	say "$after" >"$state/after"
	note "the operator confirmed that the other hosts have completed all steps up to $last"
}

# confirm_part succeeds if the server is up while other hosts still have steps to do.
confirm_part() {
	if [ "$seen" = serving ] && [ $synced = yes ] && { [ "$protocol" = galera ] || [ $waited -ge 30 ]; }; then
		partial=yes
		say "" "$self is up: $reason. The plan has $expected_members members."
		return 0
	fi
	if [ $waited -ge 30 ] && [ "$seen" != serving ]; then # it has no quorum without them
		earlier=$earlier$queued queued='' last=$at at=$((at + 1))
		await_other_hosts
	fi
	return 1
}

show_remaining_steps() {
	if [ $partial = yes ]; then say "The cluster is not complete yet. Run this script here again to confirm it."; fi
	[ -z "$earlier$queued$reminders" ] || say "Next, on the other hosts:$earlier$queued$reminders"
	remind_of_holds "$(bystanders)"
}

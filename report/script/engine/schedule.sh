
# With ssh: the order of the steps on all hosts.
#
# A host ends a step with the script's own statuses, or with one of these:
#   6, 7  the operator has to agree to a kill, or to answer a question
#   8     a fault concerns only this node
#   9     the server rejects the login
#   10    the joint start cannot complete, although this node is fit for a bootstrap
#   11    this joiner was started outside this script
#   12    the network separates this node from the base

# everywhere does the steps of all hosts in their order, or another task on each of them.
everywhere() {
	mode=order all=$(steps) copy=$(word "$keep/recover-$id.sh") unreached='' is_surveyed=no
	open_connections
	distribute
	if [ -n "$bootstrap" ]; then "plan_from_$bootstrap"; all=$(steps); fi #[galera]

	case $task in
	--dry-run) show_everywhere ;;
	compare) compare_rows && finish "" "$rows_summary" ;; #[galera]
	?*) task_everywhere ;;
	*)
		say "$title"
		require_assumptions "$everyone"
		if is_restore; then show_survey; fi #[galera]
		notice_surveyed_run
		for number in $everyone; do surveyed "$number" finished-step >"$scratch/earlier-steps-$number"; done
		warn_of_logins "$(surveyed_with login missing)" #[manticore]
		surveyed_at=$(date +%s)
		approve
		[ $(($(date +%s) - surveyed_at)) -gt 1 ] || is_surveyed=yes
		run_everywhere
		;;
	esac
}

run_everywhere() {
	left_out='' are_waiting_held=no transfer_advice='' batch_steps='' batch_nodes=''
	for current in $(say "$all" | cut -d ' ' -f 1); do step_everywhere; done
	is_repeated=no
	[ -z "$left_out" ] || end_without_joiners

	say "" "Confirming the result."
	require_assumptions "$everyone"
	current=end when=together
	run_batch "$everyone" end "The result is not confirmed"
	reported_by "$everyone" content >"$scratch/contents" #[manticore]
	compare_contents "$scratch/contents" #[manticore]
	[ $compares_rows = no ] || compare_rows #[galera]

	if is_doubt_ended; then incident=$incident_if_equal; fi #[galera]
	final_state=$(reported_by "$everyone $base" confirmed | tail -n 1)
	show_incident "$final_state"

	say "" "All steps are done on all hosts.${final_state:+ Last confirmed on $final_state}"
	[ -z "$(surveyed_with originals yes)" ] || remind_of_cleanup
	remind_of_holds "$unwatched"
	[ -z "$lost_warning" ] || say "" "$lost_warning"
	[ -z "$unreached" ] || say "NOT done on $(called "$unreached"), which had no target. If such a host comes back, run this there first:" \
		"sh $(word "${0##*/}") --node NAME"
	[ $compares_rows = no ] || say "" "$rows_summary" #[galera]
}

# subtract NODES OTHERS sets $remaining to the nodes that are not among the others.
subtract() {
	remaining=''
	for minuend in $1; do is_in "$minuend" "$2" || remaining="${remaining:+$remaining }$minuend"; done
}

without() { subtract "$1" "$2"; say "$remaining"; }

select_step() {
	while read -r listed_step when those; do
		[ "$listed_step" != "$current" ] || return 0
	done <<END
$all
END
}

show_step() { name_nodes "$those" && self=$node_names me=${those%% *} mode=show stage=$current && steps; }

step_everywhere() {
	select_step
	subtract "$those" "$left_out" && those=$remaining
	[ -n "$those" ] && ! is_in "$current" "$advice_steps" || return 0
	if is_in "$current" "$comparison_steps"; then require_equal_rows; return; fi #[galera]
	case $current in backup*) if [ "$those" = "$base" ] && is_doubt_ended; then return 0; fi ;; esac #[galera]
	case $current in backup*) await_backup_everywhere; return ;; esac

	# A later step of the other nodes may need all members.
	if [ -n "$left_out" ] && [ "$current" -gt "$first_join" ] && [ -n "$(without "$those" "$joiners")" ]; then end_without_joiners; fi

	# The hosts check a step that an earlier run has done, too. Its heading would look like a second bootstrap.
	is_repeated=no asks=no
	if ! asks_each && was_done_earlier; then is_repeated=yes; elif (step_asks=no; show_step; [ $step_asks = yes ]); then asks=yes; fi
	subtract "$those" "$everyone" && absent=$remaining
	subtract "$those" "$absent" && unreached=$unreached${absent:+ $absent} those=$remaining
	if is_in "$current" "$donor_steps"; then keep_only_donor; fi #[galera]
	[ -n "$those" ] || return 0
	if asks_each && [ "$asks" = yes ]; then
		ask "   [Enter] run it there   [q] quit:"
		agrees || stop 5 "To continue, run the same command again. To release the held services instead, add: release"
	fi

	[ $are_waiting_held = yes ] || hold_waiting_everywhere #[galera]
	[ "$when" != sends ] || deliver_backup #[galera]
	[ "$current" != "${stop_steps%% *}" ] || hold_everywhere
	[ "$current" != "$recovery_step" ] || recover_everywhere #[galera]
	if is_in "$current" "$recovered_steps" && ! asks_each; then return 0; fi #[galera]

	subtract "$batch_nodes" "$those"
	batch_steps=${batch_steps:+$batch_steps }$current batch_nodes="$remaining $those"
	if is_in "$current" "$merged_steps" && ! asks_each; then return 0; fi
	subtract "$batch_nodes" "$left_out"
	stage_on "$remaining" "$batch_steps"
	batch_steps='' batch_nodes=''

	start_other_managers "$everyone" #[pacemaker]
	[ "$(reported_by "$those" "digest-$current" | sort -u | wc -l)" -le 1 ] ||
		require_yes "The hosts printed DIFFERENT lines in step $current" "The hosts printed DIFFERENT lines. Continue anyway?"
}

was_done_earlier() {
	for number in $those; do grep -qsx "$current" "$scratch/earlier-steps-$number" || return 1; done
}

# require_survey checks all members, unless that has just been done.
require_survey() { [ $is_surveyed = yes ] || require_assumptions "$everyone"; }

# hold_everywhere keeps a server from restarting while the others are stopped.
hold_everywhere() {
	require_survey
#[if containers]
	if [ $one_host = yes ] && (locate "${held_nodes%% *}" && engine_is_off); then # that hold starts the daemon for all
		run_batch "${held_nodes%% *}" hold "The service is not held"
	fi
#[end]

	# Where all servers are down, each stop only sets its own hold.
	are_all_down || run_batch "$held_nodes" hold "The service is not held"
	is_surveyed=yes
}

# hold_waiting_everywhere holds the servers that wait for their cluster, and that no step stops.
hold_waiting_everywhere() {
	are_waiting_held=yes
	waiting_nodes=$(without "$(nodes_at start)" "$(surveyed_with state down) $(surveyed_with state serving)")
	[ -n "$waiting_nodes" ] || return 0

	step_when=$when when=each
	run_batch "$waiting_nodes" hold "The service is not held"
	when=$step_when
}

# recover_everywhere runs the crash recoveries at the same time. That of a joiner is brought forward only if its files have changed.
recover_everywhere() {
	recovering=$late_recoveries
	asks_each || recovering="$early_recoveries $recovering"
	[ -n "${recovering# }" ] || return 0

	require_survey
	step_when=$when when=each
	run_batch "$recovering" recover "The crash recovery is not done"
	when=$step_when
}

#[if galera]
# survey_joint_start NODE also lets that node look for servers outside the plan, unless a member is known to run.
survey_joint_start() {
	[ -z "$(nodes_at serve)" ] || return 0
	are_all_down || require_survey
	if are_all_down; then require_assumptions "$everyone" --alone "$1"; fi
	is_surveyed=yes
}

#[end]
# stage_on NODES STEPS does steps on some nodes, at once or in turn.
stage_on() {
	[ "$current" != "$service_step" ] || [ -z "$stop_steps" ] || is_surveyed=no
	if [ "$when" = together ] || is_in "$current" "$parallel_steps"; then
		[ "$when" != together ] || survey_joint_start "${1##* }" #[galera]
		require_survey
		run_batch "$1" "$2" "Step $current is not done"
		return
	fi

	for turn in $1; do
		is_in "$turn" "$left_out" || require_ist "$turn" #[galera]
		if is_in "$turn" "$left_out"; then continue; fi
		require_survey
		run_batch "$turn" "$2" "Step $current is not done"
	done
}

# run_batch NODES STAGE FAILURE [--agreed] runs steps on nodes at once, and watches the other members.
run_batch() {
	stage_jobs=''
	rm -f "$scratch"/status-* "$scratch/watching"
	for number in $1; do
		on_stage "$number" "$2" "${4:-}" &
		stage_jobs="$stage_jobs $!"
	done
	(trap exit TERM && watch_hosts "$(without "$everyone" "$1")") >/dev/null 2>&1 &
	watcher=$!

	# shellcheck disable=SC2086 # they are numbers
	wait $stage_jobs
	kill $watcher 2>/dev/null
	[ ! -f "$scratch/watching" ] || wait $watcher

	# All servers are held or down during the first stops, and each host checks its own before it acts.
	is_surveyed=no
	if is_in "$current" "$stop_steps"; then is_surveyed=yes; fi
	if [ -n "$(ended_with '*')" ] || [ -f "$scratch/surprises" ]; then settle_batch "$@"; fi
}

# ended_with STATUS prints the nodes of the last batch whose status matches a pattern.
# shellcheck disable=SC2086 # it is a pattern
ended_with() { cat "$scratch"/status-$1 2>/dev/null | sort -n | paste -s -d ' ' -; }

# settle_batch takes the arguments of a batch that has not succeeded everywhere.
settle_batch() {
#[if manticore]
	if [ ! -f "$scratch/surprises" ] && [ "$(ended_with 12)" = "$(ended_with '*')" ]; then
		require_assumptions "$everyone"
		end_cut_off "$(called "$(surveyed_with cut-off yes | grep . || ended_with 12)")"
	fi
#[end]
	unable=$(ended_with 8) asking=$(ended_with '[679]') started_outside=$(ended_with 11)
	failed=$(without "$(ended_with '*')" "$asking $started_outside $(ended_with 130)")
	why="$3 on $(called "${failed:-$1}"). $(cat "$scratch/surprises" 2>/dev/null || say "See the errors above.")"
	if [ -f "$scratch/surprises" ] || [ -n "$(without "$failed" "$unable $(ended_with 10)")" ]; then fail_batch; fi

#[if galera]
	if [ "$(without "$failed" "$joint_members")" != "$failed" ] && [ "$current" != end ] && [ "$current" -le "$service_step" ]; then
		fall_back "$unable" "$why"
		if [ -n "$(ended_with 10)" ]; then : >"$scratch/outdated"; fi
		fail_batch
	fi
#[end]
	if [ ! -f "$scratch/active" ] || [ -n "$(ended_with 10)$(ended_with 130)" ]; then fail_batch; fi
	[ -z "$unable" ] || leave_out "$2"
	if [ -n "$started_outside" ]; then
		require_assumptions "$everyone"
		run_batch "$started_outside $asking" "$2" "$3"
		return
	fi
	[ -n "$asking" ] || return 0

	[ -z "$(ended_with 6)" ] || agree_to_kill #[systemd]
	[ -z "$(ended_with 7)" ] || require_yes '' "$(called "$asking"):"
	[ -z "$(ended_with 9)" ] || ask_password "$(called "$asking")" || fail_batch #[password]
	require_assumptions "$everyone"
	run_batch "$asking" "$2" "$3" --agreed
}

fail_batch() {
	say "" "Checking the members."
	survey_hosts "$everyone"
	give_up "$why"
}

# leave_out STAGE continues without the $unable nodes, if the service does not depend on them.
leave_out() {
	dispensable=''
	if [ "$1" = recover ]; then
		dispensable=$late_recoveries
	elif [ "$1" != end ] && [ "$current" -gt "$service_step" ]; then
		dispensable=$joiners
	fi
	[ -z "$(without "$unable" "$dispensable")" ] || fail_batch

	[ "$1" = recover ] || require_lasting_quorum #[galera]
	left_out="$left_out $unable"
	say "   Continuing without $(called "$unable")."
	[ "$1" = recover ] || protect_other_joiners #[galera]
}

end_without_joiners() {
	require_assumptions "$everyone"
	missing=$(without "$left_out" "$(surveyed_with state serving)")
	[ -n "$missing" ] || stop 1 "$(say "The steps of $(called "$left_out") are not all done." "$(show_survey)" "" "To finish them, run the same command again.")"
#[if galera]
	lost_positions=$(surveyed_with lost-position yes)
	[ -z "$lost_positions" ] || replan "$(say "Not in the cluster yet: $(called "$missing")." "$(lost_position_notice "$(called "$lost_positions")")")"
#[end]
	give_up "Not in the cluster yet: $(called "$missing"). See the errors above.${transfer_advice:+
$transfer_advice}"
}

# on_stage NODE STAGE [--agreed] runs steps on the host of a node, and puts its name before each line.
on_stage() {
	name_nodes "$1" && host=$node_names extra=$3
	: >"$scratch/fields-$1"
	if [ $yes = no ]; then extra=${3:---relay}; fi
	if [ "$2" = end ] && [ $checksums.$compares_rows = yes.no ]; then extra=--checksums; fi
	{
		there "$1" --stage "'$2'" --yes "$extra"
		result=$?
		[ $result -eq 0 ] || say "$1" >>"$scratch/status-$result"
		case $result in
		0) is_in "$2" 'hold recover' || [ "$is_repeated" = yes ] || say "done" ;;
		4) : >"$scratch/outdated" ;;
		5) : >"$scratch/needs-operator" ;;
		255) say "The connection to $host was lost." >>"$scratch/surprises" && : >"$scratch/unreachable" ;;
		esac

		# The other hosts of such a step would wait for this one. An edit is never interrupted for that.
		[ "$when" != together ] || is_in $result '0 6 7 9' || rm -f "$scratch/active"
	} 2>&1 | while IFS= read -r line && [ -d "$scratch" ]; do
		if is_field "$line"; then
			say "$line" >>"$scratch/fields-$1"
		elif [ -n "$line" ]; then
			say "   $host: $line"
		fi
	done
}

# reported_by NODES FIELD prints a field of the last steps of these nodes.
reported_by() { for number in $1; do field_in "$scratch/fields-$number" "$2"; done; }

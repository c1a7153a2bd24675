
# With ssh: observing all members, and ending a run with their states.

# survey checks this host's member for --ssh.
survey() {
	check_members
	check_ahead
	if [ $alone = yes ] && [ "$protocol" = galera ]; then require_alone; fi #[galera_hosts]
	exit 0
}

# report_member ends every survey, also one that has refused the plan before it looked at the server.
report_member() (
	[ -n "${seen:-}" ] || observe
	report_field state "$seen"
	report_field size "$size" #[galera]
	if is_adopted; then report_field adopted yes; fi #[galera]
	report_field cut-off "${is_cut_off:-no}" #[manticore]
	if may_lack_login; then report_field login missing; fi #[manticore]
	report_field description "$(describe_member)"
	if [ "$seen.$started.${reaction:-}" = serving.no.refuse ]; then report_field unplanned yes; fi
	if is_held; then report_field held yes; fi
	if [ -f "$state/approved" ]; then report_field approved yes; fi
	if [ -f "$state/edited" ] && [ ! -f "$state/cleaned" ]; then report_field originals yes; fi
	if [ -f "$state/log" ]; then report_field finished-step "$(finished_steps)"; fi
#[if galera]
	report_reach
	if has_lost_position; then report_field lost-position yes; fi
	if [ "$seen" = down ] && [ -s "$state/start-errors" ]; then report_field start-error "$(cat "$state/start-errors")"; fi
#[end]
)

# surveyed NODE FIELD prints a field of the node's last survey.
surveyed() { field_in "$scratch/survey-$1" "$2"; }

# surveyed_with FIELD VALUE prints the nodes that have reported this value.
surveyed_with() (
	matching=''
	for number in $everyone; do
		read_field "$scratch/survey-$number" "$1"
		[ "$field_values" != "$2" ] || matching="${matching:+$matching }$number"
	done
	say "$matching"
)

are_all_down() { [ -z "$(without "$everyone" "$(surveyed_with state down)")" ]; }

# survey_hosts NODES [OPTION [NODE]] checks members in parallel. With NODE, only that one gets the option. It records each failure in $scratch/surprises.
survey_hosts() (
	for number in $1; do
		extra=${2:-}
		[ "${3:-$number}" = "$number" ] || extra=''
		survey_host "$number" "$extra" &
	done
	wait
	refuse_early_joiners #[galera]
	[ ! -f "$scratch/surprises" ]
)

survey_host() {
	if [ -f "$scratch/early-$1" ] && mv "$scratch/early-$1" "$scratch/survey-$1" && [ -z "$2" ]; then return; fi

	for retry in yes yes no; do # 255 is the status of ssh itself
		there "$1" --survey --yes "$2" >"$scratch/survey-$1" 2>&1
		result=$?
		[ "$result.$retry" = 255.yes ] || break
		sleep 1
	done

	# A login that runs no commands can also end with status 0.
	if is_in "$result" '0 11' && [ -n "$(surveyed "$1" state)" ]; then return 0; fi

	case $result in
	0) say "$(called "$1") has not reported its state. Does ssh run commands there?" ;;
	255) say "$(called "$1") cannot be reached." && : >"$scratch/unreachable" ;;
	*) without_fields "$scratch/survey-$1" | sed '/^$/d' ;;
	esac >>"$scratch/surprises"
	[ "$result" -ne 9 ] || say "$1" >"$scratch/rejected" #[password]
	is_in "$result" '0 1 9 255' || : >"$scratch/outdated"
}

require_assumptions() {
	until survey_hosts "$@"; do #[!galera]
	until survey_hosts "$@" && adopt_joiners; do #[galera]
#[if password]
		if [ -f "$scratch/rejected" ] && [ ! -f "$scratch/outdated" ] && ask_password "$(called "$(cat "$scratch/rejected")")"; then
			rm -f "$scratch/rejected" "$scratch/surprises"
			continue
		fi
#[end]
		give_up "$(cat "$scratch/surprises")"
	done
}

# watch_hosts checks members every 10 seconds while a step runs on others. A failure ends the heartbeat.
watch_hosts() {
	ticks=0
	while tick && [ -f "$scratch/active" ] && kill -0 $$; do
		ticks=$((ticks + 1))
		[ $((ticks % 10)) -eq 0 ] || continue
		: >"$scratch/watching"
		start_other_managers "$1" #[pacemaker]
		survey_hosts "$1" || rm -f "$scratch/active"
		rm -f "$scratch/watching"
	done
}

show_survey() {
	ls "$scratch"/survey-* >/dev/null 2>&1 || return 0
	say "" "The members are now:"
	for number in $everyone; do
		say "  $(called "$number"): $(surveyed "$number" description | grep . || say unknown)"
	done | sort
#[if galera]
	for number in $everyone; do
		read_field "$scratch/survey-$number" start-error || continue
		say "The start of $(called "$number") has failed with:" "$(say "$field_values" | sed 's/^/    /')"
	done
#[end]

	if [ -n "$(surveyed_with unplanned yes)" ] && [ "$(surveyed "$base" state)" != serving ]; then warn_of_base ''; fi
	[ -z "$(surveyed_with held yes)" ] || hold_notice
}

# end_unreachable ends a run that has lost a connection. The plan may still be right, and the next run checks that.
end_unreachable() {
	advice_for_loss=$(replan_lines 'Only if a host does not come back, analyze again:')
	if is_restore; then advice_for_loss=''; fi #[galera_hosts]
	stop 1 "$(say "$1" "" "When all hosts can be reached, run the same command again. It continues where this run was." "$advice_for_loss")"
}

# give_up ends a run on all hosts, with the reason and the state that it leaves.
give_up() {
	notice_surveyed_run
	[ ! -f "$scratch/outdated" ] || replan "$1"
	[ ! -f "$scratch/unreachable" ] || end_unreachable "$(say "$1" && show_survey)"
	[ ! -f "$scratch/needs-operator" ] || stop 5 "$1
$(show_survey)

This step needs your answer. Continue without --yes:  $again"
	stop 1 "$1
$(show_survey)

Fix the cause, then run the same command again."
}

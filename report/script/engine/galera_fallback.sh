
# Galera: replacing a failed joint start with a bootstrap.

is_joint_member() { is_in "$1" "$joint_members"; }

# choose_fallback NODES prints the best node to bootstrap that is not one of these.
choose_fallback() {
	for candidate in $fallbacks; do
		if ! is_in "$candidate" "$1"; then say "$candidate" && return; fi
	done
}

# report_reach adds to the survey of a waiting member the addresses of its host, and those at which it reaches a Galera port.
report_reach() {
	[ "$started" = yes ] && [ "$seen" != serving ] && [ -n "$fallbacks" ] && [ -z "$bootstrap" ] || return 0
	[ -z "$engine" ] || return 0 #[containers]
	find_live_peers || return 0

	for address in $(hostname -I 2>/dev/null); do report_field address "$address"; done
	for peer in $live_peers; do
		report_field reaches "$(getent ahosts "${peer%:*}" 2>/dev/null | awk '{ print $1 }' | sort -u)"
	done
}

# is_reached NODE tells whether the last survey shows that another host reaches the port of this node.
is_reached() (
	for other in $(without "$everyone" "$1"); do
		for address in $(surveyed "$1" address); do
			if surveyed "$other" reaches | grep -qxF -e "$address"; then exit 0; fi
		done
	done
	exit 1
)

# prefer_reachable NODES changes $candidate to the best other node that a peer reaches. No node could join one that is cut off.
prefer_reachable() {
	for reachable in $fallbacks; do
		if is_in "$reachable" "$1" || ! is_reached "$reachable"; then continue; fi
		[ "$reachable" = "$candidate" ] || say "" "No other member reaches the Galera port of $(called "$candidate")."
		candidate=$reachable
		return
	done
}

# describe_fallback NODES tells the operator of a single host how to continue without these nodes.
describe_fallback() {
	candidate=$(choose_fallback "$1")
	[ -z "$candidate" ] || say "" "" "A bootstrap of $(called "$candidate") loses no more than the joint start. To do that instead, end this script on all hosts," \
		"and run on each:  $again --bootstrap $(word "$(called "$candidate")")"
}

# read_bootstrap turns the name after --bootstrap into the number of its node.
read_bootstrap() {
	[ -n "$bootstrap" ] || return 0
	for candidate in $fallbacks; do
		if [ "$bootstrap" = "$(called "$candidate")" ]; then bootstrap=$candidate && return; fi
	done
	stop 3 "Nothing was done: this script has no bootstrap of $bootstrap.${fallbacks:+ It has one of: $(called "$fallbacks")}"
}

# recall_fallback NUMBER continues with the bootstrap that a host has recorded. A second one could fork the cluster.
recall_fallback() {
	[ -z "$1" ] || [ "${bootstrap:-$1}" = "$1" ] || replan "An earlier run has begun the bootstrap of $(called "$1")."
	bootstrap=${bootstrap:-$1}
}

# enter_fallback selects the steps of a bootstrap on this host, and closes the notes of the joint start.
enter_fallback() {
	read_note "$state/fallback"
	recall_fallback "$note_text"
	[ -n "$bootstrap" ] || return 0

	if [ ! -f "$state/fallback" ] && is_in "$mode" 'go survey'; then leave_joint_start; fi
	"plan_from_$bootstrap"
	locate "$me"
}

leave_joint_start() {
	observe
	if [ "$seen" = serving ] || [ -f "$state/served-$me" ]; then
		check_member # that ends the hold of a node that serves
		replan "$self has been in a Primary Component, so the analysis is outdated."
	fi

	(umask 077 && mkdir -p "$state") || stop 1 "Nothing was done: cannot write to $keep."
	lock
	if [ $started = yes ]; then # its start explains the files, and its server has to confirm the position again
		record "$state/was-running" '' && record "$state.unconfirmed" ''
		rm -f "$state"/*/*.now
	fi
	rm -f "$state/started" "$state/phase-$me" "$state/latest" "$state/after" "$state/waited-before" "$state/held" "$state/approved"
	record "$state/fallback" "$bootstrap"
	note "leaving the joint start for the bootstrap of $(called "$bootstrap")"
	flush_notes
	unlock
}

# abandon_joint_start REASON is for a failure that leaves this node fit for a bootstrap.
abandon_joint_start() {
	[ -z "$stage" ] || stop 10 "$1"
	[ -n "$fallbacks" ] || replan "$1"
	stop 1 "$1$(describe_fallback '')"
}

# require_saved_view: a server deletes gvwstate.dat when it shuts down (codership/galera gcomm/src/pc.cpp, PC::close).
require_saved_view() {
	is_joint_member "$me" && say "$analyzed" | grep -q ' gvwstate.dat$' && [ ! -f "$data/gvwstate.dat" ] || return 0
	abandon_joint_start "The server of $self has deleted its gvwstate.dat, so a joint start would hang."
}

# fall_back NODES REASON ends the run on all hosts with the bootstrap of a node that is not one of these.
fall_back() {
	candidate=$(choose_fallback "$1")
	[ -n "$candidate" ] || return 0

	resume_if_formed
	prefer_reachable "$1"
	say "" "$2" "The joint start cannot complete. A bootstrap of $(called "$candidate") loses no more:"
	(bootstrap=$candidate && show_plan && say "") || exit
	if [ $yes = no ]; then
		ask "[Enter] bootstrap $(called "$candidate")   [q] quit:"
		agrees || decline_fallback
		resume_if_formed # the missing member may have returned while the prompt was open
	fi

	"plan_from_$candidate"
	rm -f "$scratch"/earlier-steps-* # they have the numbers of the joint start
	bootstrap=$candidate all=$(steps) is_surveyed=no
	run_everywhere
	exit
}

survey_anew() {
	rm -f "$scratch/outdated" "$scratch/unreachable" "$scratch/surprises"
	: >"$scratch/active"
	survey_hosts "$everyone"
}

# resume_if_formed returns only while no member serves. Otherwise the joint start has completed, and a bootstrap would fork it.
resume_if_formed() {
	survey_anew
	rm -f "$scratch/outdated" "$scratch/surprises" # the failed member has refused the joint start
	[ -n "$(surveyed_with state serving)" ] || return 0

	require_assumptions "$everyone"
	say "" "The joint start has completed after all, so no node is bootstrapped."
	fallbacks='' is_surveyed=yes
	run_everywhere
	exit
}

decline_fallback() {
	survey_anew
	next_run="To bootstrap later:  $again --bootstrap $(word "$(called "$candidate")")"
	[ -z "$(surveyed_with state serving)" ] || next_run='To continue, run the same command again.'
	stop 5 "$(say "No node was bootstrapped." "$(show_survey)" "" "$next_run")"
}


# Galera: replacing a failed joint start with a bootstrap.

is_joint_member() { is_in "$1" "$joint_members"; }

# choose_fallback NODES prints the best node to bootstrap that is not one of these.
choose_fallback() {
	for candidate in $fallbacks; do
		if ! is_in "$candidate" "$1"; then say "$candidate" && return; fi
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
	recall_fallback "$(cat "$state/fallback" 2>/dev/null)"
	[ -n "$bootstrap" ] || return 0

	if [ ! -f "$state/fallback" ] && is_in "$mode" 'go survey'; then leave_joint_start; fi
	"plan_from_$bootstrap"
	locate "$me"
}

leave_joint_start() {
	observe
	if [ "$seen" = serving ] || [ -f "$state/served-$me" ]; then replan "$self has been in a Primary Component, so the analysis is outdated."; fi

	(umask 077 && mkdir -p "$state") || stop 1 "Nothing was done: cannot write to $keep."
	lock
	if [ $started = yes ]; then # its start explains the files, and its server has to confirm the position again
		record "$state/was-running" '' && record "$state.unconfirmed" ''
		rm -f "$state"/*/*.now
	fi
	rm -f "$state/started" "$state/phase-$me" "$state/latest" "$state/after" "$state/held"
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

	rm -f "$scratch/outdated" "$scratch/surprises"
	: >"$scratch/active"
	"plan_from_$candidate"
	say "" "$2" "The joint start cannot complete. A bootstrap of $(called "$candidate") loses no more:" "" "$approval" ""
	if [ $yes = no ]; then
		ask "[Enter] bootstrap $(called "$candidate")   [q] quit:"
		agrees || stop 5 "The cluster stays down. To bootstrap later:  $again --bootstrap $(word "$(called "$candidate")")"
	fi

	bootstrap=$candidate all=$(steps) is_surveyed=no
	run_everywhere
	exit
}


# The unfinished run of another script.
#
# Only the script that wrote some notes can resume or undo them. Such a run does not stop this one: after a refusal,
# a new script is the right one, and it checks the members itself.

# store_script lets a later script name this one. A full disk does not stop the recovery for that.
store_script() {
	stored=$keep/recover-$id.sh
	[ ! -f "$stored" ] || return 0
	{ cat "$0" >"$stored.$$" && flush "$stored.$$" && mv "$stored.$$" "$stored"; } 2>/dev/null || rm -f "$stored.$$"
}

# list_runs prints DATE TIME ID NODE for the runs that have changed a node of this script, and were not undone.
list_runs() {
	for notes in "$keep"/*/*; do
		name=${notes#"$keep"/}
		case $name in *[!0-9a-f]*/* | */*[!0-9a-z]*) continue ;; esac
		is_same_server "$notes/record" || continue #[hosts]
		! grep -qx 'plan compare-rows' "$notes/record" || continue #[galera_hosts]
		[ "${name#*/}" = pods ] || continue #[pods]
		ls "$notes"/*/begun >/dev/null 2>&1 || continue #[pods]
		read -r day time _ 2>/dev/null <"$notes/log" && say "$day $time ${name%/*} ${name#*/}"
	done
}

# is_same_server RECORD: a host can have the servers of several clusters.
is_same_server() { [ -f "$1" ] && (select_recorded_node "$1"); }

select_recorded_node() {
	for which in $all_nodes; do
		nodes
		if is_wanted && grep -qxF -e "data $data" "$1"; then return 0; fi
	done
	return 1
}

# find_other_run prints that line for the latest run, and whether its script is stored, if it is unfinished and not of this script.
find_other_run() {
	list_runs | sort | tail -n 1 | while read -r day time other_id other_node; do
		[ "$other_id" != "$id" ] || continue
		[ ! -f "$keep/$other_id/$other_node/finished" ] || continue
		[ ! -f "$keep/$other_id/$other_node/handed-over" ] || continue #[pods]
		is_stored=no
		[ ! -f "$keep/recover-$other_id.sh" ] || is_stored=yes
		say "$day $time $other_id $other_node $is_stored"
	done
}

# notice_other_run sets $other_run to the text with which this run asks for approval, or ends before that.
notice_other_run() {
	# Most hosts have no other notes, and a survey runs before each step.
	[ -z "$stage" ] || return 0
	for notes in "$keep"/*/*/log; do
		case $notes in "$keep/$id"/*) continue ;; esac
		[ -f "$notes" ] || continue

		if [ "$mode" = survey ]; then report_field other-run "$(find_other_run)" && return; fi #[hosts]
		other_run=$(find_other_run | describe_other_run '')
		return
	done
}

# notice_surveyed_run does the same for --ssh, by the first survey.
notice_surveyed_run() {
	[ -z "$other_run" ] && [ -z "${current:-}" ] || return 0
	for number in $everyone; do
		other_run=$(surveyed "$number" other-run | describe_other_run "$number")
		[ -z "$other_run" ] || return 0
	done
}

# describe_other_run NODE reads a line of find_other_run, from the host of that node or from this one.
describe_other_run() {
	read -r day time other_id other_node is_stored && [ -n "$is_stored" ] || return 0
	say "Another recovery script is unfinished${1:+ on $(called "$1")}, since $day $time UTC. This script cannot resume or undo it."

	# Up to version 0.26.0, a script stored itself only if it ran the steps of all hosts.
	if [ "$is_stored" = no ]; then
		say "Unless it has asked for a new analysis, run that script again. No copy is stored. To find its file:" "grep -l '^id=$other_id' *.sh"
		return
	fi

	say "Unless it has asked for a new analysis, finish it with its stored copy:"
	stored=$(word "$keep/recover-$other_id.sh")
	say "sh $stored$keep_option" #[pods]
#[if hosts]
	if [ -z "$1" ]; then
		say "sh $stored$keep_option --node $other_node"
	elif [ "$one_host" = yes ]; then
		say "sh $stored$keep_option"
	else
		fetch_line "$1" "$stored" "recover-$other_id.sh"
		say "sh recover-$other_id.sh$keep_option$(ssh_options)"
	fi
#[end]
}

# fetch_line NODE PATH FILE prints the command that copies a script from a host. It may contain data, so only its owner can read it.
fetch_line() {
	find_target "$1" && reading="cat $2"
	[ "$(connect "$1" 'id -u' </dev/null 2>/dev/null)" = 0 ] || reading="sudo $reading" #[!login]
	say "(umask 077; ssh $(word "$destination") $(word "$reading") >$3)"
}

# ssh_options repeats all targets, because the other script may have none preset.
ssh_options() { say "$targets" | while read -r line; do [ -z "$line" ] || printf ' --ssh %s' "$(word "$line")"; done; }

# forget_superseded_run is for a script that can run. If its analysis knew the other one, it continues where that has stopped.
forget_superseded_run() {
	[ -n "${superseded:-}" ] || return 0
	while read -r known_id; do
		case ${other_run:-} in *"recover-$known_id.sh"* | *"^id=$known_id'"*) other_run='' ;; esac
	done <<END
$(say "$superseded" | tr ' ' '\n')
END
}

show_other_run() {
	[ -z "${other_run:-}" ] || say "" "$other_run"
	other_run=''
}

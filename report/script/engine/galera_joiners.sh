
# Galera: the disk of a joiner, and its failed start.

# require_space stops if the state transfer to the located node would not fit, unless the operator gives up its old data.
require_space() {
	[ $space_check = yes ] || is_in "$self" "$in_place" || return 0
	lacks_space || return 0
	shortage="$self needs $(size_of_mib "$needed_mib") free in $data for its state transfer, and has $(size_of_mib $((free / 1024))). It was not started."
	remedy="Free space there, or move old data that has before-recovery in its name to another disk. Delete no file of the database.
If the file system compresses data, add --no-space-check."

	if can_transfer_in_place; then
		offer="A transfer in place fits. It deletes the old data of $self ($(size_of_mib "$old_mib")), which is the only copy of any rows that the others lack."
		if ! is_in "$self" "$in_place"; then
			[ "$yes$relay" != yes ] || stop_alone "$(say "$shortage" "$remedy" "$offer" "To accept that, add:  --in-place $(word "$self")")"
			require_yes '' "$(say "$shortage" "$offer" "$(old_directories)" "Delete it?")"
		fi
		delete_old_directories
	fi
	if [ $space_check = yes ] && lacks_space; then stop_alone "$(say "$shortage" "$remedy")"; fi
}

# lacks_space needs a measurement. Without one nothing is deleted, and startable refuses the start.
lacks_space() { measure_space "$data" 2>/dev/null && [ $((free / 1024)) -lt "$needed_mib" ]; }

# old_directories lists the data that this script has set aside on this host.
old_directories() { kept_originals | while read -r original; do [ ! -d "$original" ] || say "$original"; done; }

# can_transfer_in_place is only for a joiner whose turn has come: until the others serve, its data may be needed.
can_transfer_in_place() {
	is_in "$me" "$joiners" && [ "${at:-0}" -gt "$service_step" ] && [ -n "$(old_directories)" ] || return 1
	old_mib=$(old_directories | tr '\n' '\000' | xargs -0 du -ck | awk 'END { print int($1 / 1024) }')
	[ $((free / 1024 + old_mib)) -ge "$needed_mib" ]
}

# require_serving_donor precedes the deletion of old data. An open port proves no donor: a waiting node and an arbitrator listen too.
# With --ssh, the base has just been seen serving.
require_serving_donor() {
	require_donor
	[ "$donor_is_watched" = no ] || return 0
	require_yes "The old data of $self is deleted only if another node serves, and this host cannot see that" \
		"Does another data node show wsrep_cluster_status = Primary and wsrep_local_state_comment = Synced?"
}

delete_old_directories() {
	require_serving_donor
	note "transfer in place: deleting $(old_directories | paste -s -d ' ' -)"
	record "$state/in-place" ''
	old_directories | while read -r original; do rm -rf "$original"; done
	sync -f "$data" 2>/dev/null
}

# note_empty_joiner lists what a node without any data has before its first start.
note_empty_joiner() {
	if [ $started = no ] && [ ! -e "$data/grastate.dat" ] && [ ! -e "$data/ibdata1" ] && [ ! -e "$data/mysql" ]; then
		entries "$data" >"$state/before-transfer"
	fi
}

# discard_partial_transfer empties that node again: the crash recovery of its unit can fail on half a copy.
discard_partial_transfer() {
	[ -f "$state/before-transfer" ] || return 0
	require_donor
	note "deleting the files of the failed transfer"
	recent "$data" "$state/before-transfer" | while read -r entry; do
		case ${entry#"$data"/} in *before-recovery* | lost+found | *.err | *.log) ;; *) rm -rf "$entry" ;; esac
	done
	rm -f "$state/failed-join"
}

# Galera erases the position in grastate.dat while a node joins (codership/galera galera/src/saved_state.cpp, mark_unsafe).
# After a start that aborts there, the next one asks for an SST, whoever issues it.

# hold_before_start keeps the manager from restarting a server that no step has stopped. A server that serves has joined already.
hold_before_start() {
	[ "$protocol" = galera ] && [ "$seen" != serving ] && [ -n "$units$engine" ] || return 0
	if engine_is_off; then return 0; fi #[containers]
	is_held || hold_server ''
}

# hold_waiting_server precedes all steps: the stop or start of another node can let this one join.
hold_waiting_server() {
	[ "$first_stage.$phase" = start.untouched ] && is_in "$seen" 'starting isolated' || return 0
	hold_before_start
	record "$state/held" ''
}

is_held_waiting() { [ "$first_stage.$phase" = start.untouched ] && [ -f "$state/held" ]; }

# note_failed_start follows each look at a server that is down. It keeps the errors for the last screen.
note_failed_start() {
	[ "$protocol" = galera ] && [ ! -f "$state/served-$which" ] || return 0
	[ "$phase" = started ] || is_held_waiting || return 0

	if [ "${active:-}" = failed ]; then start_errors >"$state/start-errors"; fi #[systemd]
	[ "$keeps_files" = yes ] && ! has_saved_position && has_run || return 0
	: >"$state/lost-position"
	rm -f "$permit" # the hold also covers a start by hand again #[systemd]
}

# withdraw_permit ends a run that leaves a start unfinished. No run may see that start abort, so the hold has to refuse the next one.
withdraw_permit() {
	[ "$keeps_files.$phase" = yes.started ] && [ -f "$permit" ] || return 0
	for unit in $(services); do
		if never_ready "$unit"; then rm -f "$permit"; fi
	done
}

# has_saved_position: with the seqno -1, only some units recover the position, and the others get an SST.
has_saved_position() { grep -qs "^uuid: *$expected_history" "$data/grastate.dat" && grep -qs '^seqno: *[0-9]' "$data/grastate.dat"; }

# has_lost_position tells whether another start could erase files that the plan keeps.
has_lost_position() { [ -f "$state/lost-position" ] && [ "$seen" = down ]; }

lost_position_notice() {
	say "The failed start has erased the position of $1, so another one could overwrite its data by an SST." \
		"Fix the cause. The next plan protects that data."
}

# can_repeat_start needs a run that has watched the start: only that shows that the node has never served.
can_repeat_start() {
	[ $is_watching = yes ] && ! is_adopted && ! is_restore || return 1
	[ -f "$state/before-transfer" ] || has_no_writes_of_its_own
}

# has_no_writes_of_its_own: Galera erases the UUID of a node that is ahead or inconsistent, and the next start overwrites its data.
# It also does that while it waits for a transfer, so only the server's own lines can tell these apart.
has_no_writes_of_its_own() {
	[ -n "$expected_history" ] || return 1
	grep -qs "^uuid: *$expected_history" "$data/grastate.dat" && return 0
	server_log 1000 | grep -qE '(WSREP:|\[Galera]) gcomm: connect' && ! server_log 1000 | grep -qiE 'Reversing history|inconsisten|consistency compromised' #[systemd]
}

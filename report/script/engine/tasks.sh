
# The tasks undo, cleanup, release and --status.

undo() {
	if [ ! -d "$state" ] || is_in "$me" "$(bystanders)"; then finish "Nothing was done on this host, so there is nothing to undo."; fi
	[ ! -f "$state/cleaned" ] || stop 4 "Nothing was restored: cleanup has deleted the originals."
	[ ! -f "$state/in-place" ] || stop 4 "Nothing was restored: the transfer in place has deleted the old data." #[galera_hosts]
	[ ! -f "$state/formed" ] || stop 4 "Nothing was restored: step $(cat "$state/formed") was the point of no return. The other servers may have accepted writes since.
To finish the recovery, run this script again. To remove only its holds:  $again release"
	me=$(sort -u "$state/edited" 2>/dev/null | paste -s -d ' ' -) #[pods]
	if is_restore; then require_restore_stopped; fi #[galera_hosts]
	require_unused
	for one in $me; do
		locate "$one"
		observe
		[ "$seen" != serving ] || stop 1 "Nothing was restored: the server of $self is up ($reason). Do not stop it."
	done
	files undoable #[!galera_hosts]
	if is_restore; then undo_restore; else files undoable; fi #[galera_hosts]
	files put_back
	for number in $(backwards); do
		run=$state/$number
		if [ -s "$run/back" ]; then
			say "$(cat "$run/back")"
			if sh "$run/back" 9<&-; then touch "$run/reverted"; else say "That command failed. Run it manually."; fi
		fi
	done
	release_holds #[hosts]
	name_leftovers
	note "undone"
	unlock
	mv "$state" "$state.undone-$(date +%s)"
	restored='All original files are restored.'
	[ "$recovers" = no ] || restored='The edited files are restored. A crash recovery that has run stays in the data files.'
	say "$restored Stopped pods remain stopped." #[pods]
	say "$restored The service is stopped." #[hosts]
	if stop_disables_snap; then snap_notice; fi #[snap]
}

# cleanup deletes the originals and copies that the steps kept. The log stays.
cleanup() {
	require_no_unreadable_table #[galera]
	[ -f "$state/finished" ] || stop 1 "Nothing was deleted: the steps of $self are not finished.
If a later script has finished the recovery, run cleanup with that one."
#[if galera]
	[ ! -f "$state/rows-differ" ] || stop 1 "Nothing was deleted: the nodes had different rows. When that is repaired, run this script with \"compare\".
To accept the difference instead, delete $state/rows-differ."
#[end]
#[if manticore]
	[ ! -f "$state/rows-differ" ] || stop 1 "Nothing was deleted: the nodes had different documents. When that is repaired, run this script again.
To accept the difference instead, delete $state/rows-differ."
#[end]
	who=$self launched=$(cat "$state/launched")
	if is_started_by_manager; then launched=$me; fi #[pacemaker]
	for member in $launched; do
		locate "$member"
		observe
		is_complete || [ "$seen" = unknown ] || stop 1 "Nothing was deleted: the cluster is not complete on $self ($reason)."
		[ -z "$(contradict_plan)" ] || replan "$(contradict_plan)" #[galera]
	done
	locate "$me" && find_earlier_originals #[hosts]
	require_new_data_readable #[galera]
	me=$(sort -u "$state/edited" 2>/dev/null | paste -s -d ' ' -) #[pods]
	confirm_cleanup
	: >"$state/cleaned"
	files delete_originals
	delete_earlier_originals || stop 1 "Not all originals could be deleted. Fix the cause, then run cleanup again." #[hosts]
	if is_restore; then remove_work_directory; fi #[galera_hosts]
	rm -rf "$state/OUT"
	[ "${only:+$0}" = "$keep/recover-$id.sh" ] || rm -f "$keep/recover-$id.sh" # --ssh may still need it for other nodes of this host
	write_record #[hosts]
	note "deleted the originals"
	say "The log is kept: $state/log"
}

# show_state ends the output of --status.
show_state() {
	say ""
	for member in $launched; do
		locate "$member"
		observe
		say "The server of $self now: $seen ($reason)."
	done
	if [ -f "$state/finished" ]; then say "This script finished here at $(cat "$state/finished")."; fi
}

release_all() {
	[ "$(id -u)" = 0 ] || [ -w "$keep" ] || stop 1 "Nothing was done. Run this script as root:  sudo $again release"
	for member in $all_nodes; do
		state=$keep/$id/$member
		locate "$member"
		is_wanted || continue
		release_holds
		(name_leftovers_of "$member")
	done
	if stop_disables_snap; then finish "$(snap_notice)"; fi #[snap]
	finish "The service can start again, also by itself at a boot. Nothing was started."
}


# The restore of a backup.

# Each of its steps leaves a marker in the work directory of its host. The markers tell what is
# done: a failed prepare or replay needs the earlier steps again.

# is_stage_pending reconciles the notes on the current command with its marker.
is_stage_pending() {
	select_work "$me"
	if [ -f "$state/started" ] || [ -e "$work/$marker" ] || { [ "$marker" = copied ] && [ -e "$work/ready" ]; }; then
		[ -f "$run/done" ] || { mkdir -p "$run" && mark_done; }
		return 1
	fi
	rm -f "$run/done"
}

is_restore() { [ -n "$restore_id" ]; }

# check_old_server stops before the first change if the restore could not be completed.
check_old_server() {
	[ "$first_stage" = replace ] || return 0
	[ "$seen" != serving ] || [ "$size" -le "${restore_members:-$size}" ] ||
		stop 1 "The cluster of $self has $size members, and this script restores $restore_members. Another member would keep serving the old data.
Name all of them in a new plan. Stop an arbitrator by hand, and start it after the restore."
}

# require_own_restore: all scripts for one backup share the markers, but only the one that has moved the old data can return it.
require_own_restore() {
	select_work "$me"
	[ -e "$work/emptied" ] && [ ! -f "$state/edited" ] || return 0

	for notes in "$keep"/*/*; do
		case $notes in "$keep/$id"/* | *.undone-*) continue ;; esac
		[ -f "$notes/edited" ] || continue
		[ ! -f "$notes/finished" ] || continue
		stop 1 "Nothing was done: another script has started this restore on $self. Finish or undo it with that script.
If its file is lost, move $notes out of $keep. The old data can then only be returned by hand."
	done
}

# contradict_restore prints a line if a server that this script has started serves other data.
contradict_restore() {
	[ "$phase.$synced" = started.yes ] || return 0
	case $history in "$restore_id"-*) return 0 ;; esac
	say "The server of $self has the cluster UUID $history, which is not that of this restore. Did it join a node that was not stopped?"
}

restore_advice() {
	say "" "Start no server by hand. Fix the cause, then run this script again: it continues the restore." "To return to the old data instead:  $again undo"
}

# root runs a command of copy_backup on the first node.
root() { if [ -n "$scratch" ]; then as_root "$base" "$*"; else "$@"; fi; }

# send_backup reads the backup under the paths that lastwrite was given.
send_backup() (
	cd "$backup_directory" 2>/dev/null || cd "$first_directory" || exit
	copy_backup && exit
	say "The backup was not copied. Run this script where the backup is, as a user who can read it."
	say "If it was inside the data directory, it has been set aside with that: run undo, move the backup elsewhere, and plan again."
	exit 1
)

# deliver_backup copies the backup from this machine, unless the first node needs it no more.
deliver_backup() {
	select_work "$base"
	if as_root "$base" "test -e $work/copied || test -e $work/ready || test -e $(word "$keep/$id/$base/started")" </dev/null; then return 0; fi
	say "   Copying the backup to $(called "$base")."
	send_backup </dev/null || give_up "Step $current is not done."
}

# resume_restore takes back an installation or a replay that did not end. Half of a replay cannot be continued.
resume_restore() {
	select_work "$me"
	[ -f "$state/edited" ] && [ ! -f "$state/started" ] && [ -e "$work/installing" ] && [ ! -e "$work/$last_marker" ] || return 0
	[ ! -e "$work/installed" ] || [ -e "$work/started.sql" ] || return 0
	require_unused
	say "The restore was interrupted on $self. It starts again from the backup; the old data stays aside."
	note "discarding a partial restore"
	remove_restored
}

# remove_restored empties the directories of this host again. What a server may have written to is kept in the work directory.
# shellcheck disable=SC1091,SC2153,SC2154 # the first step wrote this file
remove_restored() {
	. "$work/paths"
	abandoned=$(mktemp -d "$work/abandoned-XXXXXX") || stop 1 "Cannot write to $work. Is the disk full?"
	entries "$DATA" | grep -v "^$DATA/.*/" | while read -r entry; do
		if grep -qxF -e "${entry##*/}" "$work/kept"; then continue; fi
		if [ -f "$state/started" ]; then mv "$entry" "$abandoned"; else rm -rf "$entry"; fi || exit
	done || stop 1 "The restored files in $DATA could not be removed."
	(move_outside_files '' "$abandoned/other-directories") || stop 1 "The restored files outside $DATA could not be removed."
	if [ -f "$state/started" ]; then say "The restored data is kept in $abandoned."; else rm -rf "$abandoned"; fi
	for noted in "$state"/*/1.path; do # edits of the files that are gone now
		case $(cat "$noted" 2>/dev/null) in "$DATA"/?* | "$data"/?*) rm -rf "${noted%/*}" ;; esac
	done
	for marker in ready replayed installed started.sql installing; do rm -f "$work/$marker"; done
}

# require_restore_stopped says how to undo a restore whose server runs.
require_restore_stopped() {
	locate "$me"
	observe
	if [ "$started" = no ] || is_in "$seen" 'down unknown'; then return 0; fi
	stop 1 "Nothing was restored: the server of $self runs on the restored data ($reason).
To return to the old data, stop the servers of all nodes, then run this again."
}

# undo_restore makes room for the old data, and returns its files to the other directories.
# shellcheck disable=SC1091,SC2154 # the first step wrote this file
undo_restore() {
	select_work "$me"
	[ -f "$state/edited" ] && [ -f "$work/paths" ] || return 0
	. "$work/paths"
	if [ -e "$work/emptied" ]; then
		[ -n "$(kept_originals)" ] || stop 4 "Nothing was restored: the old data of $self is no longer where this script left it.
After an SST, a mount point has it in $DATA/*-sst_in_progress."
		remove_restored
		rm -f "$work/emptied"
	fi
	[ ! -d "$OLD" ] || (move_outside_files "$OLD" '') || stop 1 "The files in $OLD could not be moved back."
}

remove_work_directory() { select_work "$me" && rm -rf "$work"; }


# The operator's own backup.

# expect_backup STEP NODES TEXT precedes a step that puts data at risk. It is no step, so no host waits for another.
expect_backup() {
	if [ "$mode" = order ]; then say "backup$1 each $2"; fi #[hosts]
	case $mode.$stage in go. | show. | "show.backup$1") ;; *) return 0 ;; esac
	is_in "$me" "$2" || [ "$1" = "$forming_stop" ] || return 0 #[hosts]
	[ ! -f "$state/backed-up-$1" ] && ! grep -qsx "${2%% *}" "$state/started" || return 0

	say "" "-  $(called "$2"): $3"
	[ "$mode" = go ] || return 0
	await_backup "$2"
	record "$state/backed-up-$1" ''
}

#[if hosts]
# await_backup_everywhere asks only once for the backup of $those nodes: their hosts keep the answer.
await_backup_everywhere() {
	answer_note=backed-up-${current#backup} is_answered=yes
	for number in $those; do
		is_in "$number" "$everyone" && [ -n "$(in_state_of "$number" "ls $answer_note started 2>/dev/null" </dev/null)" ] || is_answered=no
	done
	[ $is_answered = no ] || return 0

	(show_step)
	await_backup "$those"
	[ $yes = no ] || return 0
	for number in $those; do
		if is_in "$number" "$everyone"; then in_state_of "$number" ": >$answer_note" </dev/null; fi
	done
}

#[end]
# await_backup NODES
await_backup() {
	if [ "$yes" = yes ]; then
		require_in_place "$1" #[galera]
		say "   With --yes, this script continues without waiting for it."
		return
	fi
	ask "   [Enter] the backup is complete   [q] quit:"
	agrees || stop 5 "Make the backup, then run this script again. To cancel the recovery: $again undo"
}

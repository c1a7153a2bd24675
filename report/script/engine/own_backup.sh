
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


# The operator's own backup.

# expect_backup NODES TEXT precedes the first change. It is no step, so no host waits for another.
expect_backup() {
	if [ "$mode" = order ]; then say "backup each $1"; fi #[hosts]
	case $mode.$stage in go. | show. | show.backup) ;; *) return 0 ;; esac
	is_in "$me" "$1" || return 0 #[hosts !forming_stop]
	[ ! -f "$state/backed-up" ] && [ ! -f "$state/started" ] || return 0

	say "" "-  $(called "$1"): $2"
	[ "$mode" = go ] || return 0
	await_backup
	record "$state/backed-up" ''
}

await_backup() {
	if [ $yes = yes ]; then
		say "   With --yes, this script assumes that you have it."
		return
	fi
	ask "   [Enter] the backup is complete   [q] quit:"
	agrees || stop 5 "Make the backup, then run this script again. To cancel the recovery: $again undo"
}


# The temporary settings that an unfinished run leaves.

# leftover NODES COMMAND REMOVAL WARNING REMEDY takes a row of the plan. A command that was interrupted may have had its effect.
leftover() {
	is_in "$me" "$1" || return 0 #[hosts]
	[ -f "$state/$2/begun" ] && [ ! -f "$state/$2/reverted" ] || return 0
	if [ -f "$state/$3/begun" ] && [ -f "$state/$3/done" ]; then return 0; fi # a skipped command was not begun

	# Several commands can make the same setting.
	case $named_leftovers in *"<$4>"*) return 0 ;; esac
	named_leftovers="$named_leftovers<$4>"
	say "" "NOTE: $4 If you do not finish this script, remove that on $self:" "$5" #[hosts]
	say "" "NOTE: $4 If you do not finish this script, remove that:" "$5" #[pods]
}

name_leftovers() {
	named_leftovers=''
	if [ "${has_leftovers:-no}" = yes ] && [ ! -f "$state/finished" ]; then leftovers; fi
}

name_leftovers_of() {
	me=$1
	name_leftovers
}

# name_all_leftovers asks the hosts, because --ssh can end between two surveys.
name_all_leftovers() {
	[ "$has_leftovers.$task" = yes. ] || return 0
	for number in ${everyone:-}; do
		there "$number" --leftovers 2>/dev/null || say "" "NOTE: $(called "$number") may have temporary settings. To see them:  $again --status"
	done
}

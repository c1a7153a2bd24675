
# Listing and deleting what recoveries have kept.

# describe_originals reads paths. It prints their sizes, and first the tables that only they have.
describe_originals() {
	while read -r original; do
		tables=$(tables_only_in "$original") #[galera]
		[ -z "$tables" ] || say "  ONLY the next directory has: $tables" #[galera]
		du -sh "$original" | sed 's/^/  /'
	done
}

list_originals() {
	kept_originals | describe_originals
	say "  the copies in $state"
}

# tables_only_in DIRECTORY names the tables with files there that the located node has not. It does not compare rows.
tables_only_in() {
	[ -d "$1" ] || return 0
	find "$1/" \( -name '*.frm' -o -name '*.ibd' \) ! -name '#*' ! -name 'FTS_*' ! -name 'fts_*' |
		sed 's,//*,/,g; s,.*/\([^/]*/[^/]*\)\....$,\1,; s,#.*,,; s,\.before-recovery[^/]*/,/,' | sort -u | while read -r kept_table; do
		case $kept_table in mysql/* | */mysql | sys/* | performance_schema/*) continue ;; esac
		set -- "$data/$kept_table"[.#]*
		[ -e "$1" ] || say "${kept_table%/*}.${kept_table#*/}"
	done | tr -d '\000-\011\013-\037\177' | awk 'NR <= 10 { printf "%s%s", (NR > 1 ? ", " : ""), $0 } END { if (NR > 10) printf ", and %d more", NR - 10 }'
}

delete_originals() {
	cat "$state"/*/*.originals 2>/dev/null | sort -u | while read -r number recorded; do
		original=$(find_original "$number" "$recorded")
		if [ -z "$original" ]; then say "No longer at this path, so not deleted: $recorded" && continue; fi
		delete_original "$original" || exit 1
	done || stop 1 "Not all originals could be deleted. Fix the cause, then run cleanup again."

	rm -f "$state"/*/*.copy "$state"/*/*.originals
	rm -f "$state.rewritten" #[pods]
	remove_volume_notes #[pods]
}

delete_original() {
	if [ -d "$1" ] && use=$(describe_use "$1"); then say "Not deleted: $1 is in use: $use" && return 1; fi #[hosts]
	rm -rf "$1" || return 1
	say "Deleted $1"
	case ${1%/*} in */lost@002bfound) rmdir "${1%/*}" 2>/dev/null || true ;; esac
}

# describe_use DIRECTORY succeeds if something depends on it, as when a server has been started on old data.
describe_use() {
	kept=$(resolved "$1")
	case $(resolved "$data")/ in "$kept"/*) say "the data directory is there" && return ;; esac

	# Symbolic links and .isl files lead to the databases and tables outside the data directory.
	if find "$data/" -maxdepth 2 -name '*before*recovery*' -prune -o -type l -exec readlink -f {} \; -o -name '*.isl' -exec awk 1 {} + 2>/dev/null |
		sed 's,$,/,' | grep -qF -e "$kept/"; then
		say "a link in $data leads there" && return
	fi

	# The open files of a container have other paths, and so has its mount: only the name is the same.
	if cat /proc/[0-9]*/mountinfo 2>/dev/null | grep -qF -e "/${kept##*/} " -e "/${kept##*/}/"; then say "it is part of a mount" && return; fi
	users "$kept" | grep .
}

# The newest script also deletes what earlier ones and typed steps have kept. Their scripts may be gone, or unfinished.

# earlier_notes prints the directories with the notes of other scripts about this server.
earlier_notes() {
	for notes in "$keep"/*/*; do
		case ${notes#"$keep"/} in "$id"/* | */*[!0-9]*) continue ;; esac
		if grep -qsxF -e "data $data" "$notes/record"; then say "$notes"; fi
	done
}

# find_earlier_originals sets $earlier_originals to their paths. It leaves them out, and says why, while they may be needed.
find_earlier_originals() {
	earlier_originals=$({ kept_originals | with_resolved_parents | sed p && list_all_originals | with_resolved_parents | sort -u; } | sort | uniq -u)
	[ -n "$earlier_originals" ] || return 0
	obstacle=$(describe_earlier_need | sed q)
	[ -n "$obstacle" ] || return 0

	say "" "What other recoveries have kept on $self stays, because $obstacle"
	say "$earlier_originals" | describe_originals
	earlier_originals=''
}

# with_resolved_parents reads paths. Through a link, the notes and the search can have different ones for the same file.
with_resolved_parents() { while read -r original; do say "$(resolved "${original%/*}/" | sed 's,/$,,')/${original##*/}"; done; }

# list_all_originals has what the notes name, and the directories with the names that the steps give them.
list_all_originals() {
	earlier_notes | while read -r notes; do originals_in "$notes"; done
	[ -n "$data" ] || return 0

	# The old files of a mount point are within it, and MariaDB may have encoded their names.
	set -- "$data"/lost+found/.before-recovery-* "$data"/lost@002bfound/.before-recovery-* "$data"/before?*recovery?*sst_in_progress
	for original in "$(resolved "$data")".before-recovery* "$data"/*.before-recovery* "$data"/.before-recovery-* "$@"; do
		if [ -d "$original" ] && [ ! -L "$original" ]; then say "$original"; fi
	done
}

describe_earlier_need() {
	latest_run=$(list_runs | sort | tail -n 1)
	case $latest_run in *" $id "*) ;; *) say "a later script has run here. Use the cleanup of that one." ;; esac

	# The old data of a node that the plan has left down may be all that it has.
	observe
	is_complete || [ "$seen.$started" = unknown.yes ] || say "its server does not serve in the complete cluster ($reason)."

	earlier_notes | while read -r notes; do
		if is_open "$notes/busy"; then say "another script is running here."; fi
		for mark in "$notes"/rows-differ "$notes"/unreadable-*; do
			[ ! -f "$mark" ] || say "an earlier script has found different or unreadable data. If that is repaired, delete $mark."
		done
	done
}

# delete_earlier_originals fails if one could not be deleted. Only an answer to the list gives up the last copy of a table.
delete_earlier_originals() {
	[ -n "$earlier_originals" ] || return 0
	failure=0
	while read -r original; do
#[if galera]
		if [ "$yes$agreed_list" = yes ] && [ -n "$(tables_only_in "$original")" ]; then
			say "Kept $original: only it has some tables. To delete it, run cleanup without --yes."
			continue
		fi
#[end]
		close_notes_of "$original"
		delete_original "$original" || failure=1
	done <<END
$earlier_originals
END

	earlier_notes | while read -r notes; do
		if [ ! -f "$notes/cleaned" ] || [ -n "$(originals_in "$notes")" ]; then continue; fi
		grep -v '^aside ' "$notes/record" >"$notes/record.new" && mv "$notes/record.new" "$notes/record"
		rm -f "$notes"/*/*.copy "$notes"/*/*.originals
	done
	return $failure
}

# close_notes_of PATH ends the undo of the script that has kept it, which would remove the new data and have nothing to put back.
close_notes_of() {
	earlier_notes | while read -r notes; do
		if originals_in "$notes" | with_resolved_parents | grep -qxF -e "$1"; then : >"$notes/cleaned"; fi
	done
}

# confirm_cleanup shows the list, and asks. With --ssh, one call shows it, and the next deletes only if it is still the same.
confirm_cleanup() {
	list_digest=$({ kept_originals && say "$earlier_originals"; } | cksum | tr ' ' -) #[hosts]
#[if hosts]
	if [ "${agreed_list:-none}" != none ]; then
		[ "$agreed_list" = "$list_digest" ] || stop 1 "Nothing was deleted: the originals of $self have changed since they were listed. Run cleanup again."
		return
	fi
#[end]

	say "" "The originals of $who, which may hold the only copy of discarded or unreplicated rows:"
	files list_originals
#[if hosts]
	if [ -n "$earlier_originals" ]; then say "Earlier recoveries have kept these, which may too:" && say "$earlier_originals" | describe_originals; fi
	if [ "$agreed_list" = none ]; then report_field list "$list_digest" && exit 0; fi
#[end]

	[ "$yes" = no ] && { [ -f "$state/edited" ] || [ -n "${earlier_originals:-}" ]; } || return 0
	ask "Delete them? Type yes, or press Enter to keep them:"
	[ "$answer" = yes ] || stop 5 "Nothing was deleted."
}

#[if hosts]
# clean_everywhere lists the originals of all hosts before it asks.
clean_everywhere() {
	cleaning=$everyone
	if [ $yes = no ]; then
		cleaning=''
		for number in $everyone; do
			say ""
			if there "$number" cleanup --yes --listed none >"$scratch/fields-$number"; then cleaning="$cleaning $number"; fi
			without_fields "$scratch/fields-$number"
		done
		for number in $(without "$everyone" "$cleaning"); do failed="$failed $(called "$number")"; done
		[ -n "$cleaning" ] || return 0

		say ""
		ask "Delete these originals on $(called "$cleaning")? Type yes, or press Enter to keep them:"
		[ "$answer" = yes ] || stop 5 "Nothing was deleted."
	fi

	for number in $cleaning; do
		say ""
		list_digest=$(reported_by "$number" list)
		there "$number" cleanup --yes "${list_digest:+--listed $(word "$list_digest")}" || failed="$failed $(called "$number")"
	done
}
#[end]


# Galera: testing the donors, and keeping a second copy of the data until then.

# await_synced precedes the read of a node's tables. The start of a container or a pod returns before its transfer ends.
await_synced() {
	locate "${me%% *}"
	[ -n "$protocol" ] || return 0 # a server without Galera
	start_waiting
	while observe && [ "$seen.$synced" != serving.yes ] && [ "$seen" != unknown ]; do
		[ $((waited - progressed)) -lt 3600 ] || stalled
		pause
	done
}

# require_tables_read keeps cleanup from deleting the second copy if the step that reads the tables has failed, or was skipped.
require_tables_read() {
	[ -n "$renamed_copy" ] && is_in "$renamed_copy" "$me" && [ ! -f "$state/tables-read" ] || return 0
	stop 1 "Nothing was deleted: the old data of $(called "$renamed_copy") may be the last intact copy, and its new tables have not all been read.
To read them, run this script again."
}

#[if hosts]
# show_second_copy prints where the old data of this host is, and how to get its rows.
show_second_copy() {
	[ "$me" = "$renamed_copy" ] || return 0
	old_directories | while read -r original; do
		find "$original" -maxdepth 2 -type d -name mysql
	done | sed 's,/mysql$,,;q' | while read -r old_data; do
		say "" "The old data of $self is kept. To get the rows of a table from it, or from a copy of it:" \
			"lastwrite dump $(word "$old_data") --table DATABASE.TABLE --out rows"
	done
}

# note_failed_transfer records that a started joiner no longer has its own data. Galera erases the UUID before any SST.
note_failed_transfer() {
	[ "$phase" = started ] && is_in "$me" "$joiners" || return 0
	[ -n "$expected_history" ] && grep -qs "^uuid: *$expected_history" "$data/grastate.dat" && [ ! -e "$data/sst_in_progress" ] && return 0
	: >"$state/failed-transfer"

	show_second_copy
	[ -n "$stage" ] || say "" "Do not continue on the other hosts: a state transfer there could fail too, after erasing their data."
}

# protect_other_joiners leaves out the joiners that would get an SST, after that of an $unable node has failed. The donor may be the cause.
protect_other_joiners() {
	has_failed=no
	for number in $unable; do
		in_state_of "$number" '[ ! -f failed-transfer ]' </dev/null || has_failed=yes
	done
	[ $has_failed = yes ] || return 0

	for number in $(without "$joiners" "$left_out"); do
		if has_joined "$number" || can_join_by_ist "$number"; then continue; fi
		left_out="$left_out $number"
		say "   $(called "$number") is not started either: its state transfer could fail too, after erasing its data."
	done
	transfer_advice="A state transfer has failed, and its donor may be damaged. Start no other node by hand. To find the cause:
$recollect --out $(word "$(next_collection)")"
}

has_joined() { [ "$(in_state_of "$1" "[ ! -f served-$1 ] || echo joined" </dev/null)" = joined ]; }

# can_join_by_ist NODE succeeds only if the gcache of the base still has the first write set that the node lacks.
can_join_by_ist() (
	select_role "$1"
	[ -n "$ist_seqno" ] && is_in "$base" "$everyone" || exit 1
	ask_member "$base" "SHOW STATUS LIKE 'wsrep%'" 2>/dev/null | awk -v has="$ist_seqno" '
		$1 == "wsrep_local_cached_downto" && $2 ~ /^[0-9]+$/ && $2 > 0 && $2 <= has + 1 { reaches = 1 }
		$1 == "wsrep_last_committed" && $2 == has { reaches = 1 }
		END { exit !reaches }'
)

# test_donors NODE precedes a step. The writes of clients can turn a planned IST into an SST, which would copy a damaged page.
test_donors() {
	donors=$(without "$unchecked_donors" "$1 $read_donors")
	[ -n "$donors" ] && is_in "$current" "$ist_steps" && is_in "$base" "$everyone" || return 0
	if can_join_by_ist "$1" || has_joined "$1"; then return 0; fi

	# A base that is down fails these queries too, and needs a new analysis.
	require_assumptions "$everyone"
	is_surveyed=no # the read can take hours

	for donor in $(surveyed_with state serving); do
		is_in "$donor" "$donors" || continue
		say "   $(called "$1") may get a full state transfer after all, so its donor is tested first."
		if ! read_all_tables "$donor"; then
			require_assumptions "$everyone"
			give_up "$(called "$1") was not started: not all tables of $(called "$donor") were read. If one is damaged, run: lastwrite explain LWX023"
		fi
		read_donors="$read_donors $donor"
	done
}
#[end]

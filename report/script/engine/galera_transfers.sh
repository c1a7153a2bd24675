
# Galera: protecting the data of joiners from their state transfers.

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

# require_in_place NODES stops --yes before a transfer that would overwrite the only copy of a node's files.
require_in_place() {
	refused='' consent=''
	for number in $1; do
		if ! is_in "$number" "$overwritten_nodes" || is_in "$(called "$number")" "$in_place"; then continue; fi
		refused="$refused $number" consent="$consent --in-place $(word "$(called "$number")")"
	done
	[ -z "$refused" ] || stop 5 "A state transfer would overwrite $(called "$refused"), and no step can keep the old files.
Make the backup, then run this script again without --yes. To do without it, add: $consent"
}

#[if hosts]
# show_old_data prints where the old data of this host is, and how to get its rows.
show_old_data() {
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

	show_old_data
	[ -n "$stage" ] || say "" "Do not continue on the other hosts: a state transfer there could fail too, and their data may be needed."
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
		say "   $(called "$number") is not started either: its state transfer could fail too, and its data may be needed."
	done
	transfer_advice="A state transfer has failed, and its donor may be damaged. Start no other node by hand. To find the cause:
$recollect --out $(word "$(next_collection)")"
}

# require_lasting_quorum ends the run if the first joiner of a bootstrapped node has died in its view. That node is one of two,
# so it becomes non-Primary within seconds, and the next joiner would hang (measured with MariaDB 11.8).
require_lasting_quorum() {
	[ $forms = yes ] || return 0
	require_assumptions "$everyone"
	[ "$(surveyed_with state serving).$(surveyed "$base" size)" = "$base.2" ] || return 0
	[ "$(surveyed_with lost-position yes)" = "$unable" ] || return 0 # any other joiner can be started again, which restores the quorum
	replan "$(say "$(called "$unable") has died in the cluster of $(called "$base"), which loses its quorum by that." "$(lost_position_notice "$(called "$unable")")")"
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

# require_ist NODE precedes a step, and leaves that node out if the writes of clients have turned its IST into an SST.
require_ist() {
	is_in "$current" "$ist_steps" && is_in "$base" "$everyone" || return 0
	if can_join_by_ist "$1"; then return 0; fi

	# A base that is down fails that query too, and needs a new analysis. A server that runs has asked for its transfer already.
	require_assumptions "$everyone"
	[ "$(surveyed "$1" state)" = down ] || return 0

	# That survey has waited for a base that was without a quorum for a moment.
	if can_join_by_ist "$1"; then return 0; fi

	left_out="$left_out $1"
	say "   $(called "$1") is not started: the gcache of $(called "$base") is not known to reach back to it, and an SST would overwrite its files."
	transfer_advice="A new plan sets those files aside first. Collect again:
$recollect --out $(word "$(next_collection)")"
}

# keep_only_donor reduces $those to the Synced member with the lowest index, which Galera chooses as the donor.
# Unless every member that runs has answered, they all stay.
keep_only_donor() {
	require_assumptions "$everyone"
	indexes=''
	for member in $(without "$everyone" "$(surveyed_with state down)"); do
		index=$(ask_member "$member" "SHOW STATUS LIKE 'wsrep%'" 2>/dev/null | awk '
			$1 == "wsrep_local_state_comment" && $2 == "Synced" { synced = 1 }
			$1 == "wsrep_local_index" && $2 ~ /^[0-9]+$/ { found = $2 }
			END { if (synced) print found }')
		[ -n "$index" ] || return 0
		indexes="$indexes$index $member
"
	done

	donor=$(printf %s "$indexes" | sort -n | sed 's/.* //; q')
	[ -n "$donor" ] || return 0
	say "   $(called "$donor") will be the donor."
	if is_in "$donor" "$those"; then those=$donor; else those=''; fi
}
#[end]

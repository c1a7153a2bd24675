
# The record of this recovery, which lastwrite collect reads.

# write_record replaces the record if it is outdated. A full disk does not stop the recovery for that.
write_record() {
	[ -s "$state/record-begun" ] || date -u '+%Y-%m-%dT%H:%M:%SZ' >"$state/record-begun"
	record_text=$(describe_progress)
	read_note "$state/record"
	[ "$record_text" != "$note_text" ] || return 0
	say "$record_text" >"$state/record.new" && flush "$state/record.new" && mv "$state/record.new" "$state/record" && flush "$state/record"
}

describe_progress() {
	read -r begun <"$state/record-begun"
	if [ -f "$state/rows-equal" ]; then record_head=$(say "$record_head" | grep -v '^loss'; say "equal-rows $loss_if_equal"); fi #[galera_hosts]
	say "$record_head" "script $id" "node ${state##*/}" "data $data" "begun $begun"
	describe_position #[galera_hosts]
	[ ! -f "$state/started" ] || say "started yes"
	if is_replay_pending; then say "replaying yes"; fi #[galera_hosts]
	[ ! -f "$state/finished" ] || sed 's/ /T/; s/ UTC$/Z/; s/^/finished /' "$state/finished"
	[ ! -f "$state/tables-read" ] || say "tables-read yes" #[galera_hosts]
	[ ! -f "$state/rows-differ" ] || grep -s '^differs ' "$state/record" #[galera_hosts|manticore]
	grep -s '^agreed ' "$state/record" #[galera_hosts]
	[ ! -f "$state/edited" ] || kept_originals | while read -r original; do [ ! -d "$original" ] || say "aside $original"; done
}
#[if galera_hosts]

# describe_position keeps the seqno of a crashed node, which a start outside these steps could replace with the zero UUID.
describe_position() (
	select_role "${state##*/}"
	[ -n "$analyzed_position" ] || exit 0
	read_note "$state/recovered"
	say "position ${analyzed_position%:*}:${note_text:-${analyzed_position##*:}}"
)
#[end]

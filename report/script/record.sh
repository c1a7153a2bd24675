
# The record of this recovery, which lastwrite collect reads.

# write_record replaces the record. A full disk does not stop the recovery for that.
write_record() {
	[ -s "$state/record-begun" ] || date -u '+%Y-%m-%dT%H:%M:%SZ' >"$state/record-begun"
	{
		say "$record_head" "script $id" "data $data" "begun $(cat "$state/record-begun")"
		[ ! -f "$state/started" ] || say "started yes"
		if is_replay_pending; then say "replaying yes"; fi #[galera_hosts]
		[ ! -f "$state/finished" ] || sed 's/ /T/; s/ UTC$/Z/; s/^/finished /' "$state/finished"
		kept_originals | while read -r original; do [ ! -d "$original" ] || say "aside $original"; done
	} >"$state/record.new" && flush "$state/record.new" && mv "$state/record.new" "$state/record" && flush "$state/record"
}


# cowsql and dqlite: the position of a server, and the files that do not affect it.

# raft_position prints a lower bound of the last index, from the names of the closed segments and
# snapshots. A start closes all open segments, so the bound covers every entry from before it.
raft_position() {
	for log_file in "$data"/[0-9]*-* "$data"/snapshot-*.meta; do say "${log_file##*/}"; done |
		sed -n -e 's/^[0-9]\{16\}-0*\([0-9][0-9]*\)$/\1/p' -e 's/^snapshot-[0-9]*-\([0-9][0-9]*\)-[0-9]*\.meta$/\1/p' |
		sort -n | sed -n '$s/.*/; its Raft log is at entry & or later/p'
}

# holds_no_entries FILE DIGEST tells whether the end of a daemon explains a change to an analyzed file. One without a quorum
# gives up by itself, dumps its database, and deletes its unused segments. Our stop can release a unit that checkpoints the dump.
holds_no_entries() {
	if is_rewritten_by_planned_stop "$1"; then return 0; fi
	case $lacked_quorum.$phase.$1 in
	yes.*.db.bin | yes.*.db.bin-* | *.stop*.db.bin | *.stop*.db.bin-*) true ;;
	yes.*.open-*) [ ! -e "$data/$1" ] && [ "$2  -" = "$(head -c 16384 /dev/zero | sha256sum)" ] && ! has_new_segment ;;
	*) false ;;
	esac
}

# is_rewritten_by_planned_stop FILE is for a server that served during the analysis. Its shutdown, whoever asked for it, dumps
# the database and closes all open segments. The guards of the first edit then test where the log ends.
is_rewritten_by_planned_stop() {
	case $first_stage.$1 in stop-serving.db.bin | stop-serving.db.bin-* | stop-serving.open-*) ;; *) return 1 ;; esac
	set -- "$data"/open-*
	[ ! -e "$1" ] || is_in "$phase" 'stopping stopped'
}

# has_new_segment: an open segment that has received entries is renamed to their range.
has_new_segment() {
	for segment in "$data"/[0-9]*[0-9]; do last_segment=$segment; done
	[ -e "$last_segment" ] && ! say "$analyzed" | grep -q " ${last_segment##*/}\$"
}

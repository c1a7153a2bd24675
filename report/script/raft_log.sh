
# cowsql and dqlite: the position of a running server.

# raft_position prints a lower bound of the last index, from the names of the closed segments and
# snapshots. A start closes all open segments, so the bound covers every entry from before it.
raft_position() {
	for log_file in "$data"/[0-9]*-* "$data"/snapshot-*.meta; do say "${log_file##*/}"; done |
		sed -n -e 's/^[0-9]\{16\}-0*\([0-9][0-9]*\)$/\1/p' -e 's/^snapshot-[0-9]*-\([0-9][0-9]*\)-[0-9]*\.meta$/\1/p' |
		sort -n | sed -n '$s/.*/; its Raft log is at entry & or later/p'
}


# Galera: stopping a cluster that serves under the zero UUID.

# is_live tells whether the located node may still change its files.
is_live() { [ "$first_stage" = stop-serving ] && [ ! -f "$state/settled" ]; }

# has_zero_uuid tells whether the observed server is in the cluster that the plan ends. Any other UUID is that of a recovered one.
# A node that has joined under the zero UUID reports none (measured with MariaDB 11.8).
has_zero_uuid() { [ -z "$history" ] || [ "$history" = 00000000-0000-0000-0000-000000000000 ]; }

# require_live_base stops if the node that has to receive all writes has left the cluster.
require_live_base() {
	[ "$which.$phase.$first_stage" = "$base.untouched.stop-serving" ] || return 0
	[ "$seen" = serving ] || replan "The plan relies on $self, which no longer serves: $reason."
}

# settle_files records the files as the stop has left them. From now on they must not change.
settle_files() {
	is_live || return 0
	record "$state/settled" ''
	accept_server_writes
}

# require_equal_rows compares all tables once, in the place of the typed checksums. Later writes reach all members alike.
require_equal_rows() {
	say "" "$current  $(called "$those"): compare the rows"
	accepted=$(word "$keep/$id/$base/rows-accepted")
	if as_root "$base" "test -f $accepted" </dev/null; then say "   done"; return; fi

	require_assumptions "$everyone"
	all_members=$everyone all_asked=$checksums checksums=yes
	everyone=$(surveyed_with state serving) not_read=$(without "$doubted_nodes" "$(surveyed_with state serving)")
	read_rows
	record_comparison
	everyone=$all_members checksums=$all_asked
	say "$rows_summary"

	if [ -n "$differences$unfinished" ] || [ -z "$equal_tables" ]; then
		say "$differences" "This plan gives all nodes the rows of $(called "$base"), and keeps the old directories of the others." \
			"To keep the rows of another node, plan again with --plan new-uuid-from-NODE."
		require_yes "The rows are not known to be equal, and no server was stopped" "Continue with the rows of $(called "$base")?"
	elif [ -z "$not_read" ]; then
		for number in $doubted_nodes; do
			as_root "$number" "umask 077; mkdir -p $(word "$keep/$id/$number") && touch $(word "$keep/$id/$number/rows-equal")" </dev/null
		done
	fi
	as_root "$base" "umask 077; mkdir -p $(word "$keep/$id/$base") && touch $accepted" </dev/null
}

# is_doubt_ended tells whether that comparison has refuted all that the plan doubts.
is_doubt_ended() { [ -n "$doubted_nodes" ] && as_root "$base" "test -f $(word "$keep/$id/$base/rows-equal")" </dev/null; }

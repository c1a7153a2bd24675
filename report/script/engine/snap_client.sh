
# The client of a snap.

# observe_server runs a command that reads the database, which answers only through a leader.
observe_server() {
	ask_daemon "$ask_sql gets no answer" 20 "$ask_sql" || return 0
	seen=serving size=$expected_members reason="$ask_sql gets an answer"
}

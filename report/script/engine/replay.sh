
# The replay of a roll-forward.

# is_replay_pending tells whether this host's server was started for the replay, and its last step is not done.
# No other node has been changed yet, so the start can be repeated if the server goes down.
is_replay_pending() { [ "$replays.$me" = "yes.$base" ] && [ -f "$state/started" ] && [ ! -f "$state/replayed" ]; }

# use_private_socket directs the queries to the server while it keeps clients out.
use_private_socket() {
	if [ -S "$data/lastwrite-replay.sock" ]; then ask_sql="$ask_sql -S $(word "$data/lastwrite-replay.sock")"; fi
}

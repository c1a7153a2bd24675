
# Snaps.

observe_snap() {
	listed=$(limited 30 "$ask_running" 2>/dev/null) || { query_failed "$ask_running"; return 0; }
	seen=down reason='the service is inactive'
	if say "$listed" | grep -qw active; then seen=running reason='the service is active'; fi
}

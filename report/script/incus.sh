
# Incus and LXD.

# observe_server asks Incus or LXD. Its global database answers only through a leader.
observe_server() {
	[ -z "$units" ] || [ $unit_seen != down ] || return 0
	reply=$(limited 10 "$ask_sql" 'SELECT count(*) FROM nodes' 2>&1)
	query_status=$?
	case $query_status in
	0) ;;
	126 | 127)
		seen=silent reason=$reply
		return
		;;
	*)
		if [ "$seen" = running ]; then seen=isolated; fi
		reason="$reason; its database has no leader"
		return
		;;
	esac
	seen=serving size=1 reason='its database has a leader'
	if [ "$expected_members" -gt 1 ]; then
		reply=$(limited 30 "$ask_members --format csv" 2>/dev/null)
		size=$(printf '%s\n' "$reply" | grep -c -e ,ONLINE, -e ,EVACUATED,)
		# The roles of one member can take several lines.
		reply=$(printf '%s\n' "$reply" | awk -F, '$2 ~ /^https:/ { name = $1 } /,(OFFLINE|BLOCKED),/ { printf " %s", name }')
		reason="$reason; members online: $size${reply:+; not online:$reply}"
	fi
}

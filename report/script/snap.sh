
# Snaps.

observe_snap() {
	listed=$(limited 30 "$ask_running" 2>/dev/null) || { query_failed "$ask_running"; return 0; }
	seen=down reason='the service is inactive'
	if say "$listed" | grep -qw active; then seen=running reason='the service is active'; fi
}

# require_snap_daemon stops if the database's daemon has failed, or keeps restarting. Other services keep the snap active.
require_snap_daemon() {
	[ -n "$ask_running" ] && [ -n "$protocol" ] || return 0
	case ${ask_running##* } in
	microk8s) daemon=snap.microk8s.daemon-k8s-dqlite ;;
	k8s) daemon=snap.k8s.k8s-dqlite ;;
	lxd) daemon=snap.lxd.daemon ;;
	*) daemon=snap.${ask_running##* } ;;
	esac

	shown_unit=$(systemctl show -p ActiveState -p NRestarts "$daemon" 2>/dev/null)
	restarts=$(say "$shown_unit" | sed -n 's/^NRestarts=//p')
	earlier_restarts=${earlier_restarts:-${restarts:-0}} # their cause may be gone
	say "$shown_unit" | grep -qx ActiveState=failed || [ "${restarts:-0}" -ge $((earlier_restarts + 2)) ] || return 0

	stop 1 "The daemon of $self has exited during its start. To see why:  journalctl -n 30 -u $daemon
Fix the cause, and run:  systemctl restart $daemon
Then run this script again."
}


# Snaps.

observe_snap() {
	listed=$(limited 30 "$ask_running" 2>/dev/null) || { query_failed "$ask_running"; return 0; }
	seen=down reason='the service is inactive'
	if say "$listed" | grep -qw active; then seen=running reason='the service is active'; fi
}

# snap_daemon prints the unit of the database's daemon. Other services keep the snap active when that one has failed.
snap_daemon() {
	case ${ask_running##* } in
	microk8s) say snap.microk8s.daemon-k8s-dqlite ;;
	k8s) say snap.k8s.k8s-dqlite ;;
	lxd) say snap.lxd.daemon ;;
	*) say "snap.${ask_running##* }" ;;
	esac
}

snap_daemon_property() {
	[ -n "$ask_running" ] && [ -n "$protocol" ] || return 0
	systemctl show -p "$1" "$(snap_daemon)" 2>/dev/null | sed -n "s/^$1=//p"
}

has_snap_daemon_failed() { [ "$(snap_daemon_property ActiveState)" = failed ]; }

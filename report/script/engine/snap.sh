
# Snaps.

# observe_snap needs the state of every service. snap translates them by LC_MESSAGES, and ignores LC_ALL.
observe_snap() {
	listed=$(limited 30 "LC_MESSAGES=C $ask_running" 2>/dev/null) || listed=''
	case $(say "$listed" | awk 'NR > 1 { print $3 }' | sort -u) in
	inactive) seen=down reason='the service is inactive' ;;
	active*) seen=running reason='the service is active' ;;
	*) query_failed "$ask_running" ;;
	esac
}

# stop_disables_snap tells whether the stop step itself keeps the snap from starting.
stop_disables_snap() { [ "$snap_name" = microk8s ]; }

snap_notice() {
	if stop_disables_snap; then
		say "A stopped MicroK8s stays disabled, even at a boot, until a start step runs." "To start it without that:  snap start --enable microk8s"
	else
		say "This script cannot hold a snap. A boot or a refresh can start it before its start step."
	fi
}

# snap_daemon prints the unit of the database's daemon. Other services keep the snap active when that one has failed.
snap_daemon() {
	case $snap_name in
	microk8s) say snap.microk8s.daemon-k8s-dqlite ;;
	k8s) say snap.k8s.k8s-dqlite ;;
	lxd) say snap.lxd.daemon ;;
	*) say "snap.$snap_name" ;;
	esac
}

snap_daemon_property() {
	[ -n "$ask_running" ] && [ -n "$protocol" ] || return 0
	systemctl show -p "$1" "$(snap_daemon)" 2>/dev/null | sed -n "s/^$1=//p"
}

has_snap_daemon_failed() { [ "$(snap_daemon_property ActiveState)" = failed ]; }

# restarts_without_quorum: a microcluster daemon exits after 30 seconds without a leader, so it restarts while it waits for
# the other hosts (canonical/microcluster internal/db/db.go Open).
restarts_without_quorum() { [ "$expected_members" -gt 1 ] && is_in "$snap_name" 'microceph.daemon microovn.daemon microcloud.daemon'; }

# note_disabled_snap warns of an earlier "snap stop --disable", which a plain start does not revert. The snap k8s has
# services that must stay disabled (canonical/k8s-snap snap/snapcraft.yaml).
note_disabled_snap() {
	[ -n "$ask_running" ] || return 0
	startup=$(limited 30 "LC_MESSAGES=C $ask_running" 2>/dev/null | awk 'NR > 1 { print $2 }' | sort -u)
	[ "$startup" = disabled ] || return 0

	services=$snap_name
	[ "$services" != k8s ] || services='k8s.SERVICE, for each service that another member has enabled'
	say "NOTE: $snap_name is disabled, and will not start at the next boot. To change that:  snap start --enable $services"
}

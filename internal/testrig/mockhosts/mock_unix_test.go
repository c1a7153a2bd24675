//go:build unix

package mockhosts

// galeraHost is sourced by the programs of a mocked host. Its server starts as under Red
// Hat's unit: it knows only the position in grastate.dat, and resets that to -1.
//
// A host is the directory $HOST. The file unit has the ActiveState, innodb the position of
// the storage engine, position the one that the running server reports, and primary says
// that it is in the Primary Component. The script buckets prints further digests of shop.orders.
const galeraHost = `#!/bin/sh
unit() { read -r state 2>/dev/null <"$HOST/unit" || state=inactive; echo "$state"; }
value() { sed -n "s/^$1: *//p" "$DATA/grastate.dat"; }
members() { ls "$HOST"/../*/primary 2>/dev/null; }
power_off() { rm -rf "$HOST/unit" "$HOST/primary" "$HOST/run"; }
start() {
	if [ -e "$HOST/systemd/mariadb.service.d/zz-lastwrite-hold.conf" ] && [ ! -e "$HOST/run/started-by-recover.sh" ]; then
		echo "Assertion failed on job for mariadb.service." >&2
		return 1
	fi
	[ "$(unit)" = inactive ] || return 0
	seqno=$(value seqno)
	[ -e "$HOST/innodb" ] || echo "$(value uuid):$seqno" >"$HOST/innodb"
	dd if=/dev/urandom of="$DATA/ib_logfile0" bs=512 seek=8 count=1 conv=notrunc 2>/dev/null
	sed -i 's/^seqno:.*/seqno:   -1/' "$DATA/grastate.dat"
	echo activating >"$HOST/unit"
	[ -z "$CUT" ] || { power_off; kill -9 $(cat "$KEEP"/*/*/busy/process); exit 1; }
	for member in $(members); do
		seqno=$(cat "${member%/*}/position")
		sed -i 's/^safe_to_bootstrap:.*/safe_to_bootstrap: 0/' "$DATA/grastate.dat" "$(cat "${member%/*}/data")/grastate.dat" 2>/dev/null
	done
	echo "$seqno" >"$HOST/position"
	echo "$DATA" >"$HOST/data"
	echo active >"$HOST/unit"
	: >"$HOST/primary"
}
`

// hostPrograms are the programs of a mocked host. The file $CALLS gets all that changes
// a server.
func hostPrograms() map[string]string {
	return map[string]string{
		"systemctl": `case "$1 $3" in
"show Id") echo Id=mariadb.service ;;
"show ActiveState" | "show SubState") printf %s "$3="; unit ;;
"show UnitFileState") echo "$3=${ENABLED:-enabled}" ;;
"show ActiveEnterTimestampMonotonic") echo "$3=0" ;;
"show InactiveExitTimestampMonotonic") echo "$3=5" ;;
show* | daemon-reload*) ;;
kill*) echo kill >>"$CALLS"; rm -f "$HOST/unit" ;;
stop*)
	case $(unit) in
	*activating) echo deactivating >"$HOST/unit"; [ "$2" = --no-block ] || { echo "the test would hang here" >&2; exit 1; } ;;
	*) echo stop >>"$CALLS"; rm -f "$HOST/unit" "$HOST/primary" ;;
	esac
	;;
start*) echo start >>"$CALLS"; start ;;
esac`,
		"galera_new_cluster": `echo bootstrap >>"$CALLS"
rm -f "$HOST/unit" "$HOST/primary" # it restarts the unit
[ "$(value safe_to_bootstrap)" = 1 ] && start`,
		"mariadbd":          recoveringServer,
		"galera_recovery":   `echo "--wsrep_start_position=$(cat "$HOST/innodb")"`,
		"wsrep_sst_rsync":   "",
		"my_print_defaults": `echo '--wsrep_cluster_address=gcomm://node1,node2:4567,[node3]?pc.wait_prim=no'`,
		"bash":              `[ "$4" = 4567 ] && [ -e "$HOST/../$3/unit" ]`, // the probe of a peer's port
		"mariadb": `[ "$(unit)" = active ] || { echo "ERROR 2002 (HY000): Can't connect to local server" >&2; exit 1; }
[ "$MYSQL_PWD" = "$PASSWORD" ] || { echo "ERROR 1045 (28000): Access denied for user 'root'@'localhost'" >&2; exit 1; }
[ -z "$FULL" ] || { echo "ERROR 1040 (08004): Too many connections" >&2; exit 1; }
case "$*" in
*"KILL QUERY"*) ;;
*"CHECKSUM TABLE"*EXTENDED*) printf 'mysql.db\t7\nshop.orders\t%s\n' "$(cat "$HOST/checksum" 2>/dev/null || echo 8)" ;;
*"SELECT 'answered'")
	printf 'wsrep_cluster_status\tPrimary\nwsrep_last_committed\t%s\n' "$(cat "$HOST/position")"
	[ -z "$WRITES" ] || printf 'wsrep_last_committed\t9999\n'
	case "$*" in
	*"SELECT 'table'"*"$LISTED_ON_REQUEST"* | *"SELECT 'table'"*"AND TRUE"*)
		printf 'table\t0\t1\t%s\t%s\t%s\n' 73686F70.6F7264657273 yes shop.orders 73686F70.6C6F67 no shop.log ;;
	*"SELECT 'table'"*) printf 'table\t0\t1\t73686F70.6C6F67\tno\tshop.log\n' ;;
	*)
		echo >>"$HOST/readings"
		printf 'rows\tdefinition\t0\t%s\nrows\t1\t5\t99\n' "$(cat "$HOST/columns" 2>/dev/null || echo usual)"
		[ ! -f "$HOST/buckets" ] || reading=$(wc -l <"$HOST/readings") sh "$HOST/buckets" "$*"
		;;
	esac
	echo answered
	;;
*wsrep%*)
	component=non-Primary size=0 history='' position=''
	[ ! -e "$HOST/primary" ] || component=Primary
	for member in "$HOST"/../*/primary; do [ ! -e "$member" ] || size=$((size + 1)); done
	IFS=: read -r history _ <"$HOST/innodb"
	[ -n "$REACHES" ] || read -r position <"$HOST/position"
	printf 'wsrep_cluster_status\t%s\nwsrep_local_state_comment\tSynced\n' "$component"
	printf 'wsrep_cluster_size\t%s\nwsrep_cluster_state_uuid\t%s\n' "${SIZE:-$size}" "$history"
	printf 'wsrep_last_committed\t%s\n' "${REACHES:-$position}"
	printf 'wsrep_local_cached_downto\t%s\n' "${CACHED_FROM:-1}"
	;;
*"'wsrep_cluster_status'"*) printf 'wsrep_cluster_status\tPrimary\n' ;;
*committed*) printf 'wsrep_last_committed\t%s\n' "${REACHES:-$(cat "$HOST/position")}" ;;
*) printf 'wsrep_local_state_comment\tSynced\n' ;;
esac`,
		"chown": `[ -z "$KILL" ] || kill -9 $(cat "$KEEP"/*/*/busy/process)
exit "${CHOWN:-0}"`,
		// fault is the hook of withFaults. FAULT is "N kill" or "N power".
		"fault": `echo >>"$HOST/../faults"
[ "$(wc -l <"$HOST/../faults")" = "${FAULT% *}" ] || exit 0
[ "${FAULT#* }" != power ] || power_off
kill -9 $(cat "$KEEP"/*/*/busy/process)`,
		"id":         `echo "${USER_ID:-0}"`,
		"journalctl": `echo '[ERROR] the last words'`,
		"ss":         `echo State; [ ! -e "$HOST/receiving" ] || echo "ESTAB users:(rsync,pid=7)"`,
		"sleep":      "",
		"sync":       "",
		"df":         `printf 'Filesystem 1024-blocks Used Available Capacity Mounted on\n/dev/x 1000000 1 %s 1%% /\n' "${FREE:-999999}"`,
	}
}

// answersAsPrimary is a shell function for mocks that keep no state: it answers a query
// as a node of the case grastate-deleted would after its recovery.
const answersAsPrimary = `answer_as_primary() {
	case "$*" in
	*'CHECKSUM TABLE'*EXTENDED*) printf 'mysql.db\t7\n' ;;
	*wsrep%*) printf 'wsrep_cluster_status\tPrimary\nwsrep_local_state_comment\tSynced\nwsrep_cluster_size\t3\nwsrep_local_cached_downto\t1\n'
		printf 'wsrep_cluster_state_uuid\t4b745218-e609-11f1-81e7-6ab4a564cbbd\nwsrep_last_committed\t%s\n' "${REACHES:-681}" ;;
	*committed*) printf 'wsrep_last_committed\t%s\n' "${REACHES:-681}" ;;
	*) printf 'wsrep_local_state_comment\tSynced\n' ;;
	esac
}
`

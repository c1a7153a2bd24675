
# Galera: comparing the rows of the nodes.
#
# Each server sorts the rows of a table into buckets by a hash of their key, and returns one digest
# for each bucket. A bucket that all nodes return alike is equal. The others are read again, and are
# divided while clients change them. No row and no key leaves a server, and nothing is written.

# read_rows sets $equal_tables, $differences, $corruptions, $unfinished, $open_differences and $rows_summary, the last line of a run.
read_rows() {
	rows=${scratch:-$state}/rows
	rm -rf "$rows"
	(umask 077 && mkdir -p "$rows" && : >"$rows/results") || stop 1 "The rows were not compared: cannot write to $rows."

	recall_differences
	(read_tables)
	rows_summary=$(summarize_rows)
	equal_tables=$(results_of equal)
	differences=$(results_of differs)
	sides_found=$(results_of sides)
	corruptions=$(results_of corrupt | sort -u)
	unfinished=$(results_of 'late|large|unsettled|unreadable|failed|silent|denied|moved|unmatched')
	compared_nodes=$(cat "$rows/readers" 2>/dev/null)
	open_differences=$(remaining_differences)
	rm -rf "$rows"
}

# compare_rows stops if the nodes differ, or if one cannot read a table.
compare_rows() {
	read_rows
	record_comparison
	require_readable_rows
	[ -z "$differences" ] || stop 1 "$(advise_on_differences)"
	[ -z "$open_differences" ] || report_open_differences
	[ -n "$unfinished" ] || return 0

	# The applier may have met a missing row meanwhile, and the cluster has voted that node out.
	if [ "$mode" = go ]; then check_members; fi
	if [ "$mode.$task" = order. ]; then require_assumptions "$everyone"; fi #[hosts]
	[ "$checksums.$task" = no. ] || stop 1 "The comparison is incomplete.
$rows_summary"
	say "" "To compare the rows again, with more time:  $again compare --compare-seconds 3600"
}

# read_tables compares the small tables together, and then one table after another until the time is up.
read_tables() {
	exec 9<&- # it changes nothing, so the next run need not wait for it
	seconds=${compare_seconds:-60}
	if [ $checksums = yes ]; then all_tables=yes seconds=${compare_seconds:-86400}; fi
	if [ -n "$open_differences" ] && [ "$task" = compare ]; then seconds=${compare_seconds:-86400}; fi
	deadline=$(($(date +%s) + seconds))

	choose_readers || return 0
	add_differing_tables
	list_tables
	if [ $all_tables = no ] && lacks_differing_table; then all_tables=yes && list_tables; fi # it may have been renamed
	if [ ! -s "$rows/tables" ] && [ $all_tables = no ]; then all_tables=yes && list_tables; fi # they were dropped
	[ -n "$readers" ] || return 0
	if [ "${readers#* }" = "$readers" ] && ! is_by_hand; then result skipped "rows, because only $(called "$readers") was read" && return; fi

	say "$readers" >"$rows/readers"
	[ $all_tables = no ] || result listed all
	[ $all_tables = yes ] || result skipped "tables that the last write sets did not change"
	say "" "Reading the rows on $(called "$readers"), for at most $seconds s. Clients can continue."

	cp "$rows/tables" "$rows/remaining"
	is_by_hand || compare_small_tables
	while read -r _ bytes table is_innodb table_name; do
		if [ "$is_innodb" = no ]; then # a read would lock MyISAM and Aria tables against writers
			result engine "$table_name"
		elif [ "$is_innodb" = unknown ]; then
			open_table
		elif is_too_large; then
			result large "$table_name of $(table_size)"
		elif is_by_hand; then #[hosts]
			digest_table #[hosts]
		else
			compare_table
		fi
	done <"$rows/remaining"
	if is_by_hand; then match_reading; fi #[hosts]
}

# is_too_large succeeds if $table cannot be read within the time limit even at 1 GiB a second. One thread of
# the server hashes every row, and a scan that is cut off has only displaced the clients' pages from the cache.
is_too_large() { [ $((bytes / 1073741824)) -gt "$seconds" ]; }

table_size() { size_of_mib $((bytes / 1048576)); }

is_by_hand() { [ -z "$scratch" ]; } #[hosts]
is_by_hand() { false; } #[pods]

# choose_readers sets $readers to the data nodes that this run can query. It fails if there is nothing to compare.
choose_readers() {
	readers='' members=0
	for member in $all_nodes; do
		select_probe "$member"
		[ "$protocol" = galera ] || continue
		if is_in "$member" "$(nodes_at lost)"; then continue; fi
		members=$((members + 1))
#[if hosts]
		if ! is_in "$member" "${everyone:-$me}"; then
			[ "$member" = "${other_reading%%:*}" ] || result unreached "$(called "$member")"
			continue
		fi
#[end]
		readers="${readers:+$readers }$member"
	done

	if [ $members -lt 2 ] && [ $checksums = no ]; then result skipped "rows, because the plan has no second node" && return 1; fi
#[if hosts]
	if [ "${partial:-no}.$checksums" = yes.no ]; then result skipped "rows, because the cluster is not complete yet" && return 1; fi
#[end]
	[ -n "$readers" ]
}

# result OUTCOME TEXT records what became of a table or a node.
result() { printf '%s %s\n' "$1" "$2" >>"$rows/results"; }

results_of() { grep -E "^($1) " "$rows/results" | cut -d ' ' -f 2-; }

# list_tables writes the tables to compare: those of the last write sets first, and small ones before large ones.
# A node that does not answer is dropped from $readers.
list_tables() {
	identifier="CONCAT(HEX(table_schema), '.', HEX(table_name))"
	is_last="$identifier IN ('$(say "$last_tables" | sed "s/ /', '/g")')"
	condition=$is_last
	[ $all_tables = no ] || condition=TRUE
	ask_readers "SELECT 'table', NOT $is_last, IFNULL(data_length, 0), $identifier,
IF(engine = 'InnoDB' AND table_type <> 'SEQUENCE', 'yes', IF(engine IS NULL, 'unknown', 'no')),
CONCAT(table_schema, '.', table_name) FROM information_schema.tables
WHERE table_schema NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema') AND $condition
AND table_type NOT IN ('VIEW', 'TEMPORARY')" $((seconds / 2 + 1))

	asked=$readers readers=''
	for member in $asked; do
		if refuses_login "$(cat "$rows/reply-$member" 2>/dev/null)"; then result denied "$(called "$member")" && continue; fi
		if has_answered "$member"; then readers="${readers:+$readers }$member"; else result silent "$(called "$member")"; fi
	done

	for member in $readers; do cat "$rows/reply-$member"; done | tr -d '\000-\010\013-\037\177' | awk -F '\t' '
		$1 == "table" && $4 ~ /^[0-9A-F]+[.][0-9A-F]+$/ && (!($4 in line) || $5 == "yes") { line[$4] = $2 " " $3 " " $4 " " $5 " " $6 }
		END { for (table in line) print line[table] }' | sort -k 1,1n -k 2,2n -k 3,3 >"$rows/tables"
}

# ask_readers SQL [SECONDS] runs statements on all readers at once. It fails unless all have answered in time.
#
# wsrep_sync_wait makes a SELECT wait for every write set that the cluster has ordered, unless
# wsrep_dirty_reads is on or a transaction is open (MariaDB/server sql/wsrep_mysqld.cc wsrep_must_sync_wait).
# wsrep_last_committed counts only visible commits (codership/galera galera/src/replicator_smm.cpp
# last_committed_id). So the statements saw exactly one seqno if it is the same before and after them.
ask_readers() {
	left=$((deadline - $(date +%s)))
	if [ "${2:-$left}" -lt $left ]; then left=$2; fi
	rm -f "$rows"/reply-*
	[ "$left" -gt 0 ] || return 1

	show_position="SELECT 'synced'; SHOW GLOBAL STATUS WHERE Variable_name IN ('wsrep_cluster_status', 'wsrep_last_committed')"
	statements="SET NAMES utf8mb4; SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ;
SET SESSION autocommit = 1, wsrep_sync_wait = 1, wsrep_dirty_reads = 0, wsrep_retry_autocommit = 0, lock_wait_timeout = 2,
sql_mode = '', time_zone = '+00:00', sql_big_selects = 1, sql_select_limit = 4294967295, group_concat_max_len = 1048576
/*M!100102 , max_statement_time = $left */ /*!50708 , max_execution_time = ${left}000 */;
$show_position; $1; $show_position; SELECT 'answered'"

	queries=''
	for member in $readers; do
		ask_reader "$member" >"$rows/reply-$member" 2>&1 &
		queries="$queries $!"
	done
	# shellcheck disable=SC2086 # they are numbers
	wait $queries

	for member in $readers; do has_answered "$member" || return 1; done
}

# A client with the option "force" continues after an error, so the end of its output is no proof.
has_answered() {
	grep -qsx answered "$rows/reply-$1" && grep -q '^wsrep_cluster_status.Primary$' "$rows/reply-$1" && ! grep -q '^ERROR [0-9]* ' "$rows/reply-$1"
}

# ask_reader runs $statements on a node. A read holds a shared metadata lock: a schema change or a flush
# would wait for it, and all later clients of the table for them. So a second session ends the read
# as soon as any session waits for a table. Both run where the client does, and outlast a lost connection.
# shellcheck disable=SC2016 # the host expands these
ask_reader() {
	select_probe "$1"
	give_way="SET SESSION wsrep_sync_wait = 0; SET @end = IFNULL((SELECT CONCAT('KILL QUERY ', id) FROM information_schema.processlist
WHERE info LIKE 'SELECT SQL_NO_CACHE % AS lastwrite$$,%' AND (time > $left OR EXISTS (SELECT 1 FROM information_schema.processlist
WHERE state IN ('Waiting for table metadata lock', 'Waiting for table flush'))) LIMIT 1), 'DO 0'); PREPARE s FROM @end; EXECUTE s"
	reader='IFS= read -r password; [ -z "$password" ] || export MYSQL_PWD="$password"; read -r give_way; statements=$(cat); limit=;
if command -v timeout >/dev/null; then limit="timeout '$((left + 2))'"; fi; ask='$(word "$ask_sql")';
while (command -p sleep 1) && kill -0 $$; do $limit sh -c "$ask" sh "$give_way"; done </dev/null >/dev/null 2>&1 &
$limit sh -c "$ask" sh "$statements" </dev/null; kill $!'
	reader=$(say "$reader" | paste -s -d ' ' -)

	say "${MYSQL_PWD:-}" "$(say "$give_way" | paste -s -d ' ' -)" "$statements" | {
		if [ -n "$scratch" ]; then as_root "$1" "$reader"; return; fi #[hosts]
		sh -c "$reader"
	}
}

# compare_table reads $table until each bucket was equal once, or one is known to differ.
compare_table() {
	buckets=4096 wanted=TRUE failures=0 restless=0 open=0 open_rows=0 readings=0
	: >"$rows/open"
	while [ $readings -lt 60 ] && [ $restless -lt 5 ]; do
		readings=$((readings + 1))
		if ! read_buckets $buckets "$wanted"; then
			failures=$((failures + 1))
			if [ $failures -lt 3 ] && [ "$(date +%s)" -lt $deadline ] && ! note_corruption; then tick && continue; fi # it may have given way
			record_failure
			return
		fi

		verdict=$(judge_buckets)
		case $verdict in
		equal) table_is_equal && return ;;
		differs*) table_differs "${verdict#differs}" && return ;;
		altered) buckets=4096 wanted=TRUE && : >"$rows/open" ;; # another key makes other buckets
		open*) narrow_buckets ;;
		*) result failed "$table_name" && return ;;
		esac
	done

	if [ $restless -lt 5 ]; then result unsettled "$table_name" && return; fi
	result equal "$table_name"
	result busy "$open_rows in $table_name"
}

table_is_equal() { result equal "$table_name" && result cleared "$table"; }

# table_differs SIDES
table_differs() {
	result differs "$table_name: $(describe_sides "$1")"
	result marked "$table $(tr ' ' , <"$rows/readers") $table_name"
	result sides "$(say "$1" | sed 's,^ ,,; s,/ ,/,g; y/ /,/') $table $table_name"
}

record_failure() {
	if note_corruption; then
		result unreadable "$table_name"
	elif [ "$(date +%s)" -lt $deadline ]; then # the rest of a message can quote a value
		result failed "$table_name$(sed -n 's/^ERROR \([0-9]*\) .*/ with error \1/p' "$rows"/reply-* | sed q)"
	elif [ "${open:-0}" -gt 0 ]; then
		result unsettled "$table_name"
	else
		result late "$table_name"
	fi
}

# judge_buckets compares the replies with each other, and with the previous ones in $rows/open. It prints:
#   equal
#   altered                         the definition has changed since the previous reading
#   differs NODES/NODES...          the groups of nodes that agree
#   open BUCKETS ROWS STEADY NEW    the unequal buckets, their rows, those that have not changed, and whether these are the first
#
# A difference is proven if all nodes were read at one seqno. Otherwise the bucket must be the same on each
# node in 12 readings in a row. Each reading starts after the previous one has ended on all nodes, so lag
# cannot cause that: clients would have to change the rows and change them back between all of them.
judge_buckets() {
	for member in $readers; do sed "s/^/$member /" "$rows/reply-$member"; done | awk -v readers="$readers" -v file="$rows/open" '
		BEGIN {
			nodes = split(readers, node, " ")
			while ((getline <file) > 0) { known++; streak[$1] = $2; before[$1] = $3 }
			close(file)
		}
		$2 == "wsrep_last_committed" && !(("at" $3) in seqno) { seqno["at" $3]; seqnos++ }
		$2 == "rows" { digest[$1, $3] = $4 ":" $5; if ($4 >= most[$3] + 0) most[$3] = $4 + 0 }
		END {
			if (!("definition" in most)) exit
			first = digest[node[1], "definition"]
			if (known && before["first"] != first) { print "altered"; exit }
			print "first", 0, first >file

			for (bucket in most) {
				all = ""; unequal = 0
				for (n = 1; n <= nodes; n++) {
					all = all "/" digest[node[n], bucket]
					if (digest[node[n], bucket] != digest[node[1], bucket]) unequal = 1
				}
				if (!unequal) continue

				times = before[bucket] == all ? streak[bucket] + 1 : 1
				print bucket, times, all >file
				unequals++; rows += most[bucket]; steady += (times > 1)
				if (seqnos != 1 && times < 12) continue

				proven = 1
				for (n = 1; n <= nodes; n++) for (o = 1; o <= nodes; o++) if (digest[node[n], bucket] != digest[node[o], bucket]) apart[n, o] = 1
			}
			if (!unequals) { print "equal"; exit }
			if (!proven) { print "open", unequals, rows, steady, (known ? "no" : "yes"); exit }

			for (n = 1; n <= nodes; n++) if (!(n in grouped)) {
				sides = sides "/"
				for (o = n; o <= nodes; o++) if (!((n, o) in apart)) { grouped[o]; sides = sides " " node[o] }
			}
			print "differs" substr(sides, 2)
		}'
}

# narrow_buckets chooses what the next reading returns.
narrow_buckets() {
	read -r _ open open_rows steady is_new <<END
$verdict
END
	[ "$open" -le 4096 ] || return 0 # the statement has to fit into one argument
	wanted="KEY % $buckets IN ($(sed -n 's/^\([0-9][0-9]*\) .*/\1, /p' "$rows/open" | tr -d '\n')-1)"

	# A bucket that has not changed may be a difference, and has to be read in the same way again.
	[ "$steady.$is_new" = 0.no ] || return 0

	# A row that clients keep changing must not hide another one in its bucket.
	if [ "$open_rows" -gt "$open" ] && [ $buckets -lt 268435456 ]; then
		buckets=$((buckets * 16))
		: >"$rows/open"
	else
		restless=$((restless + 1))
	fi
}

#[if hosts]
# digest_table reads $table on this host alone, and records a short name, a digest and the seqnos.
digest_table() {
	if ! read_buckets 1 TRUE; then record_failure && return; fi
	sed -n 's/^wsrep_last_committed.//p' "$rows/reply-$me" >>"$rows/seqnos"
	say "$(say "$table" | short_digest)-$(grep '^rows' "$rows/reply-$me" | short_digest) $table $table_name" >>"$rows/digests"
}

short_digest() { sha256sum | cut -c 1-8; }

# match_reading compares this host's digests with those of --with, and prints them for the next host.
match_reading() {
	[ -s "$rows/digests" ] || return 0
	seqno=$(sort -u "$rows/seqnos" | paste -s -d ' ' -)
	case $seqno in '' | *[!0-9]*) seqno=changing ;; esac

	if [ -z "$other_reading" ]; then
		result skipped "the rows of $(called "$me"), until another host has run the line above"
		say "This host cannot read the other nodes. Pause the applications, and run this on each of the other hosts:" \
			"sh $(word "${0##*/}") compare$([ "$checksums$open_differences" = no ] || say ' --checksums') --with $me:$seqno:$(cut -d ' ' -f 1 "$rows/digests" | paste -s -d . -)" \
			"With --ssh NODE=TARGET for each node instead of --with, one run compares all nodes, and the applications can continue."
		return
	fi

	other=${other_reading%%:*}
	say "$other $me" >"$rows/readers"
	while read -r entry table table_name; do
		case $other_reading in
		*[:.]"$entry"*) table_is_equal ;;
		"$other:${seqno#changing}:"*"${entry%-*}-"*) table_differs "$other/$me" ;;
		*"${entry%-*}-"*) result moved "$table_name" ;;
		*) result unmatched "$table_name" ;;
		esac
	done <"$rows/digests"

	only_there=$(say "${other_reading##*:}" | tr . '\n' | cut -d - -f 1 | grep -cvxF -e "$(cut -d - -f 1 "$rows/digests")")
	[ "$only_there" -eq 0 ] || result unmatched "$only_there of the tables of $(called "$other")"
}

# require_other_reading stops unless the value of --with is intact, and from another node.
require_other_reading() {
	[ -n "$other_reading" ] || return 0
	say "$other_reading" | grep -Eqx "($(say "$all_nodes" | tr ' ' '|')):([0-9]+|changing):([0-9a-f]{8}-[0-9a-f]{8}[.]?)+" ||
		stop 3 "The value of --with is damaged. Copy the entire line that the other host has printed."
	[ "${other_reading%%:*}" != "$me" ] || stop 3 "That line is from this host. Run it on the others."
}

#[end]
# list_results OUTCOME SEPARATOR prints the first results with that outcome in one line.
list_results() { results_of "$1" | awk -v separator="$2" 'NR <= 8 { all = all (NR > 1 ? separator : "") $0 } END { if (NR) print all (NR > 8 ? " and " NR - 8 " more" : "") }'; }

summarize_rows() {
	equal=$(list_results equal ', ') different=$(results_of marked | cut -d ' ' -f 3- | paste -s -d , - | sed 's/,/, /g')
	if [ -n "$equal$different" ]; then
		printf 'Rows compared on %s: %s.' "$(called "$(cat "$rows/readers")")" "${different:+DIFFERENT in $different${equal:+; }}${equal:+equal in $equal}"
	else
		printf 'No rows were compared.'
	fi

	omitted=''
	while read -r outcome why; do
		listed=$(list_results "$outcome" ', ')
		[ -z "$listed" ] || omitted="${omitted:+$omitted; }$listed${why:+ ($why)}"
	done <<END
unsettled still unequal at the end, which writes of clients can cause
moved unequal, but read at other seqnos: pause the applications, and run compare without --with first
unmatched read on one host only
late time limit
large too large for the time limit
unreadable UNREADABLE
failed the query failed, or gave way to a client
busy rows that clients kept changing
engine sequences, or not InnoDB
silent no answer as a member
denied root cannot log in: export MYSQL_PWD
unreached not reached from here
skipped
END
	say "${omitted:+ NOT compared: $omitted.}"
}

# add_differing_tables lets a comparison begin with the tables that have differed. The other hosts of one by hand
# do not know them, and a long list does not fit into a statement: all tables are read then.
add_differing_tables() {
	[ -n "$open_differences" ] || return 0
	last_tables="$last_tables $(differing_tables | grep -Ex '[0-9A-F]+[.][0-9A-F]+' | sed 60q | paste -s -d ' ' -)"
	if is_by_hand; then all_tables=yes; fi
}

lacks_differing_table() {
	[ -n "$open_differences" ] && differing_tables | grep -qvxF -e "$(cut -d ' ' -f 3 "$rows/tables")"
}

# remaining_differences prints the new differences, and the earlier ones that this comparison has not refuted. That takes
# every row of the table, on all nodes that were read then. If no node has the table, all others stand in for it.
remaining_differences() {
	is_whole=no
	if [ -n "$(results_of listed)" ] && [ -z "$unfinished$(results_of busy)" ]; then is_whole=yes; fi

	{
		results_of marked
		say "$open_differences" | while read -r marked_table those_read marked_name; do
			[ -z "$marked_table" ] || is_refuted "$marked_table" "$those_read" || say "$marked_table $those_read $marked_name"
		done
	} | sort -u
}

# is_refuted TABLE NODES
is_refuted() {
	if [ "$2" = all ]; then
		[ -z "$(results_of unreached)" ] || return 1
	else
		for member in $(say "$2" | tr , ' '); do is_in "$member" "$compared_nodes" || return 1; done
	fi
	results_of cleared | grep -qxF -e "$1" || { [ $is_whole = yes ] && ! grep -qF -e " $1 " "$rows/tables"; }
}

report_open_differences() {
	if is_by_hand && [ -z "$other_reading" ]; then return 0; fi #[hosts]
	reminder="An earlier comparison found DIFFERENT rows or columns, and this one has not shown that they are equal now:
$(say "$open_differences" | cut -d ' ' -f 3- | sort -u | sed 's/^/  /')
Pause the applications, and compare the same nodes again:  $again compare --checksums"
	[ "$checksums.$task" = no. ] || stop 1 "$reminder
$rows_summary"
	say "" "$reminder"
}

# record_comparison logs the result on each host.
record_comparison() {
#[if hosts]
	# A host without steps has no notes, but a comparison by hand may end there.
	if is_by_hand; then
		if [ -n "$sides_found" ] || [ $only_compares = yes ] && is_in "$me" "$(bystanders)"; then (locate "$me" && open_record); fi
	elif [ $only_compares = yes ]; then
		for member in $everyone; do there "$member" --open-record || say "The result could NOT be recorded on $(called "$member")."; done
	fi
#[end]
	recording="line=$(word "$(date -u '+%Y-%m-%d %H:%M:%S')  $rows_summary"); [ ! -f log ] || printf '%s\\n' \"\$line\" >>log"
	for member in $(record_keepers); do in_state_of "$member" "$recording" </dev/null; done
	store_differences "$sides_found"
	record_agreement #[hosts]
}
#[if hosts]

open_record() { [ -f "$state/record" ] || (umask 077 && mkdir -p "$state" && write_record); }

# record_agreement tells the next analysis which nodes had equal rows. A comparison that has not ended neither shows nor refutes that.
# shellcheck disable=SC2016 # the host expands these
record_agreement() {
	if [ -n "$open_differences$corruptions" ]; then
		agreement=true
	elif [ -n "$equal_tables" ] && [ -z "$unfinished" ]; then
		agreement='echo "agreed $(date -u +%Y-%m-%dT%H:%M:%SZ) '$(say "$compared_nodes" | tr ' ' ,)'"'
	else
		return 0
	fi

	recording="[ ! -s record ] || { { grep -v '^agreed ' record && $agreement; } >record.new && { sync record.new; mv -f record.new record; }; }"
	for member in $(record_keepers); do in_state_of "$member" "$recording" </dev/null; done
	return 0
}
#[end]

advise_on_differences() {
	say "The nodes have DIFFERENT rows or columns, although Galera reports no error:" "$(say "$differences" | sed 's/^/  /')" "" \
		"Block application traffic: a write to one of those rows can make the cluster expel a node." \
		"Decide which node is right.$([ "$base" = 0 ] || say " The plan kept the data of $(called "$base").") To see the rows, stop one node of each side," \
		"copy their data directories, and run:  lastwrite diff --tables --rows DIR1 DIR2" \
		"Then, on each node of the wrong side in turn: stop the server, back up its data directory, delete its grastate.dat," \
		"and start it. It receives a full copy, so set wsrep_sst_donor to a node of the right side. Finally run:  $again compare" "" "$rows_summary"
}

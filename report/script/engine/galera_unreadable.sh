
# Galera: tables that a server cannot read.
#
# A comparison that meets such a table leaves the file unreadable-NODE on each host. Every later run fails, and cleanup
# deletes nothing, until that node has read all its tables. The time limit of a comparison does not apply to that read.

# read_all_tables NODE fails unless the server has read every row. It prints the tables that it has not read.
read_all_tables() (
	say "" "Reading all tables of $(called "$1"), without a time limit. Clients can continue."
	sums=$(ask_member "$1" "$read_tables_sql") && say "$sums" | eval "$read_tables_verdict"
)

# ask_member NODE SQL runs statements on a server.
ask_member() (
	select_probe "$1"
#[if hosts]
	if [ -n "$scratch" ]; then
		# shellcheck disable=SC2016 # the host expands it
		say "${MYSQL_PWD:-}" | as_root "$1" 'IFS= read -r password; [ -z "$password" ] || export MYSQL_PWD="$password"; '"sh -c $(word "$ask_sql") sh $(word "$2")"
		exit
	fi
#[end]
	sh -c "$ask_sql" sh "$2" </dev/null
)

# corruption_in FILE prints the error with which a server has refused a damaged table. Such a message quotes no value.
# Timeouts, killed queries and lost connections have other numbers (MariaDB/server sql/share/errmsg-utf8.txt, include/my_base.h).
# 1030 and 1296 pass on any error of an engine, and a full disk can damage the temporary table of the query itself.
corruption_in() {
	grep -sE '^ERROR (126|144|145|1033|1034|1194|1195|1712|1812|1877|1932) |^ERROR (1030|1296) .*error (5|126|127|134|180|192|194) ' "$1" |
		grep -v '#sql' | sed 's/ at line [0-9]*:/:/; q' | tr -d '\000-\011\013-\037\177' | grep .
}

# note_corruption succeeds if a reply to the last query has such an error.
note_corruption() {
	is_corrupt=no
	for member in $readers; do
		error=$(corruption_in "$rows/reply-$member") || continue
		result corrupt "$member $error"
		is_corrupt=yes
	done
	[ $is_corrupt = yes ]
}

# open_table queries $table, whose engine no server has reported. That is how a server lists a table that it cannot open.
open_table() {
	name="$(quoted_name "_utf8 X'${table%.*}'"), '.', $(quoted_name "_utf8 X'${table#*.}'")"
	if ask_readers "SET @open = CONCAT('SELECT 1 FROM ', $name, ' LIMIT 1'); PREPARE s FROM @open; EXECUTE s"; then
		result engine "$table_name"
	else
		record_failure
	fi
}

# require_readable_rows follows a comparison. It stops for a table that this one or an earlier one could not read.
require_readable_rows() {
	say "$corruptions" | while read -r damaged _; do
		[ -z "$damaged" ] || on_record_keepers ": >unreadable-$damaged" || say "That could NOT be recorded on every host. Do not run cleanup."
	done
	[ -z "$corruptions" ] || stop 1 "$(describe_corruptions && advise_on_unreadable && say "" "$rows_summary")"

	for damaged in $(marked_nodes); do
#[if hosts]
		is_in "$damaged" "${everyone:-$me}" ||
			stop 1 "$(called "$damaged") could not read a table in an earlier run, and is not reached from here. Run this script with --ssh."
#[end]
		read_all_tables "$damaged" || stop 1 "$(say "$(called "$damaged") could not read a table in an earlier run, and has not read all now." && advise_on_unreadable)"
		on_record_keepers "rm -f unreadable-$damaged"
	done
}

# marked_nodes prints the nodes for which any host has such a file.
marked_nodes() {
	# shellcheck disable=SC2016 # the host expands it
	marks=$(on_record_keepers 'for mark in unreadable-*; do printf "%s " "${mark#*-}"; done')
	for number in $all_nodes; do
		if is_in "$number" "$marks"; then say "$number"; fi
	done
}

# on_record_keepers COMMANDS runs them in each state directory that this run can reach.
on_record_keepers() (
	for keeper in $(record_keepers); do in_state_of "$keeper" "$1" </dev/null || failure=1; done
	exit "${failure:-0}"
)

describe_corruptions() {
	say "A table is UNREADABLE:"
	say "$corruptions" | while read -r damaged error; do say "  $(called "$damaged"): $error"; done
}

advise_on_unreadable() {
	say "Keep all old data: it may have the only intact copy of that table. For the repair, run:  lastwrite explain LWX023" \
		"Afterwards run this script again."
}

# require_no_unreadable_table precedes cleanup.
require_no_unreadable_table() {
	for mark in "$state"/unreadable-*; do
		[ ! -f "$mark" ] || stop 1 "Nothing was deleted: $(called "${mark##*-}") could not read a table. When that is repaired, run this script with \"compare\"."
	done
}

# require_new_data_readable precedes the deletion of old data. A comparison may not have reached every table.
require_new_data_readable() {
	[ "$agreed_list" != none ] || return 0 # this call only lists it #[hosts]
	unread=''
	for member in $launched; do
		if [ ! -f "$state/cleaned" ] && is_in "$member" "$replaced_nodes"; then unread="$unread $member"; fi
	done
	[ -z "$(say "$earlier_originals" | while read -r original; do [ ! -d "$original" ] || say found; done)" ] || unread=$me #[hosts]

	for member in $unread; do
		locate "$member"
		observe
		if [ -z "$ask_sql" ] || [ "$seen" = unknown ]; then
			say "" "NOT read: this script cannot query the server of $self. Read all its tables before you delete its old data."
		elif ! read_all_tables "$which"; then
			stop 1 "$(say "Nothing was deleted: $self has not read all its tables." && advise_on_unreadable)"
		fi
	done
}

#!/bin/sh
# Applies the replay.sql next to this file, each transaction exactly once. After an error, an
# interruption or a power failure, run it again: it continues where the server stopped.
# The progress is one row in the table mysql.lastwrite_replay.
#
#   sh replay.sh [--skip | --retry] CLIENT [OPTION...]
#
# CLIENT is a command that reads SQL from standard input, such as mariadb.
id='' start=0 last=0 partial=''
unfinished=mysql.lastwrite_replay_unfinished # its file shows an analysis that transactions are missing

fail() {
	printf '%s\n' "$@" >&2
	exit 1
}

here=$(cd "$(dirname "$0")" && pwd) || exit 1
decision=''
case ${1:-} in
--skip) decision='seqno = GREATEST(seqno, pending), pending = 0' && shift ;;
--retry) decision='pending = 0' && shift ;;
esac
[ $# -gt 0 ] || fail "usage: sh $0 [--skip | --retry] CLIENT [OPTION...]"
[ "$(tail -n 1 "$here/replay.sql")" = '-- $$ end' ] || fail "Nothing was replayed: $here/replay.sql is missing, truncated, or has Windows line endings. Copy it again."

# progress sets $seqno and $pending. The lock waits for the transaction of an interrupted run.
progress() {
	reply=$(echo "SET autocommit = 1; $setup SELECT CONCAT(seqno, ' ', pending) FROM mysql.lastwrite_replay WHERE id = '$id' FOR UPDATE;" | "$@") ||
		fail "The progress of the replay cannot be read from the server. Run this again when it is up."
	reply=$(printf '%s\n' "$reply" | tail -n 1) setup=''
	seqno=${reply% *} pending=${reply#* }
	case $seqno$pending in '' | *[!0-9]*) fail "The client printed \"$reply\" instead of the progress of the replay." ;; esac
	[ "$pending" = 0 ] || fail "The schema change or statement at seqno $pending failed or was interrupted. It is in $here/replay.sql." \
		"Check its tables. If it has taken effect, or if it also failed in the original cluster, skip it:" "sh $here/replay.sh --skip CLIENT" \
		"Otherwise run it again:" "sh $here/replay.sh --retry CLIENT" "Replace CLIENT with the same client command as before."
}

# The lines before the first block check the server. A wrong one must not get the tables below.
awk '/^-- [$][$] / { exit } { print }' "$here/replay.sql" | "$@" >/dev/null || fail "Nothing was replayed in this run. Remove the cause above, and run this again."

setup="CREATE TABLE IF NOT EXISTS mysql.lastwrite_replay (id VARCHAR(64) NOT NULL PRIMARY KEY, seqno BIGINT NOT NULL, pending BIGINT NOT NULL) ENGINE = InnoDB;
INSERT IGNORE INTO mysql.lastwrite_replay VALUES ('$id', $start, 0);"
[ -z "$decision" ] || setup="$setup UPDATE mysql.lastwrite_replay SET $decision WHERE id = '$id';"
progress "$@"
if [ "$seqno" != "$last" ]; then
	echo "Replaying seqnos $((seqno + 1)) to $last."
	echo "CREATE TABLE IF NOT EXISTS $unfinished (id INT PRIMARY KEY) ENGINE = InnoDB;" | "$@" || fail "Nothing was replayed."
	awk -v applied="$seqno" '/^-- [$][$] [0-9]+$/ { skip = ($3 + 0 <= applied + 0) } !skip' "$here/replay.sql" | "$@"
	progress "$@"
	next=$(awk -v applied="$seqno" '/^-- [$][$] [0-9]+$/ && $3 + 0 > applied + 0 { print $3; exit }' "$here/replay.sql")
	[ "$seqno" = "$last" ] || fail "The replay stopped after seqno $seqno of $last. Keep the applications away, remove the cause above, and run this again." \
		"If a row has changed since, leave that transaction out: run lastwrite extract again, with --skip $next and a new --out."
fi
echo "FLUSH NO_WRITE_TO_BINLOG ENGINE LOGS; DROP TABLE IF EXISTS $unfinished;" | "$@" || fail "The end of the replay could not be recorded. Run this again."
if [ -n "$partial" ]; then
	echo "The replay has reached seqno $last of the old history. It lacks the transactions that summary.txt lists."
	echo "$partial" | "$@"
	exit
fi
echo "The replay is complete, up to seqno $last of the old history."

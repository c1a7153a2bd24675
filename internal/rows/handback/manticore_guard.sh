#!/bin/sh
# Runs replay.sql, unless a client has written to one of its tables since the files were copied.
# Keep the clients paused until it ends. Arguments go to mysql, such as -h HOST.
set -eu
cd "$(dirname "$0")"

ask() { mysql -h0 -P9306 --default-character-set=utf8 "$@"; }

# value STATEMENT prints the second column of a status.
value() {
	statement=$1
	shift
	reply=$(ask "$@" -NBe "$statement") || return
	printf '%s\n' "$reply" | cut -f 2
}

refuse() {
	printf '%s\n' "Nothing was changed. $1" \
		"It could overwrite the later writes. If it has not run before: pause the clients, and collect the serving nodes again." \
		"Then run lastwrite extract with one of those and the old copy of the discarded node." >&2
	exit 1
}

# require_tid TABLE TID: each commit raises the TID of its table.
require_tid() {
	table=$1 expected=$2
	shift 2
	tid=$(value "SHOW TABLE $table STATUS LIKE 'tid'" "$@")
	[ "$tid" = "$expected" ] || refuse "Table $table is at TID $tid, but the replay was compared with it at TID $expected."
}

# count_commits TABLE TID adds the later commits of a table to $commits.
count_commits() {
	table=$1 expected=$2
	shift 2
	tid=$(value "SHOW TABLE $table STATUS LIKE 'tid'" "$@")
	commits=$((commits + tid - expected))
}

# require_seqno CLUSTER UUID SEQNO: a TRUNCATE or a bulk import raises only the seqno. A new state UUID counts that from 0.
require_seqno() {
	cluster=$1 kept_uuid=$2 expected=$3
	shift 3
	uuid=$(value "SHOW STATUS LIKE 'cluster_${cluster}_state_uuid'" "$@")
	seqno=$(value "SHOW STATUS LIKE 'cluster_${cluster}_last_committed'" "$@")
	[ "$uuid" = "$kept_uuid" ] || expected=0
	[ "$seqno" = "$((expected + commits))" ] ||
		refuse "Cluster $cluster is at seqno $seqno, which its tables do not explain. The replay may follow a TRUNCATE or a bulk import."
}

#GUARDS
ask "$@" <replay.sql
echo "replay.sql has run."

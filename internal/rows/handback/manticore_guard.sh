#!/bin/sh
# Runs replay.sql, unless a client has written to one of its tables since the files were copied.
# Keep the clients paused until it ends. Arguments go to mysql, such as -h HOST.
set -eu
cd "$(dirname "$0")"

ask() { mysql -h0 -P9306 --default-character-set=utf8 "$@"; }

# require_tid TABLE TID: each commit raises the TID of its table.
require_tid() {
	table=$1 expected=$2
	shift 2
	reply=$(ask "$@" -NBe "SHOW TABLE $table STATUS LIKE 'tid'")
	tid=$(printf '%s\n' "$reply" | cut -f 2)
	[ "$tid" != "$expected" ] || return 0

	printf '%s\n' "Nothing was changed. Table $table is at TID $tid, but the replay was compared with it at TID $expected." \
		"It could overwrite the later writes. If it has not run before: pause the clients, and collect the serving nodes again." \
		"Then run lastwrite extract with one of those and the old copy of the discarded node." >&2
	exit 1
}

#GUARDS
ask "$@" <replay.sql
echo "replay.sql has run."

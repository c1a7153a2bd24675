package recovery

import "github.com/lastwrite/lastwrite/internal/shell"

// The functions of typed steps. Each takes its body from the code that it replaces, and code of another form stays as it is.
// So no entry here can weaken a guard.
//
// All that a guard knows from the analysis must be an argument: a shell may still have the functions of an earlier plan.

// namedGuards include the message of their failure.
var namedGuards = []shell.Template{
	shell.NewTemplate("in_dir", `cd <1> && [ -w . ] || die '`+needsRoot+`'`),
	shell.NewTemplate("can_write", `[ -w <1> ] || die '`+needsRoot+`'`),

	shell.NewTemplate("is_host", `uname -n | grep -qxF -e <2> || die 'this is not <1'>'`),
	shell.NewTemplate("is_either_host", `uname -n | grep -qxF -e <2> -e <3> || die 'this is not <1'>'`),
	shell.NewTemplate("is_node", `{ [ ! -e <3> ] || grep -cE <2> <3> | grep -qx 0; } || die 'this is not <1'>'`),
	shell.NewTemplate("is_node_by_hash",
		`{ [ ! -s <2> ] || head -c 16384 <2> | sha256sum | grep -vE <3> | `+isDigestOfData+`; } || die 'this is not <1'>'`),

	shell.NewTemplate("still_has", `grep -qw <1> <2> || die`),
	shell.NewTemplate("has_size", `[ "$(stat -c %s <1>)" = <2> ] || die`),
	shell.NewTemplate("term_at_most", `od -An -w32 -tu8 -N96 <1>? /dev/zero | ... -le <2> ]; } || die`),
	shell.NewTemplate("log_ends_at", `ls <1> | grep -xE <2> | tail -n <3> | grep -qx <4> || die`),
	shell.NewTemplate("is_emptied", `[ ! -e <1> ] || die '`+notEmptied+`'`),
	shell.NewTemplate("has_no_original", `[ ! -e <1>`+Aside+` ] || die ...`),

	shell.NewTemplate("is_stopped", `systemctl show -p ActiveState <1> -p LoadState | paste -s - | grep -v not-found | `+isInactive+` || die ...`),
	shell.NewTemplate("both_stopped", `systemctl show -p ActiveState <1> -p LoadState ... ActiveState `+bootstrapUnit+` | `+isInactive+` || die ...`),
	shell.NewTemplate("is_snap_stopped", `LC_MESSAGES=C snap services <1> | `+allServicesInactive+` || die ...`),
	shell.NewTemplate("is_unused", `ls -l /proc/*/fd ... "> $(cd -P <1> 2>&- ... grep -qx fd: || die ...`),
	shell.NewTemplate("none_runs", `up=$(<1> ps --filter <2> --format ... [ -n "$(<1> ps -aq && <1> images -q)" ] || die ...`),

	shell.NewTemplate("seqno_from", `[ "$s" -ge <1> ] || die ...`),
	shell.NewTemplate("seqno_between", `[ "$s" -ge <1> ] && [ "$s" -le <2> ] || die ...`),
}

// namedRecoveries set $s to the seqno, and have a message too.
var namedRecoveries = []shell.Template{
	shell.NewTemplate("wsrep_recover", `s=$(PATH=... --datadir=<1> ...Recovered position: <2'>:([0-9]+)...`),
	shell.NewTemplate("wsrep_recover_in",
		`s=$(host_data=<1> as_server "$(... ps -aq --filter <2>)" ...Recovered position: <3'>:([0-9]+)...`),
}

// namedCommands are the long or frequent commands that no vendor's guide has.
var namedCommands = []shell.Template{
	shell.NewTemplate("back_up", `cp -p <1> <1>`+dated),
	shell.NewTemplate("rename_and_recreate", `if mountpoint -q "$d"; then ... fi`),
	shell.NewTemplate("stage_copy", `new=$(mktemp -d "$d".incoming-XXXXXX) && trap ... cp -aT <1> "$new" && ... "$new"`),
	shell.NewTemplate("save_db_bin", `{ systemctl show -p ActiveState <1> ... [ -x <2> ] && [ ! -e <3>/db.bin ]; } || ( cd <3> && ... }`),

	shell.NewTemplate("start_container", `if c=$(... --filter <1>) ... ps -a --filter <1> echo ... false else ... start $c fi`),
	shell.NewTemplate("join_container", `if c=$(... --filter <1>) ... ps -a --filter <1> echo ... false else if ... fi fi`),
	shell.NewTemplate("ask_container", `( c=$(... --filter <1>) for i in $(seq 150); do ... "$0"' <2> 2>&1) && ...)`),
	shell.NewTemplate("await_members", `for i in $(seq 150); do s=$(... --filter <1>) sh -c ...`),
	shell.NewTemplate("await_primary", `for i in $(seq 60); do s=$(mysql -h0 <1> ...-NBe <2>) && ... e=$(mysql -h0 <1> ...-NBe <3>) ...`),
}

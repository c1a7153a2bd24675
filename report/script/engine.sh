# From here on every such script is the same. It reads the nodes and the steps
# above. Its notes in $state record what it attempted; before it stops, starts or
# reports success it observes the host.

# The person.

say() { printf '%s\n' "$@"; }

# note writes a line for the ticket.
note() { printf '%s  %s\n' "$(date -u '+%Y-%m-%d %H:%M:%S')" "$*" >>"$state/log"; }

# stop ends with a reason and a status.
stop() {
	say "" "STOPPED. $2"
	if [ -d "$state" ]; then note "STOPPED. $2" 2>/dev/null; fi
	exit "$1"
}

# finish ends with a message and status 0.
finish() {
	say "$@"
	exit 0
}

usage() {
	scope=' of this host'
	if [ $pods = yes ] || [ -n "$preset_targets" ]; then scope=''; fi
	say "sh $0              run the steps$scope in order, asking before each command" \
		"sh $0 undo         restore the original files$scope, unless a server has written since" \
		"sh $0 cleanup      delete the backups of the originals, once the cluster is confirmed"
	[ $pods = yes ] || say "sh $0 release      allow the service to start again without finishing the steps"
	say "" \
		"  --dry-run         show the steps$scope without running them" \
		"  --status          show the completed steps and the state of the server" \
		"  --yes             do not ask before each command" \
		"  --checksums       at the end, also compute the checksums of all tables (Galera)" \
		"  --keep DIR        directory for backups and the log (default $keep)"
	[ $pods = yes ] || say \
		"  --after N         the other hosts have completed all steps up to N" \
		"  --node NAME       run as this node (required if it has no data directory)" \
		"  --ssh NODE=TARGET run all steps on all hosts from here (repeat for each node)" \
		"  --local           run only this host's steps, ignoring the preset ssh targets" \
		"  --no-peer-check   do not probe the Galera port of the other nodes before a start"
}

# word writes a text as one word of a shell.
word() {
	case $1 in
	'' | *[!A-Za-z0-9_./:,@%+=-]*) say "'$(say "$1" | sed "s/'/'\\\\''/g")'" ;;
	*) say "$1" ;;
	esac
}

# ask asks the person at the terminal. If there is nobody, the answer is "q".
exec 3<&0
ask() {
	printf '%s ' "$1"
	if ! read -r answer <&3; then
		answer=q
		say ""
	fi
}

# The hosts.

node() { "$each" "$@"; }

# wanted tells whether a node is the one of --node, or none was named.
wanted() { [ -z "$only" ] || [ "$only" = "$1" ] || [ "$only" = "$2" ]; }

# name tells the node whose number is in $which.
name() {
	if [ "$1" = "$which" ]; then say "$2"; fi
	cat >/dev/null
}

# names tells the nodes with these numbers, but for those whose steps are done here.
names() {
	called "$(for one in $1; do
		case " $me " in *" $one "*) ;; *) say "$one" ;; esac
	done)"
}

# called tells the names of nodes in one line.
called() {
	for one in $1; do named "$one"; done | paste -s -d , - | sed 's/,/, /g'
}

# named tells the node with a number.
named() {
	each=name which=$1
	nodes
}

# locate finds out where the files of a node are, and whether a step has started
# its server. It has a volume if only helper pods see them.
locate() {
	each=located which=$1
	nodes
	select_probe "$1"
	started=no
	if grep -qxF -e "$1" "$state/started" 2>/dev/null; then started=yes; fi
}

located() {
	cat >/dev/null
	if [ "$1" = "$which" ]; then self=$2 data=$3 within=${4:-} volume=${5:-} server=${6:-}; fi
}

# files has a function deal with the files of each node whose step this is, where
# they are: in this shell, or in a helper pod that gets this script.
files() {
	for one in $me; do
		locate "$one"
		if [ -z "$within" ]; then
			"$@"
		else
			in_pod "$@"
		fi
	done
}

in_pod() {
	sed '/^#repaired /,$d' "$0" |
		eval "$within"' sh -c "cat >/tmp/recover.sh && sh /tmp/recover.sh --in-pod \"\$@\"" sh "$which" "$started" "$count" "$@"' >"$state/said"
	status=$?
	cat "$state/said"
	[ $status -ne 0 ] || return 0
	cat "$state/said" >>"$state/log"
	grep -q '^STOPPED' "$state/said" || stop 1 "The volume of $self could not be read through a helper pod. Fix the cause, then run this script again."
	exit $status
}

# pod_main is what this script does in a helper pod: one function.
pod_main() {
	locate "$1"
	within='' started=$2 state=$volume run=$volume/$3
	umask 022 # the server may have to read what is in its volume
	note() { true; } # the log is where kubectl is
	shift 3
	"$@"
}

# recognise looks whether this host is a node.
recognise() {
	list=$(cat)
	wanted "$1" "$2" || return 0
	state=$keep/$id/$1
	if [ -f "$state/log" ]; then # it has begun here
		found="$found $1"
		return
	fi
	if [ -z "$list" ]; then # there is nothing to see, so a person has to say it
		[ -z "$only" ] || found="$found $1"
		return
	fi
	places="$places
  $3 ($2)"
	[ -d "$3" ] || return 0
	present="$present $1"
	differs=$(say "$list" | changed "$3")
	if [ -z "$differs" ]; then
		found="$found $1"
	elif [ $(($(say "$differs" | wc -l) * 2)) -le "$(say "$list" | wc -l)" ]; then
		near="$near
  $3 resembles the data directory of $2, but these files have changed since the analysis:
$(say "$differs" | sed 's/^/    /')"
	fi
}

# identify finds out which node this host is.
identify() {
	found='' near='' places='' present='' each=recognise
	nodes
	state=
	# shellcheck disable=SC2086 # they are numbers
	set -- $found
	case $# in
	1) me=$1 state=$keep/$id/$1 ;;
	0)
		require_access
		explain_running_server
		[ -z "$near" ] || stop 4 "Nothing was done.$near
The plan may be outdated. Analyze again, and use the new script."
		stop 4 "Nothing was done: this host has none of the analyzed data directories:$places
If this is one of those nodes, its files have changed. Analyze again, and use the new script."
		;;
	*) stop 4 "Nothing was done: this host matches several nodes ($(called "$found")). Name the one that it runs:  $again --node NAME" ;;
	esac
	locate "$me"
	if [ "$(uname -n)" != "$self" ] && [ -z "$stage" ] && (each=has_name && nodes) | grep -q .; then
		say "WARNING: this host is named $(uname -n), like another node, but it runs the steps of $self."
	fi
}

has_name() {
	cat >/dev/null
	if [ "$2" = "$(uname -n)" ]; then say "$1"; fi
}

# require_access stops if only missing privileges may be hiding the data directory.
require_access() {
	[ "$(id -u)" != 0 ] || return 0
	[ -z "$(each=unreadable && nodes)" ] || stop 1 "Nothing was done: $(id -un) cannot read the data directory. Run this script as root:  sudo $again"
}

# unreadable prints a node's data directory if it, or a directory above it, is closed.
unreadable() {
	cat >/dev/null
	nearest=$3
	while [ -n "$nearest" ] && [ ! -e "$nearest" ] && [ "$nearest" != "${nearest%/*}" ]; do nearest=${nearest%/*}; done
	if [ -d "$nearest" ] && { [ ! -r "$nearest" ] || [ ! -x "$nearest" ]; }; then say "$3"; fi
}

# reach finds out whether the pods can be reached from here, and that they are those
# of a cluster that is down.
reach() {
	each=number me=$(nodes | paste -s -d ' ' -) state=$keep/$id/pods
	for one in $me; do
		locate "$one"
		now=$(eval "$server") || stop 4 "Nothing was done: the volume of $self does not exist, or kubectl cannot reach it. Is this the right cluster? Check: kubectl config current-context"
		case $started$mode$now in
		nogo*True) stop 4 "Nothing was done: the pod ${now% True} is serving. Is this the right cluster? Check: kubectl config current-context
If it is, its data is newer than the analysis: stop its pods, and analyze again." ;;
		esac
	done
	self=$(called "$me") data=''
}

number() {
	say "$1"
	cat >/dev/null
}

# resolved prints the path of a directory as /proc shows it: absolute, and without links.
resolved() { (CDPATH='' cd -P -- "$1" && pwd -P) 2>/dev/null || say "$1"; }

# is_open tells whether any process has a file of a directory open.
# shellcheck disable=SC2010 # a pattern cannot see where links lead
is_open() { ls -l /proc/[0-9]*/fd 2>/dev/null | grep -qF -e "-> $(resolved "$1")/"; }

# users names the processes that have files of a directory open.
# shellcheck disable=SC2010
users() {
	is_open "$1" || return 0
	set -- "$(resolved "$1")"
	for process in /proc/[0-9]*; do
		if ls -l "$process/fd" 2>/dev/null | grep -qF -e "-> $1/"; then
			printf '%s (%s) ' "${process#/proc/}" "$(cat "$process/comm" 2>/dev/null)"
		fi
	done
}

# unused stops if something still uses the files.
unused() {
	for one in $me; do
		locate "$one"
		if [ -n "$server" ]; then
			hint='' busy=$(list_users) || stop 1 "Cannot determine whether the data of $self is in use. Fix the cause, then run this script again. The failed command:
$server"
		else
			busy=${data:+$(users "$data")} hint=" To find their units: systemctl status PID"
		fi
		[ -n "$busy" ] || continue
		observe
		[ "$seen" != serving ] || stop 1 "The server of $self is up and still uses $data ($reason). Nothing was changed. Do not stop it."
		stop 1 "These processes still use $data of $self: $busy
A second server on the same directory would corrupt it. Stop them, then run this script again.$hint"
	done
}

undo() {
	[ -d "$state" ] || stop 0 "Nothing was done on this host, so there is nothing to undo."
	[ ! -f "$state/cleaned" ] || stop 4 "Nothing was restored: cleanup has deleted the originals."
	if [ $pods = yes ]; then # the others are as they were
		me=$(sort -u "$state/edited" 2>/dev/null | paste -s -d ' ' -)
	fi
	unused
	for one in $me; do
		locate "$one"
		observe
		[ "$seen" != serving ] || stop 1 "Nothing was restored: the server of $self is up ($reason). Do not stop it."
	done
	files undoable
	files put_back
	for number in $(backwards); do
		run=$state/$number
		if [ -s "$run/back" ]; then
			say "$(cat "$run/back")"
			sh "$run/back" 9<&- || say "That command failed. Run it manually."
		fi
	done
	release_units
	note "undone"
	unlock
	mv "$state" "$state.undone-$(date +%s)"
	if [ $pods = yes ]; then
		say "All original files are restored. Stopped pods remain stopped."
	else
		say "All original files are restored. The service is stopped."
	fi
}

# cleanup deletes the originals and copies that the steps kept. The log stays.
cleanup() {
	[ -f "$state/finished" ] || stop 1 "Nothing was deleted: the steps of $self are not finished."
	who=$self launched=$(cat "$state/launched")
	if is_started_by_manager; then launched=$me; fi
	for member in $launched; do
		locate "$member"
		observe
		is_complete || [ "$seen" = unknown ] || stop 1 "Nothing was deleted: the cluster is not complete on $self ($reason)."
		verify_history
	done
	if [ $pods = yes ]; then me=$(sort -u "$state/edited" 2>/dev/null | paste -s -d ' ' -); fi
	say "" "The originals of $who, which may hold the only copy of discarded transactions:"
	files list_originals
	if [ "$yes" = no ]; then
		ask "Delete them? Type yes, or press Enter to keep them:"
		[ "$answer" = yes ] || stop 5 "Nothing was deleted."
	fi
	: >"$state/cleaned"
	files delete_originals
	rm -rf "$state/OUT"
	[ -n "$only" ] || rm -f "$keep/recover-$id.sh" # other nodes of this host may still need it
	note "deleted the originals"
	say "The originals are deleted. The log is kept: $state/log"
}

# The steps.

# step NUMBER NODES WHAT [together|turns|after|whenever] begins a step. Its nodes do it
# at the same time, one after another, or when they like. Until the first server starts
# no host waits for the others, but for a step that needs what they have. Nobody waits
# for a step "whenever": its hosts are lost.
step() {
	earlier=$earlier$queued queued='' at=$1 hosts=$2 what=$3 order=${4:-each} shown=no instruction=''
	if [ $pods = yes ]; then # all steps are done here
		self=$(called "$hosts") me=$hosts
	fi
	last=$((at - 1)) with=$(names "$hosts")
	case " $hosts " in
	*" $me "*) mine=yes ;;
	*) mine=no ;;
	esac
	if [ "$order" = turns ] && [ $mine = yes ]; then
		turns
	fi
	if [ -n "$with" ] && [ "$order" = whenever ]; then
		reminders="$reminders
  step $at on $with: $what"
	elif [ -n "$with" ] && [ "$at" -gt "$after" ]; then
		queued="
  step $at on $with: $what"
	fi
	if [ "$mode" = order ]; then say "$at $order $hosts"; fi
}

# turns has this host wait for those that come before it in the same step.
turns() {
	ahead='' behind=''
	for one in $hosts; do
		if [ "$one" = "$me" ]; then
			behind=' '
		elif [ -z "$behind" ]; then
			ahead="$ahead $one"
		else
			behind="$behind $one"
		fi
	done
	with=$(names "$behind")
	if [ -n "$ahead" ] && [ "$at" -gt "$after" ]; then
		last=$at earlier="$earlier
  step $at on $(names "$ahead"): $what"
	fi
}

# action TEXT explains the next commands of the current step.
action() { instruction=$1; }

# run HOW [CONDITION or FILE...] has a command of the current step.
run() {
	count=$((count + 1)) command=$(cat) how=$1
	shift
	case $how in starts | forms | asks | waits) serves=yes ;; esac
	[ "$mine" = yes ] && [ "$mode" != order ] || return 0
	prepares=no # whether it is one of the commands from a node's stop to its first start
	if [ $pods = no ] && [ -z "$launched" ] && [ "$order" != whenever ]; then
		case $how in stops) stopping=yes prepares=yes ;; starts | forms) prepares=yes ;; *) prepares=$stopping ;; esac
	fi
	case $how in starts | forms) launched=$(say "$launched $me" | tr ' ' '\n' | sort -un | paste -s -d ' ' -) ;; esac
	[ -z "$stage" ] || [ "$stage" = "$at" ] || return 0
	run=$state/$count
	if [ "$mode" = go ]; then
		finished_at=$(cat "$run/done" 2>/dev/null)
		if ! reconcile "$@"; then
			if [ -n "$stage" ] && [ -n "$finished_at" ]; then say "Not repeated: $finished_at."; fi # --ssh has printed the command
			return 0
		fi
		if [ "$order" != whenever ] && { [ $serves = yes ] || [ "$order" = after ]; }; then others; fi
	fi
	if [ -z "$stage" ] || [ "$mode" = show ]; then
		[ $shown = yes ] || say "" "$at  $self: $what"
		[ -z "$instruction" ] || say "   $instruction"
	fi
	shown=yes instruction=''
	case $mode in
	go) carry_out "$@" ;;
	status) say "$command" "   $(cat "$run/done" 2>/dev/null || say "not done")" ;;
	*) say "$command" ;;
	esac
}

# reconcile compares the notes on a command with the host. It fails if the command must
# not run, because it has had its effect or would disturb a server that is up.
reconcile() {
	retry=no
	if [ $pods = no ] && is_latest_start; then
		reconcile_start "$@"
		return
	fi
	[ ! -f "$run/done" ] || return 1
	[ $prepares = yes ] || return 0
	locate "$me"
	observe
	case $seen in
	serving)
		verify_history
		say "" "Step $at is skipped: the server of $self is up ($reason)."
		note "skipped, because the server is up: $command"
		return 1
		;;
	silent) stop 1 "The server of $self is running but does not respond, so it may be serving clients: $reason
Nothing was stopped. If it must be stopped, stop it manually, then run this script again." ;;
	esac
}

# is_latest_start tells whether the current command starts the server, was begun before,
# and no later stop or start was.
is_latest_start() {
	case $how in starts | forms) [ "$(cat "$state/latest" 2>/dev/null)" = "$count" ] ;; *) false ;; esac
}

# reconcile_start succeeds only if the server that the command started is down again.
reconcile_start() {
	locate "$me"
	observe
	case $seen in
	unknown) [ ! -f "$run/done" ] ;;
	down)
		[ ! -f "$run/done" ] || [ -n "$protocol" ] || return 1 # nothing tells what the other nodes have done since
		retry=yes
		rm -f "$run/done"
		;;
	*)
		if [ ! -f "$run/done" ]; then
			say "" "Step $at is not repeated: the server of $self has been started ($reason)."
			retry=yes
			await_start "${1:-}"
			mark_done
		fi
		return 1
		;;
	esac
}

mark_done() {
	date -u '+done at %Y-%m-%d %H:%M:%S' >"$run/done"
	flush "$run/done"
}

# others stops, or asks, if other hosts have to do something first.
others() {
	[ -n "$earlier" ] || return 0
	observe
	if [ -n "$protocol" ] && is_complete && [ "$expected_members" -gt 1 ]; then # they have done their part
		earlier=''
		return
	fi
	say "" "Before step $at, on the other hosts:$earlier"
	answer=no
	[ $yes = yes ] || ask "Run this script there. Are those steps complete? Type yes, or press Enter to stop here:"
	if [ "$answer" != yes ]; then
		note "waiting for the other hosts to complete all steps up to $last"
		say "" "This host must wait. When those steps are complete, run here:  $again$(if [ $yes = yes ]; then say " --yes"; fi) --after $last"
		exit 5
	fi
	after=$last earlier=''
	say "$after" >"$state/after"
	note "the operator confirmed that the other hosts have completed all steps up to $last"
}

# unpack writes the repaired files of this host, which this script has at its end,
# into a directory OUT. Commands take them from there.
unpack() {
	[ ! -d "$state/OUT" ] || return 0
	grep -q "^#repaired $me\$" "$0" 2>/dev/null || return 0
	rm -rf "$state/new"
	if ! mkdir -p "$state/new/OUT" || ! sed -e "1,/^#repaired $me\$/d" -e "/^#end $me\$/,\$d" -e 's/^#//' "$0" | base64 -d | gzip -dc | tar -xf - -C "$state/new/OUT" ||
		! mv "$state/new/OUT" "$state/OUT"; then
		stop 1 "The repaired files of this script could not be unpacked into $state. Is the disk full, or the script truncated?"
	fi
}

# by_hand asks for something that only a person knows how to do.
by_hand() {
	[ $yes = no ] || stop 5 "This step is manual: ${command#\# }. Run this script again without --yes."
	ask "   Do that now, in another terminal. Is it done? Type yes, or press Enter to stop here:"
	[ "$answer" = yes ] || stop 5 "To continue, run this script again. To restore the original files: $again undo"
}

# carry_out runs a command, after all that has to be true before it is.
carry_out() {
	[ -n "$stage" ] || say "$command"
	if [ "$order" = together ] && [ -z "$stage" ]; then
		say "   This start blocks until $with start too. Run this script there now, without waiting for this host."
	fi
	case $command in
	\#*)
		by_hand
		command="true $command"
		;;
	*) agree || return 0 ;;
	esac
	perform "$@"
}

# agree asks whether to run a command. It fails if the answer is to skip it.
agree() {
	if [ $yes = no ]; then
		ask "   [Enter] run it   [s] skip it   [q] quit:"
		case $answer in
		'') ;;
		s*)
			mkdir -p "$run" && say "skipped" >"$run/done"
			note "skipped: $command"
			return 1
			;;
		*) stop 5 "To continue, run this script again. To restore the original files: $again undo" ;;
		esac
	fi
}

# perform runs a command, and looks whether it had its effect.
perform() {
	unpack
	mkdir -p "$run" || stop 1 "Cannot write to $state. Is the disk full?"
	case $how in
	edits | moves)
		if [ $# -gt 0 ]; then
			unused_unless_started
			say "$me" >>"$state/edited" || stop 1 "Cannot write to $state. Is the disk full?"
			files prepare "$how" "$@"
		fi
		;;
	asks | waits) if [ -n "${1:-}" ]; then await_answer; fi ;;
	stops)
		say "${1:-}" >"$run/back"
		say "$count" >"$state/latest"
		hold_units
		stop_hung_units
		;;
	starts | forms)
		ready_to_start
		if [ $pods = no ] && [ "$protocol" = galera ]; then prepare_galera_start; fi
		{ say "$me" | tr ' ' '\n' >>"$state/started" && say "$count" >"$state/latest"; } || stop 1 "Cannot write to $state. Is the disk full?"
		permit_start
		;;
	esac
	: >"$run/begun" || stop 1 "Cannot write to $state. Is the disk full?"
	note "\$ $command"
	flush_notes
	report_progress &
	reporter=$!
	(execute "$@") </dev/null >"$run/output" 2>&1
	status=$?
	end_progress
	sed 's/^/   /' "$run/output"
	sed 's/^/    /' "$run/output" >>"$state/log"
	if [ $status -ne 0 ]; then
		if [ "$how" = edits ] || [ "$how" = moves ]; then
			files restore
			rm -f "$run/begun"
			stop 1 "The command failed with status $status, and its files were restored. Fix the cause, then run this script again."
		fi
		require_login "$(cat "$run/output")"
		stop 1 "The command failed with status $status. Fix the cause, then run this script again.$(log_excerpt)"
	fi
	case $how in
	edits | moves) [ $# -eq 0 ] || files result ;;
	stops)
		unused
		say "$me" | tr ' ' '\n' >>"$state/stopped"
		files unchanged # before any of them is edited
		;;
	starts | forms) await_start "${1:-}" ;;
	asks) await "${1:-}" 60 ;;
	waits) await "$1" 3600 ;;
	esac
	mark_done
}

# await_start waits for a server that was started. Where no step checks its position
# next, that is done here.
await_start() {
	await "$1" 3600
	if [ "$order" = together ] && [ -n "$1" ]; then earlier='' queued=''; fi # the others did it too
	if [ $pods = no ] && { [ "$order" = together ] || [ "$retry" = yes ]; }; then
		observe
		verify_history
	fi
}

# unused_unless_started stops if a server uses the files that no step started.
unused_unless_started() {
	all=$me
	for me in $all; do
		locate "$me"
		if [ $started = no ]; then unused; fi
	done
	me=$all
}

# ready_to_start stops if a server should not start on its data. A pod that is there,
# and that no step has stopped, is not started a second time.
ready_to_start() {
	all=$me
	if [ $pods = yes ] && [ "$how" = forms ] && [ ! -f "$state/started" ]; then # no other pod has come back since its stop
		me=$(sort -un "$state/stopped" 2>/dev/null)
		unused
	fi
	for me in $all; do
		locate "$me"
		if [ $pods = yes ] && ! grep -qxF -e "$me" "$state/stopped" 2>/dev/null && [ -n "$(eval "$server")" ]; then continue; fi
		if waits_for_quorum; then continue; fi
		if [ $started = no ]; then unused; fi
		files startable
	done
	me=$all
}

# waits_for_quorum tells whether systemd already runs a daemon of Incus or LXD that the plan
# only starts. Starting its unit again changes nothing, and it joins once the others are up.
waits_for_quorum() {
	[ "$how" = starts ] && [ "$protocol" = incus ] && [ -n "$units" ] && [ ! -f "$state/edited" ] && [ ! -f "$state/stopped" ] || return 1
	observe_units
	[ "$unit_seen" != down ]
}

# await waits until a condition is true, for so many seconds at most.
await() {
	if [ -z "$1" ]; then
		if [ "$how" = asks ] && [ $yes = yes ]; then
			stop 5 "This output must be checked manually: $what. Run this script again without --yes."
		fi
		if [ "$how" = asks ]; then
			ask "   Does the output match step $at? Type yes, or press Enter to stop here:"
			[ "$answer" = yes ] || stop 1 "Do not continue on the other hosts."
		fi
		return 0
	fi
	start_waiting
	locate "${me%% *}"
	until (eval "$1") </dev/null >/dev/null 2>"$run/why"; do
		require_login "$(cat "$run/why")"
		observe
		if [ "$how" != asks ] && [ $waited -ge "$2" ]; then
			stop 1 "The server is not ready after $((waited / 60)) min: $reason
A state transfer may still be running: check its log. Run this script again to keep waiting."
		fi
		if [ $waited -ge "$2" ]; then
			stop 1 "The check of step $at failed: $what.
$reason $(cat "$run/why")
Do not continue on the other hosts. Analyze again, or ask for help with $state/log"
		fi
		require_running
		pause
	done
	note "true: $1"
}

# is_started_by_manager tells whether a cluster manager starts this host's server, after a step on another host.
is_started_by_manager() { [ -z "$launched$units$server" ] && [ "$protocol" = galera ]; }

# conclude confirms the result on the nodes that this host started, and restores their units.
conclude() {
	partial=no
	if is_started_by_manager && [ -z "$earlier$queued" ]; then launched=$me; fi
	for member in $launched; do
		locate "$member"
		confirm
	done
	release_units
	check_units
	say "$launched" >"$state/launched"
	[ -f "$state/finished" ] || date -u '+%Y-%m-%d %H:%M:%S UTC' >"$state/finished"
	note "done"
	flush_notes
	if [ $checksums = yes ]; then show_checksums; fi
	[ -z "$stage" ] || return 0
	say "" "All steps of $who are done (finished at $(cat "$state/finished")). Log: $state/log"
	if [ $partial = yes ]; then say "The cluster is not complete yet. Run this script here again to confirm it."; fi
	if [ $partial = no ] && [ -n "$launched" ] && [ "$expected_members" -gt 1 ]; then earlier='' queued=''; fi
	[ -z "$earlier$queued$reminders" ] || say "Next, on the other hosts:$earlier$queued$reminders"
	if [ $partial = no ] && [ -z "$earlier$queued" ] && [ -f "$state/edited" ] && [ ! -f "$state/cleaned" ]; then
		say "When the data has been checked, delete the kept originals:  $again cleanup"
	fi
}

# reject_new_outage stops if the script had finished here, and the server is not up now.
reject_new_outage() {
	[ -f "$state/finished" ] || return 0
	members=$(cat "$state/launched")
	for member in $members; do
		locate "$member"
		observe
		case $seen in serving | running | unknown) continue ;; esac
		stop 4 "Nothing was done. This script finished here at $(cat "$state/finished"), and the server of $self is not up now: $reason
This is a new outage. Analyze again, and use the new script."
	done
}

# on_exit unlocks the script. It leaves no unit held unless a file or server has changed.
on_exit() {
	exit_status=$?
	end_progress
	unlock
	if [ $exit_status -eq 4 ] && [ ! -f "$state/edited" ] && [ ! -f "$state/started" ]; then release_units; fi
	if [ $exit_status -ne 0 ] && [ -z "$stage" ] && [ -s "$state/held" ]; then
		say "" "Until this script finishes, only it can start $(paste -s -d ' ' "$state/held"), even after a reboot." "To release the hold:  $again release"
	elif [ $exit_status -ne 0 ] && [ -z "$stage" ] && [ -n "$engine" ] && holds_containers; then
		say "" "Until this script finishes, the containers have the restart policy \"no\"." "To restore their policies:  $again release"
	fi
}

# read_options reads the command line.
read_options() {
	mode=go task='' yes=no only='' stage='' targets=$preset_targets given=0 checksums=no peer_check=yes again="sh $(word "$0")"
	while [ $# -gt 0 ]; do
		case $1 in
		undo | cleanup | release) mode=$1 task=$1 ;;
		--dry-run) mode=show task=--dry-run ;;
		--status) mode=status task=--status ;;
		--yes) yes=yes ;;
		--checksums) checksums=yes ;;
		--no-peer-check) peer_check=no again="$again $1" ;;
		--local) targets='' again="$again --local" ;;
		--survey) mode=survey ;; # this, --stage and --password-stdin are how --ssh calls the script on a host
		--password-stdin) IFS= read -r MYSQL_PWD && export MYSQL_PWD ;;
		--after | --node | --stage | --ssh | --keep)
			[ $# -gt 1 ] || stop 3 "$1 needs a value."
			case $1 in
			--after) given=$2 ;;
			--node) only=$2 targets='' again="$again --node $(word "$2")" ;;
			--stage) stage=$2 ;;
			--keep) keep=$2 again="$again --keep $(word "$2")" ;;
			--ssh) targets="$targets
$2" again="$again --ssh $(word "$2")" ;;
			esac
			shift
			;;
		--help | -h) usage && exit 0 ;;
		*) usage && exit 3 ;;
		esac
		shift
	done
	case $given in '' | *[!0-9]*) stop 3 "--after needs a step number." ;; esac
}

main() {
	state='' reporter=''
	if [ "${1:-}" = --in-pod ]; then
		shift
		pod_main "$@"
		return
	fi
	read_options "$@"
	earlier='' queued='' reminders='' after=$given count=0 me='' shown=no serves=no stopping=no launched=''
	one_host=no
	if [ -z "$targets$only" ] && [ $pods = no ] && [ "$mode" != release ] && hosts_all; then one_host=yes; fi
	if [ -n "$targets" ] || [ $one_host = yes ]; then
		[ $pods = no ] || stop 3 "--ssh does not apply to pods: all steps run from here."
		everywhere
		return
	fi
	if [ $pods = yes ]; then
		reach
		say "$title" "Running the steps of all pods: $self."
	elif [ "$mode" = release ]; then # on any host: another script may have left the hold
		release_all
		return
	else
		identify
		[ -n "$stage" ] || say "$title" "This host is $self${data:+: its data is in $data}."
	fi
	who=$self
	case $mode in
	survey)
		survey
		return
		;;
	undo | cleanup)
		lock
		trap unlock EXIT
		"$mode"
		return
		;;
	go)
		mask=$(umask) # commands make files as they would for the person
		umask 077
		if ! { mkdir -p "$state" && note "started on $(uname -n): $self, $data"; } 2>/dev/null; then
			stop 1 "Nothing was done: cannot write to $keep (disk full, or permission denied). Run as root, or use --keep DIR."
		fi
		lock
		trap on_exit EXIT
		trap 'stty echo <&3 2>/dev/null; say "" "Interrupted. Run this script again: it checks the state of the host and resumes."; exit 130' INT TERM HUP
		reject_new_outage
		if [ $pods = no ] && [ -z "$stage" ]; then require_startable; fi
		if [ "$given" -gt 0 ] && [ -z "$stage" ]; then say "$given" >"$state/after"; fi
		;;
	esac
	if [ "$given" -eq 0 ] && [ -f "$state/after" ]; then after=$(cat "$state/after"); fi
	steps
	case $mode.$stage in
	go. | go.end) conclude ;;
	status.) show_state ;;
	esac
}

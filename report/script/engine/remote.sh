
# With ssh: reaching the hosts.

# find_target NODE sets $destination to where it is reached, and $node_names to its name. --ssh replaces a preset target.
find_target() {
	name_nodes "$1"
	destination=''
	if [ "$one_host" = yes ]; then destination=localhost && return; fi #[containers]
	while read -r target_line; do
		if [ "${target_line%%=*}" = "$node_names" ]; then destination=${target_line#*=}; fi
	done <<END
$targets
END
}

# connect runs a command on the host of a node. All commands share one connection, so a
# password is asked for once. A connection that is silent for 30 seconds ends.
# shellcheck disable=SC2029 # all of it is known here
connect() {
	find_target "$1"
	ssh -T -o ConnectTimeout=15 -o ServerAliveInterval=10 -o ServerAliveCountMax=3 -o LogLevel=ERROR \
		-o Compression=yes -o ControlMaster=auto -o ControlPersist=1800 -o "ControlPath=$scratch/ssh-$1" ${no_remote_command:+-o RemoteCommand=none} \
		${without_prompts:+-o BatchMode=yes} -- "$destination" "$2"
}

# as_root runs a command line as root on the host of a node, through any login shell.
# A server without a unit needs the user of the login instead, with its profile. #[login]
# shellcheck disable=SC2016 # the host expands these
as_root() {
	if [ "$one_host" = yes ]; then sh -c "$2"; return; fi #[containers]
	launcher='set -- sh -c "$(printf %b "$1")"; [ "$(id -u)" = 0 ] || set -- sudo -n "$@"; exec "$@"' #[!login]
	launcher='exec sh -lc "cd && $(printf %b "$1")"' #[login]
	connect "$1" "sh -c '$launcher' sh '$(encode_for_login "$2")'"
}

# encode_for_login prints a text that all login shells leave as it is between single quotes, and that printf %b restores.
# Even there, csh expands an exclamation mark and refuses a line break, and fish reads a backslash before a quote or a backslash.
encode_for_login() {
	say "$1" | LC_ALL=C awk '{ gsub(/\\/, "\\0134"); gsub(/\047/, "\\0047"); gsub(/!/, "\\0041"); printf "%s\\0012", $0 }'
}

# there runs this script on the host of a node. Standard input carries the password, which
# no process list shows there, and then the heartbeat.
there() {
	compose_call "$@"
	(heartbeat &) | as_root "$1" "$call"
}

# compose_call NODE ARGUMENT... sets $call to the command line that runs this script on the host of a node.
compose_call() {
	remote_node=$1 options=${MYSQL_PWD+--password-stdin}
	shift
	[ $peer_check = yes ] || options="$options --no-peer-check"
	[ $space_check = yes ] || options="$options --no-space-check" #[galera_hosts]
	[ -z "$DISCARD" ] || options="$options --discard $(word "$DISCARD")" #[galera_hosts]
	! is_in "$base" "$everyone" || options="$options --watched-donor" #[galera]
	[ -z "$in_place" ] || options="$options --in-place $(word "$in_place")" #[galera]
	[ -z "$bootstrap" ] || options="$options --bootstrap $(word "$(called "$bootstrap")")" #[galera]
	[ $stepwise = no ] || options="$options --step"

	# Its messages are for this machine, so they must not ask for the sudo of that host.
	quote "$keep"
	call="unset SUDO_USER; exec sh $copy --keep $quoted --node $remote_node $options $*"
}

heartbeat() {
	exec 2>/dev/null # the reader of the step's output would wait for this process
	[ -z "${MYSQL_PWD+set}" ] || say "$MYSQL_PWD"
	while [ -f "$scratch/active" ] && kill -0 $$ && printf .; do tick; done
}

# end_with_connection ends this run on a host when the heartbeat ends, or is silent for a minute.
end_with_connection() {
	true 2>/dev/null >"$state/busy/remote"
	trap 'interrupted "The controlling script has ended this step, or its heartbeat no longer arrives."' USR1
	{
		while [ -n "$(limited 60 'dd bs=1 count=1 <&4')" ]; do true >"$state/busy/beat"; done
		kill -s USR1 $$
	} 4<&3 >/dev/null 2>&1 9<&- &
	watchdog=$!
}

# relay_question STATUS TEXT ends this run on a host, so that its caller asks the operator.
# The caller then repeats the step with --agreed.
relay_question() {
	if [ "$relay" = --agreed ] && [ -f "$run/asked" ]; then
		rm -f "$run/asked"
		relay=--relay
		return 0
	fi
	mkdir -p "$run" && : >"$run/asked"
	say "$2"
	exit "$1"
}

# find_targets sets $targeted to the nodes that have a target. Members that are lost, or have no steps, need none.
find_targets() {
	targeted='' unwatched=''
	for number in $all_nodes; do
		find_target "$number" && self=$node_names
		case $destination in
		-*) stop 3 "Nothing was done. The target of $self is not [USER@]HOST." ;;
		?*) targeted="$targeted $number" ;;
		*)
			if is_in "$number" "$(nodes_at lost)"; then continue; fi
			if say "$all" | cut -d ' ' -f 3- | grep -qw "$number"; then stop 3 "Nothing was done. $self has no ssh target. Add --ssh $self=USER@HOST"; fi
			unwatched="$unwatched $number"
			;;
		esac
	done
}

# send_script NODE [CALL] copies this script to a host, and reads which bootstrap an earlier run has begun there. Then it makes the call.
send_script() {
	as_root "$1" "umask 077; mkdir -p $(word "$keep") && cat >$copy.new$1 && mv $copy.new$1 $copy &&\
 { sed 's/^/fallback: /' $(word "$keep/$id/$1/fallback") 2>/dev/null; echo copied; ${2:-true}; }" <"$0" >"$scratch/sent-$1"
}

# send_and_survey NODE saves the first survey a call of its own, if it finds nothing to report.
# A password would have to share the standard input with the script.
send_and_survey() {
	if [ -n "$task${MYSQL_PWD+set}" ]; then send_script "$1"; return; fi

	compose_call "$1" --survey --yes
	send_script "$1" "$call" && read_field "$scratch/sent-$1" state && cp "$scratch/sent-$1" "$scratch/early-$1"
}

# distribute copies this script to the hosts, and sets $everyone to their numbers.
distribute() {
	find_targets
	(without_prompts=yes everyone=$targeted && for number in $targeted; do send_and_survey "$number" 2>/dev/null & done; wait)

	everyone='' failed=''
	for number in $targeted; do
		find_target "$number" && self=$node_names

		# ssh may ask now, for one host at a time. That can take long, so the other hosts are surveyed again.
		grep -qsx copied "$scratch/sent-$number" || { rm -f "$scratch"/early-*; send_script "$number"; }
		case $?.$task in
		0.*) everyone="$everyone $number" ;;
		255.) end_unreachable "Nothing was done: $self cannot be reached as $destination." ;;
		255.*) failed="$failed $self" ;;
		*) stop 1 "Nothing was done: cannot write to $keep on $self as root.$(without_sudo)" ;; #[!login]
		*) stop 1 "Nothing was done: cannot write to $keep in the home directory on $self." ;; #[login]
		esac
		recall_fallback "$(sed -n 's/^fallback: \([0-9]*\)$/\1/p' "$scratch/sent-$number")" #[galera]
	done
	[ -z "$bootstrap" ] || rm -f "$scratch"/early-* # they may have surveyed for another plan
}

without_sudo() {
	if [ "$one_host" = yes ]; then say " Run:  sudo $again"; return; fi #[containers]
	say " If sudo needs a password there, run these lines, each in its own terminal:"
	for number in $(say "$all" | cut -d ' ' -f 3- | tr ' ' '\n' | sort -un); do
		find_target "$number"
		[ -z "$destination" ] || say "scp $(word "$0") $(word "$destination:recover.sh") && ssh -t $(word "$destination") sudo sh recover.sh --node $number $task"
	done
}

# open_connections prepares the directory in which the background jobs report.
open_connections() {
	scratch=$(mktemp -d /tmp/lastwrite.XXXXXX 2>/dev/null || mktemp -d) || stop 1 "Nothing was done: cannot create a temporary directory."
	: >"$scratch/active"
	trap close_connections EXIT
	# shellcheck disable=SC2090 # the quotes in $again are printed
	trap 'stty echo <&3 2>/dev/null; say "" "Interrupted. A stop or start that was issued continues. To resume:  $again" "$(hold_notice)"; exit 130' INT TERM HUP
	no_remote_command='' # OpenSSH before 7.6 rejects the option
	if [ "$one_host" = no ] && ssh -o RemoteCommand=none -V >/dev/null 2>&1; then no_remote_command=yes; fi
}

close_connections() {
	name_all_leftovers
	for socket in "$scratch"/ssh-*; do
		[ -S "$socket" ] || continue
		find_target "${socket##*-}"
		ssh -o "ControlPath=$socket" -O exit -- "$destination" 2>/dev/null
	done
	rm -rf "$scratch"
}

# show_everywhere lets each host identify itself, and prints the steps in the order of execution.
show_everywhere() {
	say "$title"
	for number in $everyone; do
		there "$number" --identify 2>&1 || failed="$failed $(called "$number")"
	done
	show_plan
	for current in $(say "$all" | cut -d ' ' -f 1); do (select_step && show_step); done
	[ -z "$failed" ] || stop 1 "--dry-run failed on$failed. See the errors above."
}

# task_everywhere runs undo, cleanup, release or --status on each host.
task_everywhere() {
	if [ "$task" = cleanup ]; then
		clean_everywhere
	else
		for number in $everyone; do
			say ""
			there "$number" "$task" --yes || failed="$failed $(called "$number")"
		done
	fi
	[ -z "$failed" ] || stop 1 "$task failed on$failed. See the errors above."
	if [ "$task" = cleanup ]; then
		for number in $everyone; do as_root "$number" "rm -f $copy" </dev/null; done
	fi
}

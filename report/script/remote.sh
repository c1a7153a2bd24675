
# With ssh: running the steps on all hosts, and watching all members.

# target tells where to reach a node. --ssh replaces a preset target.
target() {
	if [ "$one_host" = yes ]; then say localhost; return; fi #[containers]
	say "$targets" | while read -r line; do
		if [ "${line%%=*}" = "$1" ]; then say "${line#*=}"; fi
	done | tail -n 1
}

# connect runs a command on the host of a node. All commands share one connection, so a
# password is asked for once. A connection that is silent for 30 seconds ends.
# shellcheck disable=SC2029 # all of it is known here
connect() {
	ssh -T -o ConnectTimeout=15 -o ServerAliveInterval=10 -o ServerAliveCountMax=3 -o LogLevel=ERROR \
		-o ControlMaster=auto -o ControlPersist=1800 -o "ControlPath=$scratch/ssh-$1" ${no_remote_command:+-o RemoteCommand=none} \
		-- "$(target "$(called "$1")")" "$2"
}

# as_root runs a command line as root on the host of a node, through any login shell.
# A server without a unit needs the user of the login instead, with its profile. #[login]
# shellcheck disable=SC2016 # the host expands these
as_root() {
	if [ "$one_host" = yes ]; then sh -c "$2"; return; fi #[containers]
	connect "$1" 'sh -c '\''[ "$(id -u)" = 0 ] || set -- sudo -n "$@"; exec "$@"'\'" sh sh -c $(word "$2")" #[!login]
	connect "$1" "sh -lc $(word "cd && $2")" #[login]
}

# there runs this script on the host of a node. Standard input carries the password, which
# no process list shows there, and then the heartbeat.
there() {
	remote_node=$1 options=${MYSQL_PWD+--password-stdin}
	shift
	[ $peer_check = yes ] || options="$options --no-peer-check"
	[ $space_check = yes ] || options="$options --no-space-check" #[needed_space]
	[ -z "$DISCARD" ] || options="$options --discard $(word "$DISCARD")" #[restore]
	(heartbeat 2>/dev/null &) | as_root "$remote_node" "exec sh $copy --keep $(word "$keep") --node $remote_node $options $*"
}

heartbeat() {
	[ -z "${MYSQL_PWD+set}" ] || say "$MYSQL_PWD"
	while [ -f "$scratch/active" ] && kill -0 $$ && printf .; do tick; done
}

# end_with_connection ends this run on a host when the heartbeat ends, or is silent for a minute.
end_with_connection() {
	trap 'interrupted "The controlling script has ended this step, or its heartbeat no longer arrives."' USR1
	{
		while [ -n "$(limited 60 'dd bs=1 count=1 <&4')" ]; do :; done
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

# distribute copies this script to the hosts, and sets $everyone to their numbers. Members
# that are lost, or have no steps, need no target.
distribute() {
	everyone='' unwatched='' failed=''
	for number in $all_nodes; do
		self=$(called "$number")
		case $(target "$self") in
		-*) stop 3 "Nothing was done. The target of $self is not [USER@]HOST." ;;
		?*) ;;
		*)
			if is_in "$number" "$lost_nodes"; then continue; fi #[lost_nodes]
			if say "$all" | cut -d ' ' -f 3- | grep -qw "$number"; then stop 3 "Nothing was done. $self has no ssh target. Add --ssh $self=USER@HOST"; fi
#[if bystanders]
			unwatched="$unwatched $number"
			continue
#[end]
			;;
		esac
		as_root "$number" "umask 077; mkdir -p $(word "$keep") && cat >$copy.new && mv $copy.new $copy" <"$0"
		case $?.$task in
		0.*) everyone="$everyone $number" ;;
		255.) replan "Nothing was done: $self cannot be reached as $(target "$self"). When it can, run this script again." ;;
		255.*) failed="$failed $self" ;;
		*) stop 1 "Nothing was done: cannot write to $keep on $self as root.$(without_sudo)" ;; #[!login]
		*) stop 1 "Nothing was done: cannot write to $keep in the home directory on $self." ;; #[login]
		esac
	done
}

without_sudo() {
	if [ "$one_host" = yes ]; then say " Run:  sudo $again"; return; fi #[containers]
	say " If sudo needs a password there, run these lines, each in its own terminal:"
	for number in $(say "$all" | cut -d ' ' -f 3- | tr ' ' '\n' | sort -un); do
		destination=$(target "$(called "$number")")
		[ -z "$destination" ] || say "scp $(word "$0") $(word "$destination:recover.sh") && ssh -t $(word "$destination") sudo sh recover.sh --node $number $task"
	done
}

# survey reports this host's member to --ssh, and checks it.
survey() {
	observe
	say "survey: $(describe_member)"
	check_member
	if [ $alone = yes ] && [ "$protocol" = galera ]; then require_alone; fi #[galera_hosts together]
	exit 0
}

# survey_hosts NODES [OPTION] checks members in parallel. It records each failure in $scratch/surprises.
survey_hosts() (
	for number in $1; do
		{
			for retry in yes yes no; do # 255 is the status of ssh itself
				there "$number" --survey "${2:-}" >"$scratch/survey-$number" 2>&1
				result=$?
				[ "$result.$retry" = 255.yes ] || break
				sleep 1
			done
			[ "$result" -ne 0 ] || exit
			case $result in
			255) say "$(called "$number") cannot be reached. If only the connection failed, run this script again." ;;
			*) sed -e '/^survey: /d' -e '/^$/d' -e 's/^STOPPED. //' "$scratch/survey-$number" ;;
			esac >>"$scratch/surprises"
			[ "$result" -eq 1 ] || : >"$scratch/outdated"
		} &
	done
	wait
	[ ! -f "$scratch/surprises" ]
)

show_survey() {
	ls "$scratch"/survey-* >/dev/null 2>&1 || return 0
	say "" "The members are now:"
	for number in $everyone; do
		say "  $(called "$number"): $(sed -n 's/^survey: //p' "$scratch/survey-$number" | grep . || say unknown)"
	done | sort
	if grep -q '^survey: .*; held$' "$scratch"/survey-*; then hold_notice; fi
}

# give_up ends a run on all hosts, with the reason and the state that it leaves.
give_up() {
	[ ! -f "$scratch/outdated" ] || replan "$1"
#[if manual]
	[ ! -f "$scratch/needs-operator" ] || stop 5 "$1
$(show_survey)

This step needs your answer. Continue without --yes:  $again"
#[end]
	stop 1 "$1
$(show_survey)

Fix the cause, then run the same command again."
}

require_assumptions() { survey_hosts "$@" || give_up "$(cat "$scratch/surprises")"; }

# watch_hosts checks members every 10 seconds while a step runs on others. A failure ends the heartbeat.
watch_hosts() {
	ticks=0
	while tick && [ -f "$scratch/active" ] && kill -0 $$; do
		ticks=$((ticks + 1))
		[ $((ticks % 10)) -eq 0 ] || continue
		: >"$scratch/watching"
		start_other_managers "$1" #[pacemaker forms]
		survey_hosts "$1" || rm -f "$scratch/active"
		rm -f "$scratch/watching"
	done
}

# open_connections prepares the directory in which the background jobs report.
open_connections() {
	scratch=$(mktemp -d /tmp/lastwrite.XXXXXX 2>/dev/null || mktemp -d) || stop 1 "Nothing was done: cannot create a temporary directory."
	: >"$scratch/active"
	trap close_connections EXIT
	trap 'say "" "Interrupted. A stop or start that was issued continues. To resume:  $again" "$(hold_notice)"; exit 130' INT TERM HUP
	no_remote_command='' # OpenSSH before 7.6 rejects the option
	if [ "$one_host" = no ] && ssh -o RemoteCommand=none -V >/dev/null 2>&1; then no_remote_command=yes; fi
}

close_connections() {
	for socket in "$scratch"/ssh-*; do
		[ ! -S "$socket" ] || ssh -o "ControlPath=$socket" -O exit -- "$(target "$(called "${socket##*-}")")" 2>/dev/null
	done
	rm -rf "$scratch"
}

# everywhere does the steps of all hosts in their order, or another task on each of them.
everywhere() {
	mode=order all=$(steps) copy=$(word "$keep/recover-$id.sh") unreached=''
	open_connections
	distribute
	if [ "$task" = --dry-run ]; then
		show_everywhere
		return
	fi
	if [ "$task" = compare ]; then compare_rows && finish "" "$rows_summary"; fi #[galera]
	if [ -n "$task" ]; then
		task_everywhere
		return
	fi
	say "$title"
	[ $yes = yes ] || require_assumptions "$everyone" # before the first prompt
	show_survey #[restore]
	approve
	for current in $(say "$all" | cut -d ' ' -f 1); do step_everywhere; done
	say "" "Confirming the result."
	require_assumptions "$everyone"
	current=end when=each
	stage_on "$everyone" "The result is not confirmed"
	compare_contents "$scratch/output" #[manticore]
	compare_rows #[galera]
	say "" "All steps are done on all hosts."
	remind_of_holds "$unwatched" #[bystanders]
	confirmed=$(grep -F "Serving on $(called "$base"): " "$scratch/output" || grep '^Serving on ' "$scratch/output" | tail -n 1)
	show_incident "${confirmed#Serving on }"
	say "" "$lost_warning" #[lost_warning]
#[if lost_nodes]
	[ -z "$unreached" ] || say "NOT done on $(called "$unreached"), which had no target. If such a host comes back, run this there first:" \
		"sh $(word "${0##*/}") --node NAME"
#[end]
	say "" "$rows_summary" #[galera]
}

# show_everywhere lets each host identify itself, and prints the steps in the order of execution.
show_everywhere() {
	say "$title"
	for number in $everyone; do
		if reply=$(there "$number" --dry-run 2>&1); then say "$reply" | grep '^This host is '; else say "$reply" && failed="$failed $(called "$number")"; fi
	done
	say "" "$approval"
	for current in $(say "$all" | cut -d ' ' -f 1); do (select_step && show_step); done
	[ -z "$failed" ] || stop 1 "--dry-run failed on$failed. See the errors above."
}

select_step() {
	line=$(say "$all" | grep "^$current ")
	when=$(say "$line" | cut -d ' ' -f 2) those=$(say "$line" | cut -d ' ' -f 3-)
}

step_everywhere() {
	select_step
	if is_comparison_step; then require_equal_rows; return; fi #[live_nodes]
	(step_asks=no; show_step; [ $step_asks = yes ]) && asks=yes || asks=no
	if [ "$current" = backup ]; then await_backup; return; fi #[own_backup]
#[if lost_nodes]
	reachable=''
	for number in $those; do
		if is_in "$number" "$everyone"; then reachable="$reachable $number"; else unreached="$unreached $number"; fi
	done
	those=$reachable
	[ -n "$those" ] || return 0
#[end]
	if [ "$yes.$asks" = no.yes ]; then
		ask "   [Enter] run it there   [q] quit:"
		agrees || stop 5 "To continue, run the same command again. To release the held services instead, add: release"
	fi
	[ "$when" != sends ] || deliver_backup #[restore]
	stage_on "$those" "Step $current is not done"
	start_other_managers "$everyone" #[pacemaker forms]
#[if compared]
	[ "$(grep "^To compare in step $current: " "$scratch/output" | sort -u | wc -l)" -le 1 ] ||
		require_yes "The hosts printed DIFFERENT lines in step $current" "The hosts printed DIFFERENT lines. Continue anyway?"
#[end]
}

show_step() { self=$(called "$those") me=${those%% *} mode=show stage=$current && steps; }

# stage_on NODES FAILURE does the current step on some nodes, at once or in turn.
stage_on() {
#[if together]
	if [ "$when" = together ]; then
		require_assumptions "$everyone"
		cat "$scratch"/survey-* | grep '^survey: ' | grep -qv '^survey: down ' || require_assumptions "${1##* }" --alone #[galera_hosts !donors]
		run_batch "$1" "$2"
		return
	fi
#[end]
	for turn in $1; do
		[ "$current" = end ] || require_assumptions "$everyone"
		run_batch "$turn" "$2"
	done
}

# run_batch NODES FAILURE [--agreed] runs the current step on nodes, and watches the other members.
run_batch() {
	stage_jobs='' watched=''
	rm -f "$scratch"/question-* "$scratch/watching"
	for number in $everyone; do
		if is_in "$number" "$1"; then
			on_stage "$number" "${3:-}" &
			stage_jobs="$stage_jobs $!"
		else
			watched="$watched $number"
		fi
	done
	(trap exit TERM && watch_hosts "$watched") >/dev/null 2>&1 &
	watcher=$!
	# shellcheck disable=SC2086 # they are numbers
	wait $stage_jobs
	kill $watcher 2>/dev/null
	[ ! -f "$scratch/watching" ] || wait $watcher
	if [ ! -f "$scratch/active" ] || [ -f "$scratch/surprises" ]; then
		why="$2 on $(called "$1"). $(cat "$scratch/surprises" 2>/dev/null || say "See the errors above.")"
		say "" "Checking the members."
		survey_hosts "$everyone"
		give_up "$why"
	fi
#[if kills|manual]
	asking=$(cat "$scratch"/question-* 2>/dev/null | paste -s -d ' ' -)
	[ -n "$asking" ] || return 0
	[ ! -f "$scratch/question-6" ] || agree_to_kill #[systemd kills]
	[ ! -f "$scratch/question-7" ] || require_yes '' "$(called "$asking"):" #[manual]
	require_assumptions "$everyone"
	run_batch "$asking" "$2" --agreed
#[end]
}

# on_stage does one step on the host of a node, and puts its name before each line.
on_stage() {
	host=$(called "$1") extra=$2
	if [ $yes = no ]; then extra=${2:---relay}; fi #[kills|manual]
	if [ "$current" = end ] && [ $checksums = yes ]; then extra=--checksums; fi #[!galera]
	{
		there "$1" --stage "$current" --yes "$extra"
		result=$?
		case $result in
		0) say "done" ;;
		6 | 7) say "$1" >>"$scratch/question-$result" ;; #[kills|manual]
		4) : >"$scratch/outdated" ;;
		5) : >"$scratch/needs-operator" ;; #[manual]
		255) say "The connection to $host was lost." >>"$scratch/surprises" ;;
		esac
		[ $result -eq 0 ] || [ -f "$scratch/question-$result" ] || rm -f "$scratch/active"
	} 2>&1 | while IFS= read -r line && [ -d "$scratch" ]; do
		say "$line" >>"$scratch/output"
		if [ -n "$line" ]; then say "   $host: $line"; fi
	done
}

# task_everywhere runs undo, cleanup, release or --status on each host.
task_everywhere() {
	if [ "$task" = cleanup ] && [ $yes = no ]; then
		ask "Delete the kept originals on all hosts? They may hold the only copy of discarded transactions. Type yes:"
		[ "$answer" = yes ] || stop 5 "Nothing was deleted."
	fi
	for number in $everyone; do
		say ""
		there "$number" "$task" --yes || failed="$failed $(called "$number")"
	done
	[ -z "$failed" ] || stop 1 "$task failed on$failed. See the errors above."
	if [ "$task" = cleanup ]; then
		for number in $everyone; do as_root "$number" "rm -f $copy" </dev/null; done
	fi
}


# Options, messages and the main program.
#
# Each $(...) starts a process. So a helper that runs often sets a variable, and has a twin that prints it for messages.

say() { printf '%s\n' "$@"; }
size_of_mib() { if [ "$1" -lt 10240 ]; then say "$1 MiB"; else say "$(($1 / 1024)).$(($1 % 1024 * 10 / 1024)) GiB" | sed 's/\.0 / /'; fi; }

# note writes a line for the ticket.
note() { printf '%s  %s\n' "$(date -u '+%Y-%m-%d %H:%M:%S')" "$*" >>"$state/log"; }

# record FILE TEXT replaces a note.
record() { say "$2" >"$1" || stop 1 "Cannot write to $state. Is the disk full?"; }

# stop ends with a reason and a status.
stop() {
	if [ "$mode" = survey ]; then say "$2"; else say "" "STOPPED. $2"; fi # the caller of a survey has its own heading
	show_other_run
	if [ -d "$state" ]; then note "STOPPED. $2" 2>/dev/null; fi
	[ "$stage" != pod ] || report_field stopped yes # kubectl has the same statuses #[pods]
	exit "$1"
}

# replan ends the script because an assumption of the plan has failed.
replan() {
	require_analyzed_package #[incus]
	if [ -n "$stage" ] || [ "$mode" = survey ]; then stop 4 "$1"; fi # the caller adds the rest
	if is_restore; then stop 4 "$(say "$1" && state_left && restore_advice)"; fi #[galera_hosts]
	stop 4 "$1
$(state_left)
$(replan_lines)"
}

next_collection() {
	attempt=2
	while [ -e "$collection-$attempt" ] || [ -e "$collection-$attempt.sh" ]; do attempt=$((attempt + 1)); done
	say "$collection-$attempt"
}

# replan_lines [INTRODUCTION]
# shellcheck disable=SC2120 # only scripts for hosts pass it
replan_lines() {
	next=$(word "$(next_collection)")
	next_action=${1:-Analyze again, and use the new script:}
	[ -z "${other_run:-}" ] || next_action='If you cannot finish the script that is named below, analyze again, and use the new script:'
	say "" "Start no server by hand. $next_action"
	if [ "$planned_here" = yes ]; then
		say "${sudo}lastwrite plan -o $next.sh" "${sudo}sh $next.sh"
	else
		say "$recollect --out $next" "lastwrite plan $next -o $next.sh" "sh $next.sh"
	fi
	[ -z "$decisions" ] || say "This plan was made with $decisions. Repeat that only if the new analysis asks for it."
}

finish() { say "$@" && forget_superseded_run && show_other_run && exit 0; }

usage() {
	say "sh $0              show the plan, ask, and run its steps" \
		"sh $0 undo         restore the original files, unless a server has written since" \
		"sh $0 cleanup      delete what this and earlier recoveries have kept, once the cluster is confirmed"
	say "sh $0 compare      compare the rows of the nodes again" #[galera]
	say "sh $0 resume-operator  start the other pods and resume mariadb-operator, without the remaining steps" #[galera_pods]
	say "sh $0 release      remove the holds and masks of any recovery script, without finishing the steps" #[hosts]
	say "" \
		"  --dry-run         show the steps without running them" \
		"  --status          show the completed steps and the state of the server" \
		"  --step            ask before each command" \
		"  --yes             do not ask" \
		"  --keep DIR        directory for backups and the log (default $keep)"
	say "  --discard NAMES   let the restore remove these databases, separated by commas" #[galera_hosts]
	say "  --checksums       compare all tables, not only those of the last write sets, for up to a day" #[galera]
	say "  --compare-seconds N  the time limit of the comparison (default 60)" #[galera]
	say "  --with DIGESTS    compare with the digests that another host has printed" #[galera_hosts]
	say "  --after N         the other hosts have completed all steps up to N" #[hosts]
	say "  --node NAME       run as this node (required if it has no data directory)" #[hosts]
	say "  --ssh NODE=TARGET run all steps on all hosts from here (repeat for each node)" #[hosts]
	say "  --local           run only this host's steps, ignoring the preset ssh targets" #[hosts]
	say "  --no-space-check  do not compare the free space with the size of a state transfer" #[galera_hosts]
	say "  --in-place NODE   let a state transfer destroy the old data of this joiner, if that cannot be kept" #[galera]
	say "  --bootstrap NODE  leave a joint start, and bootstrap this node" #[galera_hosts]
	say "  --no-peer-check   do not probe the Galera port of the other nodes before a start" #[galera_hosts]
}

# quote sets $quoted to a text as one word of a shell.
# shellcheck disable=SC2089 # another shell reads these quotes
quote() {
	quoted=$1
	case $1 in '' | *[!A-Za-z0-9_./:,@%+=-]*) ;; *) return 0 ;; esac

	quoted=\' unquoted=$1
	while [ "$unquoted" != "${unquoted#*\'}" ]; do
		quoted=$quoted${unquoted%%\'*}"'\\''" unquoted=${unquoted#*\'}
	done
	quoted=$quoted$unquoted\'
}

word() { quote "$1"; say "$quoted"; }

# read_note FILE sets $note_text to its lines, and to nothing if there is no such file.
read_note() {
	note_text=''
	[ -f "$1" ] || return 0
	while IFS= read -r note_line || [ -n "$note_line" ]; do note_text="${note_text:+$note_text
}$note_line"; done <"$1"
}

# ask reads an answer from descriptor 3, the script's standard input. Without one, it is "q".
ask() {
	printf '%s ' "$1"
	read -r answer <&3 || { answer=q && say ""; }
	is_surveyed=no # the prompt may have been open for a long time #[hosts]
}

asks_each() { [ "$stepwise.$yes" = yes.no ]; }

# agrees tells whether the answer to a prompt that offers Enter means to go on.
agrees() { case $answer in '' | [Yy] | [Yy][Ee][Ss]) true ;; *) false ;; esac }

# show_plan prints the plan from the header of this file, or the one from the comment of the chosen bootstrap.
show_plan() {
	plan_text=$(sed -e "1,/^#--- plan${bootstrap:+ $bootstrap}\$/d" -e '/^#---$/,$d' -e 's/^# \{0,1\}//' "$0")
	[ -n "$plan_text" ] || stop 3 "The plan cannot be read from the comments of $0. Restore the entire file, then run it again."
	say "" "$plan_text"
}

# approve shows what the plan does, and asks once for all its steps. A loss needs a typed answer.
approve() {
	show_plan
	show_progress
	forget_superseded_run
	show_other_run
	[ $yes = no ] || return 0

	if [ "$is_untested" = yes ]; then
		stepwise=yes
		say "" "These steps are untested on the real system, so this script asks before each change. --yes runs them without questions."
	fi
	if [ $stepwise = no ] && is_approved_already; then return 0; fi
	if [ $loses = yes ]; then
		say ""
		ask "This plan loses data, or may. Accept that, and run its steps? Type yes, or press Enter to stop here:"
		[ "$answer" = yes ] || stop 5 "The loss was not accepted, and this run has changed nothing."
	elif [ $stepwise = no ]; then
		say ""
		ask "[Enter] run all steps   [s] step by step   [q] quit:"
		if [ "$answer" = s ]; then stepwise=yes && return; fi
		agrees || stop 5 "This run has changed nothing. To continue, run this script again."
	fi
}

# is_approved_already tells whether a run with the consent to all steps has begun to start servers. Until then, undo is the alternative.
is_approved_already() {
	if [ "$mode" = order ]; then [ -n "$(surveyed_with approved yes)" ]; return; fi #[hosts]
	[ -f "$state/approved" ]
}

read_options() {
	mode=go task='' yes=no stepwise=no only='' stage='' targets=$preset_targets given=0 checksums=no peer_check=yes
	sudo=${SUDO_USER:+sudo }
	quote "$0" && again="${sudo}sh $quoted"
	space_check=yes donor_is_watched=no is_member=no DISCARD='' #[galera_hosts]
	bootstrap=''
	compare_seconds='' other_reading='' in_place='' #[galera]
	relay='' alone=no agreed_list='' #[hosts]
	while [ $# -gt 0 ]; do
		case $1 in
		undo | cleanup | release) mode=$1 task=$1 ;;
		compare) mode=$1 task=$1 ;; #[galera]
		resume-operator) mode=resume-operator task=$1 ;; #[galera_pods]
		--dry-run) mode=show task=--dry-run ;;
		--status) mode=status task=--status ;;
		--yes) yes=yes ;;
		--step) stepwise=yes ;;
		--checksums) checksums=yes ;;
		--compare-seconds) case ${2:-} in '' | 0* | *[!0-9]* | ???????*) stop 3 "$1 needs a number from 1 to 999999." ;; esac; compare_seconds=$2; shift ;; #[galera]
		--with) [ $# -gt 1 ] || stop 3 "$1 needs a value."; other_reading=$2 targets=''; shift ;; #[galera_hosts]
		--no-peer-check) peer_check=no again="$again $1" ;;
		--no-space-check) space_check=no again="$again $1" ;; #[galera_hosts]
		--discard) [ $# -gt 1 ] || stop 3 "$1 needs a value."; DISCARD=$2 again="$again $1 $(word "$2")"; shift ;; #[galera_hosts]
		--in-place) [ $# -gt 1 ] || stop 3 "$1 needs a node."; in_place="$in_place $2"; shift ;; #[galera]
		--bootstrap) [ $# -gt 1 ] || stop 3 "$1 needs a node."; bootstrap=$2 again="$again $1 $(word "$2")"; shift ;; #[galera_hosts]
		--local) targets='' again="$again --local" ;;
		# These, --stage and --password-stdin are how --ssh calls the script on a host. #[hosts]
		--survey) mode=survey ;; #[hosts]
		--identify | --leftovers) mode=${1#--} ;; #[hosts]
		--open-record) mode='open-record' ;; #[galera_hosts]
		--watched-donor) donor_is_watched=yes ;; #[galera_hosts]
		--member) is_member=yes ;; #[galera_hosts]
		--alone) alone=yes ;; #[galera_hosts]
		--relay | --agreed) relay=$1 ;; #[hosts]
		--listed) [ $# -gt 1 ] || stop 3 "$1 needs a value."; agreed_list=$2; shift ;; #[hosts]
		--password-stdin) IFS= read -r MYSQL_PWD && export MYSQL_PWD ;;
		--after | --node | --stage | --ssh | --keep)
			[ $# -gt 1 ] || stop 3 "$1 needs a value."
			quote "$2"
			case $1 in
			--after) given=$2 ;;
			--node) only=$2 targets='' again="$again --node $quoted" ;;
			--stage) stage=$2 ;;
			--keep) keep=$2 keep_option=" --keep $quoted" again="$again --keep $quoted" ;;
			--ssh) targets="$targets
$2" again="$again --ssh $quoted" ;;
			esac
			shift
			;;
		--help | -h) usage && exit 0 ;;
		*) usage && exit 3 ;;
		esac
		shift
	done
#[if galera_hosts]
	if [ $only_compares = yes ]; then
		is_in "$mode" 'go compare open-record' || stop 3 "This script only compares rows. Run it without $task."
		[ "$mode" = open-record ] || mode=compare task=compare
	fi
#[end]
	[ -z "$other_reading" ] || [ "$task.$targets" = compare. ] || stop 3 "--with belongs to the task compare, without --ssh." #[galera_hosts]
	case $given in '' | *[!0-9]*) stop 3 "--after needs a step number." ;; esac
}

# node takes a row of the table of nodes, if it is the one with the number $which. For name_nodes, it takes only the name.
node() {
	if [ -n "${naming:-}" ]; then
		[ "$1" != "$naming" ] || node_names=${node_names:+$node_names, }$2
		return 0
	fi

	[ "$1" = "$which" ] || return 0
	self=$2 data=$3 within=${4:-} volume=${5:-} server=${6:-} analyzed=''
	while IFS= read -r analyzed_line; do analyzed="${analyzed:+$analyzed
}$analyzed_line"; done
}

# is_in NUMBER LIST
is_in() { case " $2 " in *" $1 "*) true ;; *) false ;; esac }

# name_nodes sets $node_names to the names of the nodes with these numbers.
name_nodes() {
	node_names=''
	for naming in $1; do nodes; done
	naming=''
}

called() { name_nodes "$1"; say "$node_names"; }

# nodes_at STAGE prints the nodes that have this stage before their first step.
nodes_at() {
	(for member in $all_nodes; do
		select_role "$member"
		[ "$first_stage" != "$1" ] || printf '%s ' "$member"
	done)
}

# bystanders prints the members that no step changes.
bystanders() { nodes_at watch && nodes_at serve; }

# locate makes a node the current one, and reads what this script has done to its server.
locate() {
	which=$1 started=no phase=untouched
	nodes
	select_probe "$1"
	select_role "$1"
	if [ -s "$state/phase-$1" ]; then read -r phase <"$state/phase-$1"; fi
	[ -f "$state/started" ] || return 0
	while read -r started_node; do
		if [ "$started_node" = "$1" ]; then started=yes; fi
	done <"$state/started"
}

main() {
	exec 3<&0
	mode='' state='' reporter='' worker='' stage='' me='' other_run='' keep_option=''
	if [ "${1:-}" = --in-pod ]; then shift && pod_main "$@"; return; fi #[pods]
	read_options "$@"
	earlier='' queued='' count=0 shown=no launched='' next_kind='' command='' attempts=1 is_watching=no
	[ -z "$targets" ] || stop 3 "--ssh does not apply to pods: all steps run from here." #[pods]
	notice_other_run #[pods]
	reach #[pods]
	enter_host #[hosts]
	who=$self
	case $mode in
	undo | cleanup)
		lock
		trap unlock EXIT #[hosts]
		trap 'unlock; leave_pods' EXIT #[pods]
		"$mode"
		return
		;;
#[if galera_pods]
	resume-operator)
		lock
		trap 'unlock; leave_pods' EXIT
		resume_operator
		return
		;;
#[end]
#[if galera]
	compare)
		require_other_reading #[hosts]
		compare_rows
		finish "" "$rows_summary"
		;;
#[end]
	go)
		if [ -z "$stage" ]; then
			check_members
			check_ahead #[hosts]
			[ -f "$state/finished" ] || approve
		fi
		begin_run
		if [ "${stage:-hold}.$first_stage" = hold.start ]; then check_members && hold_waiting_server; fi #[galera_hosts]
		if is_restore; then resume_restore; fi #[galera_hosts]
		;;
	show) show_plan ;;
	esac
	recall_progress #[hosts]
	steps
	case $mode.$stage in
	go. | go.end) conclude ;;
	status.) show_state ;;
	esac
	forget_superseded_run
	show_other_run
}

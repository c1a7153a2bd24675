
# Running a step.

# step NUMBER NODES WHAT [together|turns|after|whenever] begins a step. Its nodes do it
# at the same time, one after another, or when they like. Until the first server starts
# no host waits for the others, but for a step that needs what they have. No host waits
# for a step "whenever": its hosts are lost.
step() {
	at=$1 hosts=$2 what=$3 order=${4:-each} shown=no instruction='' next_asks=yes
	name_nodes "$hosts" && self=$node_names me=$hosts mine=yes #[pods]
	place_step #[hosts]
}

# action TEXT explains the next commands of the current step.
action() { instruction=$1; }

# unasked marks the next command as one that changes nothing, and so needs no prompt.
unasked() { next_asks=no; }

# compared marks the next command as a check whose one line of output must be the same on all hosts of its step.
compared() { next_is_compared=yes; }

# manual marks the next command as a task for the operator. Its code is a comment.
manual() { next_is_manual=yes; }

# kind recovers|advice|space|client|reads|network marks the next command: a crash recovery, the fix of an earlier failure,
# the test of a joiner's disk, a change through a running server, the read of all tables, or the check of a node that is cut off.
kind() { next_kind=$1; }

# assumes TEST repeats the guards of the next command that test the analyzed files. It tells why that command has failed.
assumes() { next_assumed=$1; }

# shows TEXT is the next command without its guards, for --step. --dry-run and the log have all of it.
shows() { next_display=$1; }

# repeats COMMAND has the next start without its guards, for the attempts after the first. #[hosts]
repeats() { next_start=$1; } #[hosts]

# run HOW [CONDITION or FILE...] has a command of the current step.
run() {
	count=$((count + 1)) how=$1 asks=$next_asks command_kind=$next_kind assumed=${next_assumed:-true}
	next_asks=yes next_kind='' next_assumed=''
	display=${next_display:-} next_display=''
	plain_start=${next_start:-} next_start='' #[hosts]
	is_compared=${next_is_compared:-no} next_is_compared=no
	is_manual=${next_is_manual:-no} next_is_manual=no
	shift
	case $how in starts | forms | asks | waits) serves=yes ;; esac #[hosts]
	if [ "$stage.$mine" = progress.yes ]; then note_progress; fi
	[ "$mine" = yes ] && [ "$mode" != order ] || return 0
	case $how in starts | forms) for one in $me; do is_in "$one" "$launched" || launched="$launched $one"; done ;; esac
	run=$state/$count
	case $stage.$how.$command_kind in
	.* | hold.stops.* | recover.*.recovers) ;;
	*) is_in "$at" "$stage" || return 0 ;;
	esac

	command=$(cat)
	if [ -z "$display" ] || [ "$task" = --dry-run ]; then display=$command; fi

	if [ "$mode.$command_kind" = go.advice ]; then return 0; fi # failure_details prints it
	case $stage.$how.$command_kind in
	hold.stops.*) hold_early "${1:-}"; exit 0 ;; #[hosts]
	recover.*.recovers) recover_early "$@"; exit 0 ;; #[galera_hosts]
	*) ;;
	esac

	if [ "$how" = compares ]; then how=asks; fi #[galera_hosts]
	[ "$asks" = no ] || step_asks=yes #[hosts]
	if [ "$mode" = go ]; then
		reconcile "$@" || return 0
		if [ "$order" != whenever ] && { [ $serves = yes ] || is_in "$order" 'after turns'; }; then await_other_hosts; fi #[hosts]
	fi
	if [ -z "$stage" ] || [ "$mode" = show ]; then
		[ $shown = yes ] || say "" "$at  $self: $what"
		[ "$shown.$at" != "no.$no_return" ] || say "   $no_return_notice"
		[ -z "$instruction" ] || say "   $instruction"
	fi
	shown=yes instruction=''
	case $mode in
	go) if is_approved; then perform "$@"; fi ;;
	status) say "$display" "   $(cat "$run/done" 2>/dev/null || say "not done")" ;;
	*) show_command ;;
	esac
}

# show_command leaves the shell to the log, unless the operator has to approve or run it.
show_command() {
	case $task.$is_manual in --dry-run.* | *.yes) ;; *) asks_each || return 0 ;; esac
	say "$display"
}

# reconcile compares the notes on a command with the host. It fails if the command has had its effect.
reconcile() {
	if [ "$is_compared" = yes ] && [ -n "$stage" ]; then return 0; fi
	if [ "$marked" = "$count" ]; then is_stage_pending; return; fi #[galera_hosts]
	if is_adopted && [ "$count" -lt "$start_command" ]; then return 1; fi #[galera_hosts]
	if is_latest_start; then reconcile_start "$@"; return; fi #[hosts]
	[ ! -f "$run/done" ]
}

mark_done() {
	date -u '+done at %Y-%m-%d %H:%M:%S' >"$run/done"
	flush "$run/done"
}

# require_yes REASON QUESTION stops unless the operator confirms something that this script cannot check.
require_yes() {
	if [ -n "$relay" ]; then relay_question 7 "$2"; return; fi #[hosts]
	[ $yes = no ] || stop 5 "${1%.}. Run this script again without --yes."
	ask "   $2 Type yes, or press Enter to stop here:"
	[ "$answer" = yes ] || stop 5 "Do not continue on the other hosts. To resume, run this script again. To restore the original files: $again undo"
}

# is_approved shows a command, and asks whether to run it. It fails if the answer is to skip it.
is_approved() {
	[ -n "$stage" ] || show_command
#[if hosts]
	[ "$order$stage" != together ] || say "   This start blocks until $(called "$with") start too. Run this script there now, without waiting for this host."
#[end]
	[ "$command_kind" != space ] || return 0 # require_space takes its place #[galera_hosts]
	if [ "$is_manual" = yes ]; then
		require_yes "This step is manual: ${command#\# }" "Do that now, in another terminal. Is it done?"
		command="true $command"
		return 0
	fi
	asks_each && [ "$asks" = yes ] || return 0
	ask "   [Enter] run it   [s] skip it   [q] quit:"
	if agrees; then return 0; fi
	case $answer in
	s*) mkdir -p "$run" && record "$run/done" skipped && note "skipped: $command" ;;
	*) stop 5 "To continue, run this script again. To restore the original files: $again undo" ;;
	esac
	return 1
}

# perform runs a command, and checks that it had its effect.
perform() {
	check_members # the prompt may have been open for a long time
	if is_adopted && ! reconcile "$@"; then return 0; fi #[galera_hosts]
	unpack
	mkdir -p "$run" || stop 1 "Cannot write to $state. Is the disk full?"
	if [ "$command_kind" = space ]; then require_space; mark_done; return; fi #[galera_hosts]
	if [ "$command_kind" = client ]; then await_answer; fi # it would wait for a daemon that has exited #[incus]
	if [ "$command_kind" = reads ]; then await_synced; fi #[galera]

	case $how in
	edits | moves) [ $# -eq 0 ] || before_edit "$@" ;;
	asks | waits) if [ -n "${1:-}" ]; then await_answer; fi ;; #[galera|raft_log]
	stops) before_stop "${1:-}" ;;
	starts | forms) before_start ;;
	esac

	note_for_rewind #[galera_pods]
	record "$run/begun" ''
	run_logged "$@"
	if [ "$how.$status.$protocol.$engine" = starts.0.galera.docker ]; then hold_containers; fi # a new container has its restart policy again #[galera containers]
	if [ "$command_kind" = recovers ]; then files accept_server_writes; fi #[galera]
	# A node that has missed a bulk import aborts when it rejoins, and its unit restarts it for an SST (measured with 32.2.41). #[manticore]
	if [ "$command_kind" = network ]; then status=0; fi # await repeats the query #[manticore]
	[ $status -eq 0 ] || command_failed "The command failed with status $status" $#
	if [ "$command_kind" = recovers ]; then confirm_position; fi #[galera_hosts]
	if [ "$command_kind" = recovers ]; then confirm_pod_position; fi #[galera_pods]
	if [ "$command_kind" = reads ]; then record "$state/tables-read" ''; fi #[galera_hosts]

	case $how in
	edits | moves) [ $# -eq 0 ] || files record_result ;;
	stops) after_stop ;;
	ends_replay) record "$state/replayed" '' ;; #[galera]
	starts | forms) await_start "${1:-}" ;;
	asks | waits) await "${1:-}" ;;
	esac
	write_record #[hosts]
	mark_done
}

# run_logged runs $command, shows its output, and sets $status.
run_logged() {
	note "\$ $command"
	write_record #[hosts]
	flush_notes

	case $how.$command_kind in edits.* | moves.* | *.reads) start_progress ;; *) start_progress "$(patience)" ;; esac
	run_command "$@"
	status=$?
	end_progress
	worker=''

	sed 's/^/   /' "$run/output"
	sed 's/^/    /' "$run/output" >>"$state/log"
}

# run_command lets a signal end the wait for a command, unless that command edits files.
run_command() {
	case $how in
	edits | moves) (execute "$@") </dev/null >"$run/output" 2>&1 ;;
	*)
		(execute "$@") </dev/null >"$run/output" 2>&1 &
		worker=$!
		wait $worker
		;;
	esac
}

# command_failed MESSAGE NUMBER_OF_FILES returns only if a repeated start has succeeded.
command_failed() {
	case $how.$2 in edits.[1-9]* | moves.[1-9]*) edit_failed "$1, and its files were restored" ;; esac

	require_login "$(cat "$run/output")" #[password]
	if [ "$command_kind" = reads ]; then show_old_data; fi #[galera_hosts]
	check_members
	case $how in starts | forms) repeat_start "$1"; return ;; esac #[hosts]
	stop 1 "$1. Fix the cause, then run this script again.
The command is in $state/log.$(failure_details)"
}

edit_failed() {
	revert_edit

	# A guard has refused the files, so the step would fail again.
	if ! (eval "$assumed") </dev/null >/dev/null 2>&1; then
		[ -s "$state.rewritten" ] || replan "$1. They are not as they were analyzed."
		if is_joint_member "$me"; then abandon_joint_start "$1."; fi #[galera_hosts]
		replan "$1. The server had changed some before it stopped."
	fi

	if [ "$command_kind" = recovers ]; then recovery_failed "$1"; fi #[galera]
	stop 1 "$1. Fix the cause, then run this script again."
}

revert_edit() {
	files restore_files
	rm -f "$run/begun"
}

# set_phase records what this script last did to the servers of the current step.
set_phase() {
	for one in $me; do
		record "$state/phase-$one" "$1" && record "$state/latest" "$count"
		rm -f "$state/served-$one" "$state/failed-join" "$state/failed-transfer" "$state/lost-position"
		[ "$1" != started ] || rm -f "$state/start-errors" #[galera_hosts]
	done
}

flush_notes() { sync "$keep" "$keep/$id" "$state" "$state"/* 2>/dev/null; }

before_edit() {
	require_unused unless-started
	say "$me" >>"$state/edited" || stop 1 "Cannot write to $state. Is the disk full?"
	files back_up "$how" "$@"
}

# before_stop takes the command that reverts the stop, if it needs one.
before_stop() {
	note_running_server #[hosts]
	save_dump #[incus]
	[ -z "$1" ] || say "$1" >"$run/back"
	[ "$forming_stop" = 0 ] || [ "$at" -lt "$forming_stop" ] || record "$state/formed" "$at"

	set_phase stopping
	[ "$order" = whenever ] || hold_server "$1" #[hosts]
	stop_hung_units #[systemd]
	kill_waiting_container #[containers galera]
}

after_stop() {
	reset_socket #[systemd incus]
	require_unused
	settle_files #[galera_hosts]
	accept_running_server #[hosts]
	files accept_restarts #[galera_pods]
	set_phase stopped
	files unchanged # before any of them is edited
	require_saved_view #[galera_hosts]
}

before_start() {
	ready_to_start
	say "$me" | tr ' ' '\n' >>"$state/started" || stop 1 "Cannot write to $state. Is the disk full?"
	set_phase started
	[ $stepwise = yes ] || record "$state/approved" ''
	permit_start #[systemd]
	start_manager #[pacemaker]
}

# require_unused [unless-started] stops if something uses the files of the step's nodes.
require_unused() {
	for one in $me; do
		locate "$one"
		[ "${1:-}.$started" != unless-started.yes ] || continue
		busy=$(list_users) || stop 1 "Cannot determine whether the data of $self is in use. Fix the cause, then run this script again. The failed command:
$server"
		[ -n "$busy" ] || continue
		observe
		[ "$seen" != serving ] || stop 1 "The server of $self is up and still uses $data ($reason). Nothing was changed. Do not stop it."
		stop 1 "These processes still use $data of $self: $busy
A second server on the same directory would corrupt it. Stop them, then run this script again."
	done
}

# conclude confirms the result on the nodes that this run started, and removes their holds.
conclude() {
	partial=no
	if is_started_by_manager && [ -z "$earlier$queued" ]; then launched=$me; fi #[pacemaker]
	: >"$state/contents" #[manticore]
	for member in $launched; do
		locate "$member"
		confirm
	done
	describe_bystanders #[manticore]
	compare_contents "$state/contents" #[pods manticore]
	release_holds #[hosts]
	restore_startup_unit #[systemd incus]
	check_units #[systemd]
	note_disabled_snap #[snap]
	say "$launched" >"$state/launched"
	[ -f "$state/finished" ] || date -u '+%Y-%m-%d %H:%M:%S UTC' >"$state/finished"
	write_record #[hosts]
	note "done"
	flush_notes
	if [ $checksums.$compares_rows = yes.no ]; then say "No checksums: only Galera nodes support them."; fi
	[ -z "$stage" ] || return 0
	[ $compares_rows = no ] || compare_rows #[galera]
	if [ $partial = no ] && [ -n "$launched" ] && [ "$expected_members" -gt 1 ]; then earlier='' queued=''; fi #[hosts]
	if [ "$partial$earlier$queued" = no ] && [ -n "$launched" ] && [ "$seen" != unknown ]; then show_incident "$self: $reason."; fi

	say "" "All steps of $who are done (finished at $(cat "$state/finished")). Log: $state/log"
	show_remaining_steps #[hosts]
	if [ "$partial$earlier$queued" = no ] && [ -f "$state/edited" ] && [ ! -f "$state/cleaned" ]; then remind_of_cleanup; fi
	[ -z "$lost_warning" ] || say "" "$lost_warning"
	[ $compares_rows = no ] || say "" "$rows_summary" #[galera]
}

remind_of_cleanup() { say "When the data has been checked, delete the kept originals:  $again cleanup"; }

# show_incident RESULT prints the paragraph for the ticket. It precedes the result, which has to be on the last screen.
show_incident() {
	[ -n "$incident" ] || return 0
	duration=''
	if [ "$down_since" -gt 0 ] && minutes=$((($(date +%s) - down_since + 59) / 60)) && [ "$minutes" -gt 0 ]; then
		duration=", $((minutes / 60)) h $((minutes % 60)) min after the last node went down"
	fi
	say "" "Incident summary:" "$incident All steps were done by $(date -u '+%Y-%m-%d %H:%M:%S UTC')$duration.${1:+ Final state of $1}"
}

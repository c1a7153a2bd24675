
# Checking a member against the state table.

# rule STAGE REACTION STATES is a line of the table.
rule() { if [ "$1" = "$node_stage" ] && is_in "$node_state" "$3"; then reaction=$2; fi; }

# check_member observes the located node, and sets $reaction. It returns only if the table lets the plan continue.
check_member() {
	rechecks=0
	while observe && classify && [ "$reaction" = recheck ] && [ $rechecks -lt 30 ]; do
		rechecks=$((rechecks + 1))
		sleep 2
	done

	if [ "$reaction" = refuse ] && adopt_joiner; then classify; fi #[galera_hosts]
	case $reaction in
	halt) halt_run ;;
	refuse | recheck) refuse_plan ;;
	done) note_serving ;;
	esac
}

# classify sets $node_stage and $node_state from the notes and the last observation, and looks up their $reaction.
classify() {
	find_stage
	node_state=$seen contradiction=''
	case $seen in serving | isolated) contradiction=$(contradict_plan) ;; esac #[galera]
	if [ -n "$contradiction" ]; then node_state=foreign; else refine_state; fi
	look_up
#[if hosts]

	if [ "$reaction" != refuse ] && has_unexplained_changes; then
		node_state=changed
		look_up
	fi
#[end]
}

find_stage() {
	case $first_stage.$phase.$started in
	lost.* | *.untouched.* | *.stopping.no) node_stage=$first_stage ;;
	*.stopping.yes) node_stage=stop-serving ;; # this script has started that server
	*.stopped.*) node_stage=change ;;
	*) node_stage=$started_stage ;;
	esac

	if [ "$phase" = started ]; then
		if is_replay_pending; then return 0; fi #[galera_hosts]
		[ ! -f "$state/served-$which" ] || node_stage=serve
		[ ! -f "$state/finished" ] || node_stage=finished
	elif is_in "$node_stage" 'change stop stop-running' && manager_may_start; then #[pods|pacemaker]
		node_stage=start #[pods|pacemaker]
	fi
}

# note_serving ends the hold of a started node. Whatever happens to the others, it can then start again after a crash or a boot.
note_serving() {
	if [ $synced = yes ] && is_held_waiting; then release_holds; fi #[galera_hosts]
	[ "$phase" = started ] || return 0
	: >"$state/served-$which" #[galera]
	if is_restore || is_replay_pending; then return 0; fi #[galera_hosts]
	if [ $synced = yes ] && is_held; then release_holds; fi #[hosts]
}

halt_run() {
	if [ "$node_state" = looping ]; then
		if has_base_exited; then rewind_base; fi #[galera_pods]
		stop 1 "The server of $self keeps exiting. Fix the cause, delete its pod, then run this script again.$(failure_details)" #[pods]
		give_up_node "The server of $self keeps exiting, and has been restarted $restarts times" #[hosts]
	fi

	advise_dump_copy #[incus]
	stop 1 "The server of $self is running but does not respond, so it may be serving clients: $reason
It was not stopped. If it must be stopped, stop it manually, then run this script again."
}

refuse_plan() {
#[if galera_hosts]
	if [ "$node_stage.$seen.$is_watching" = form.down.yes ] && [ -n "$fallbacks" ] && is_joint_member "$me"; then
		give_up_node "The server of $self went down during the joint start"
	fi
#[end]
#[if raft_log]
	if [ "$all_nodes.$seen.$analyzed$stage" = 1.serving. ]; then # only a restore knows no file of its host
		stop 4 "Nothing was done: the server is up. To replace its data with the backup, stop it yourself, and run this script again."
	fi
#[end]
	[ "$node_state" != changed ] || require_access #[hosts]
	replan "$(describe_refusal)"
}

describe_refusal() {
	case $node_stage.$phase.$seen.$node_state in
	*.started.*.foreign | serve.*.foreign | watch.*.foreign | start.*.foreign) say "${contradiction:-$(foreign_start)}" ;;
	finished.*) say "This script finished here at $(cat "$state/finished"), and the server of $self is not up now: $reason" "This is a new outage." ;;
	serve.untouched.*) say "The plan relies on $self, which no longer serves: $reason." ;;
	serve.*.isolated) say "The server of $self has left the Primary Component: $reason." ;;
	*.started.*) describe_ended_server "went down after this script started it" ;;
	*.changed) if is_held_waiting; then describe_ended_server "went down while it waited for its cluster"; else describe_changes; fi ;; #[galera_hosts]
	*.changed) describe_changes ;; #[hosts !galera]
	*.receiving) say "The server of $self receives a state transfer, so a cluster is up. Leave it running." ;;
	stop.*.isolated)
		say "The server of $self runs without a quorum ($reason), and the analysis took it for down." \
			"Leave it running: the cluster can probably continue from it without a restart."
		;;
	*) foreign_start ;;
	esac
}

describe_ended_server() {
	say "The server of $self $1: $reason."
	if has_lost_position; then lost_position_notice "$self"; fi #[galera_hosts]
	if [ "$mode" != survey ] || [ ! -s "$state/start-errors" ]; then failure_details; fi # show_survey prints those errors
}

foreign_start() {
	say "The server of $self is up ($reason). This script did not start it, and does not stop it."
	[ "$seen" = serving ] || return 0
	[ -z "$state" ] || is_prepared || say "It was started before its files were prepared, so it may serve data that the plan discards." #[galera_hosts]

	# One host cannot see the base. With --ssh, show_survey has that warning. #[hosts]
	[ -n "$stage" ] || [ "$mode" = survey ] || [ "$base" = "$which" ] || warn_of_base ', if it is down' #[hosts]
	(locate "$base" && observe && [ "$seen" = serving ]) || warn_of_base '' #[pods]
	say "If the next plan stops $self too, move its clients away and stop it yourself before you collect." #[!galera]
	advise_dump_copy #[incus]
}

# warn_of_base CONDITION is for a node that serves outside the plan.
warn_of_base() {
	is_in "$base" "0 $(nodes_at serve)" || say "NEVER start $(called "$base") now$1: joining may overwrite its data."
}

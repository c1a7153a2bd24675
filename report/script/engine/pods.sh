
# Pods.

# reach finds out whether the pods can be reached from here, and that they are those
# of a cluster that is down.
reach() {
	me=$all_nodes state=$keep/$id/pods
	helpers=$keep/$id/helpers-$$
	case $helpers in /*) ;; *) helpers=$PWD/$helpers ;; esac # commands run in another directory
	trap leave_pods EXIT
	[ "$mode" = show ] || cksum </dev/null >/dev/null || stop 1 "Nothing was done: cksum is missing or failing here, so the answers of pods cannot be compared."
	for one in $me; do
		locate "$one"
		now=$(eval "$server") || stop 4 "Nothing was done: the volume of $self does not exist, or kubectl cannot reach it. Is this the right cluster? $context_advice"
		if is_in "$first_stage" 'start serve watch' || manager_may_start; then continue; fi
		[ "$mode" = go ] || continue
		refusal=$(eval "${ask_startable:-true}" 2>&1) || stop 1 "Nothing was done. $refusal"
		require_idle_pod
	done
	self=$(called "$me") data=''
	say "$title" "Running the steps of all pods: $self."
}

# leave_pods ends every run. Once a step may have changed a resource, it names the settings that are left.
leave_pods() {
	release_helpers || say "" "The helper pods could not be deleted. They end by themselves within two minutes."
	[ "$mode" != show ] && ls -d "$state"* >/dev/null 2>&1 || return 0 # undo renames the notes
	name_leftovers
	eval "${ask_leftovers:-}" 2>/dev/null
}

# require_idle_pod stops unless the located pod is known not to serve. Without a probe, a pod whose server waits is Ready too.
require_idle_pod() {
	reply=''
	observe
	case $seen.${now##* }.$reply in
	serving.*) replan "Nothing was done: the pod ${now%% *} is serving. Is this the right cluster? $context_advice
If it is, its data is newer than the analysis." ;;
	down.* | isolated.* | starting.True.*'ERROR 200'[23]*) ;; # its client has found no server
	silent.* | *.True.*) stop 1 "Nothing was done: the pod ${now%% *} may be serving, and its server cannot be asked: ${reply:-$reason}
If it must be stopped, stop it manually, then analyze again." ;;
	esac
}

# refine_state allows for Kubernetes, which ends and replaces pods in its own time. The first starts can fail because no name resolves yet.
refine_state() {
	case $node_stage.$phase.$seen in
	change.*.starting) node_state=open ;;
	serve.started.down) node_state=starting ;;
	*.serving) ;;
	form.* | join.*) if say "${listed:-}" | grep -qE ' ([3-9]|[0-9]{2,}):[A-Za-z]'; then node_state=looping; fi ;;
	esac
	if [ "$seen" != serving ] && has_base_exited; then node_state=looping; fi #[galera]
}

# files runs a function on the files of each node of the step, in a helper pod that gets this script.
files() {
	[ "$me" = "${me% *}" ] || start_helpers
	for one in $me; do
		locate "$one"
		in_pod "$@"
	done
}

in_pod() {
	sed '/^#repaired /,$d' "$0" |
		eval "$within"' sh -c "cat >/tmp/recover.sh && sh /tmp/recover.sh --in-pod \"\$@\"" sh "$which" "$started" "$count" "$@"' >"$state/said"
	status=$?
	without_fields "$state/said"
	[ $status -ne 0 ] || return 0
	without_fields "$state/said" >>"$state/log"
	[ -n "$(field_in "$state/said" stopped)" ] ||
		stop 1 "The volume of $self could not be read through a helper pod. Fix the cause, then run this script again."
	[ $status -ne 4 ] || replan "The volume of $self is not as the plan expects."
	exit $status
}

# pod_main is what this script does in a helper pod: one function.
pod_main() {
	locate "$1"
	stage=pod started=$2 state=$volume/$id run=$volume/$id/$3 # the volume may have the notes of earlier scripts
	umask 022 # the server may have to read what is in its volume
	note() { true; } # the log is where kubectl is
	shift 3
	require_tools
	"$@"
}

# remove_volume_notes deletes this script's notes in a volume, and leaves those of others.
remove_volume_notes() {
	rm -rf "$state" "$state.unconfirmed"
	if is_empty_directory "$volume"; then rmdir "$volume"; fi
}

check_members() {
	(for member in $all_nodes; do
		locate "$member"
		check_member
	done) || exit
}

# manager_may_start: after the first start, Kubernetes or an operator starts the other pods.
manager_may_start() { [ -f "$state/started" ]; }

# ready_to_start stops if a server should not start on its data. A pod that is there,
# and that no step has stopped, is not started a second time.
ready_to_start() {
	all=$me
	for me in $all; do
		locate "$me"
		if [ "$phase" = untouched ] && [ -n "$(list_users)" ]; then continue; fi
		require_unused unless-started
		if [ -z "$(list_users)" ]; then files startable; fi # a ReadWriteOncePod volume has one user
	done
	if [ "$how" = forms ] && [ ! -f "$state/started" ]; then # no other pod has come back since its stop
		for me in $all_nodes; do
			locate "$me"
			[ "$phase" != stopped ] || [ -z "$(list_users || say unknown)" ] ||
				replan "The pod of $self has come back since this script stopped it, or kubectl has failed."
		done
	fi
	me=$all
	release_helpers || stop 1 "The helper pods could not be deleted, and still use the volumes. Fix the cause, then run this script again."
}

state_left() {
	say "" "The members are now:"
	for member in $all_nodes; do
		locate "$member"
		observe
		say "  $self: $(describe_member)"
	done
}

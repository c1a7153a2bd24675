
# All hosts from one place.

# hosts_all tells whether this host has every node, each a container on a volume of its own,
# as in one Compose project. One run then does all steps, as --ssh would.
hosts_all() (
	found='' near='' places='' present='' each=recognise
	nodes
	each=number total=$(nodes | wc -l)
	volumes=$(for one in $found; do locate "$one" && say "$server"; done | sort -u | grep -c .)
	[ "$total" -gt 1 ] && [ "$volumes" -eq "$total" ]
)

# target tells where to reach a node. --ssh replaces a preset target.
target() {
	if [ "$one_host" = yes ]; then
		say localhost
		return
	fi
	say "$targets" | while read -r line; do
		if [ "${line%%=*}" = "$1" ]; then say "${line#*=}"; fi
	done | tail -n 1
}

# as_root runs a command line as root on the host of a node.
# shellcheck disable=SC2029 # all of it is known here
as_root() {
	if [ "$one_host" = yes ]; then
		sh -c "$2"
		return
	fi
	ssh "$(target "$(named "$1")")" "if [ \$(id -u) = 0 ]; then set --; else set -- sudo -n; fi; \"\$@\" sh -c $(word "$2")"
}

# there runs this script on the host of a node. A password travels on standard input, where
# no process list shows it.
there() {
	remote_node=$1 options=${MYSQL_PWD+--password-stdin}
	shift
	[ $peer_check = yes ] || options="$options --no-peer-check"
	say "${MYSQL_PWD:-}" | as_root "$remote_node" "sh $copy --keep $(word "$keep") --node $remote_node $options $*"
}

# survey tells --ssh in one line whether the server of this host is up, and who started it.
survey() {
	reject_new_outage
	locate "$me"
	observe
	verify_history
	if [ "$seen" != serving ]; then require_startable; fi
	case $seen.$started in
	serving.no) say "survey: foreign" ;;
	*.no) say "survey: untouched" ;;
	*) say "survey: started" ;;
	esac
}

# distribute copies this script to the hosts, and sets $everyone to their numbers. A lost
# member needs no target.
distribute() {
	everyone=''
	for number in $(say "$all" | cut -d ' ' -f 3- | tr ' ' '\n' | sort -un); do
		self=$(named "$number")
		case $(target "$self") in
		-*) stop 3 "Nothing was done. The target of $self is not [USER@]HOST." ;;
		'') if say "$all" | grep -v '^[0-9]* whenever ' | cut -d ' ' -f 3- | grep -qw "$number"; then
			stop 3 "Nothing was done. $self has no ssh target. Add --ssh $self=USER@HOST"
		fi ;;
		*) everyone="$everyone $number" ;;
		esac
	done
	for number in $everyone; do
		self=$(named "$number")
		as_root "$number" "umask 077; mkdir -p $(word "$keep") && cat >$copy.new && mv $copy.new $copy" <"$0" ||
			stop 4 "Nothing was done: $self cannot be reached as $(target "$self"), or that user can neither write to $keep nor use sudo without a password."
	done
}

# survey_hosts stops before the first step if a host refuses, or if a cluster has formed
# without the node whose data the plan keeps.
survey_hosts() {
	foreign='' base_is_out=no
	for number in $everyone; do
		said=$(there "$number" --survey 2>&1) || stop $(($? == 1 ? 1 : 4)) "Nothing was done on any host, because of $(named "$number"):
$said"
		case $said in
		*'survey: foreign'*) foreign="$foreign $number" ;;
		*'survey: untouched'*) if [ "$number" = "$base" ]; then base_is_out=yes; fi ;;
		esac
	done
	[ -n "$foreign" ] || return 0
	[ $base_is_out = no ] || stop 4 "Nothing was done on any host: the cluster is up on $(called "$foreign"), without $(named "$base").
NEVER start $(named "$base") now: joining may overwrite its data. Analyze again."
	say "The cluster is up on $(called "$foreign"). Nothing is stopped or bootstrapped there."
}

# everywhere does the steps of all hosts in their order, or what else was asked for
# on each of them.
everywhere() {
	mode=order all=$(steps) copy=$(word "$keep/recover-$id.sh")
	distribute
	if [ -n "$task" ]; then
		task_everywhere
		return
	fi
	say "$title"
	survey_hosts
	scratch=$(mktemp -d) mode=show unreached=''
	trap 'rm -rf "$scratch"' EXIT
	for stage in $(say "$all" | cut -d ' ' -f 1); do
		line=$(say "$all" | grep "^$stage ")
		when=$(say "$line" | cut -d ' ' -f 2) those=$(say "$line" | cut -d ' ' -f 3-) reachable=''
		(show_for "$those")
		for number in $those; do
			case "$everyone " in *" $number "*) reachable="$reachable $number" ;; *) unreached="$unreached $number" ;; esac
		done
		[ -n "$reachable" ] || continue
		if [ $yes = no ]; then
			ask "   [Enter] run it there   [q] quit:"
			[ -z "$answer" ] || stop 5 "To continue, run the same command again. To release the held services instead, add: release"
		fi
		stage_on "$reachable" "Step $stage is not done"
	done
	say "" "Confirming the result."
	stage=end when=each
	stage_on "$everyone" "The result is not confirmed"
	if [ $checksums = yes ]; then compare_checksums; fi
	say "" "All steps are done on all hosts."
	all_done=yes
	[ -z "$unreached" ] || say "NOT done on $(called "$unreached"), which had no target. If such a host comes back, run this there first:  sh $(word "${0##*/}") --node NAME"
}

# show_incident prints the paragraph for the ticket after a run that has done the steps of all nodes.
show_incident() {
	if [ $pods = yes ] && [ "${mode:-}" = go ] && [ "$partial" = no ]; then all_done=yes; fi
	[ -n "$incident" ] && [ "$all_done" = yes ] || return 0
	say "" "Incident summary:" "$incident All steps were done by $(date -u '+%Y-%m-%d %H:%M:%S UTC')."
}
all_done=no

# task_everywhere runs undo, cleanup, release, --status or --dry-run on each host.
task_everywhere() {
	if [ "$task" = cleanup ] && [ $yes = no ]; then
		ask "Delete the kept originals on all hosts? They may hold the only copy of discarded transactions. Type yes:"
		[ "$answer" = yes ] || stop 5 "Nothing was deleted."
	fi
	failed=''
	for number in $everyone; do
		say ""
		there "$number" "$task" --yes || failed="$failed $(named "$number")"
	done
	[ -z "$failed" ] || stop 1 "$task failed on$failed. See the errors above."
	if [ "$task" = cleanup ]; then
		for number in $everyone; do as_root "$number" "rm -f $copy" </dev/null; done
	fi
}

# show_for shows the current stage. It changes all that belongs to a step.
show_for() {
	self=$(names "$1") me=${1%% *}
	steps
}

# stage_on does the current stage on some nodes, and stops if it fails on any.
stage_on() {
	for number in $1; do
		on_stage "$number" &
		if [ "$when" != together ]; then wait; fi
		if [ "$when" = turns ] && [ -s "$scratch/failed" ]; then break; fi
	done
	wait
	[ -s "$scratch/failed" ] || return 0
	held="Services that this script stopped remain held. To release them, add to this command: release"
	[ ! -f "$scratch/outdated" ] || stop 4 "$2 on$(cat "$scratch/failed"): this script is outdated. See the errors above.
$held"
	stop 1 "$2 on$(cat "$scratch/failed"). Fix the errors above, then run the same command again.
$held"
}

# on_stage does one step on the host of a node, and puts its name before each line.
on_stage() {
	host=$(named "$1") up_to=$stage with_checksums=''
	if [ "$stage" = end ]; then up_to=$(say "$all" | tail -n 1 | cut -d ' ' -f 1); fi
	if [ "$stage" = end ] && [ $checksums = yes ]; then with_checksums=--checksums; fi
	if there "$1" --stage "$stage" --after "$up_to" --yes "$with_checksums"; then
		say "done"
	else
		if [ $? -eq 4 ]; then : >"$scratch/outdated"; fi
		printf ' %s' "$host" >>"$scratch/failed"
	fi 2>&1 | while IFS= read -r line; do
		case $line in 'Checksum of '*) say "$line" >>"$scratch/checksums" ;; esac
		if [ -n "$line" ]; then say "   $host: $line"; fi
	done
}

# compare_checksums stops unless the lines that show_checksums printed have one digest.
compare_checksums() {
	[ -s "$scratch/checksums" ] || return 0
	if [ "$(sed 's/.* //' "$scratch/checksums" | sort -u | wc -l)" -eq 1 ]; then
		say "" "The table checksums are equal."
	elif [ "$(sed 's/.* at seqno //; s/:.*//' "$scratch/checksums" | sort -u | wc -l)" -eq 1 ]; then
		stop 1 "The table checksums DIFFER at the same seqno. Block application traffic, and compare $keep/$id/*/checksums-* of the hosts."
	else
		stop 1 "The table checksums cannot be compared: the cluster accepted writes in the meantime. Pause the applications, and run this again."
	fi
}

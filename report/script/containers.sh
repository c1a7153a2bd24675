
# Containers of Docker and Podman.

# A container is held by the restart policy "no". Its own policy is recorded outside the notes
# of this script, so that the script of a new analysis restores it too.
docker_root=/var/lib/docker

# engine_is_off tells whether the located node's Docker daemon is stopped. Any docker command
# would start it through its socket, and with it every container that has a restart policy.
engine_is_off() {
	[ "$engine" = docker ] && [ "$(unit_property docker.service LoadState 2>/dev/null)" = loaded ] || return 1
	case $(unit_property docker.service ActiveState) in inactive | failed) true ;; *) false ;; esac
}

# list_users names the containers or pods that run on the data of the located node.
list_users() { engine_is_off || eval "$server"; }

# containers prints the IDs of all containers on the volume of the located node.
containers() { "$engine" ps -aq --no-trunc --filter "volume=$engine_volume"; }

# record_policy ID NAME:RETRIES fails if the container does not restart by itself.
record_policy() {
	case $2 in '' | :* | no:*) return 1 ;; esac
	{ mkdir -p "$keep/restart-policies" && say "${2%:0}" >"$keep/restart-policies/$1"; } || stop 1 "Cannot write to $keep. Is the disk full?"
	flush "$keep/restart-policies"
}

hold_containers() {
	[ -n "$engine" ] || return 0
	if engine_is_off; then
		for member in $(each=number && nodes); do (locate "$member" && hold_offline) || exit; done
		say "   The Docker daemon is off. Starting it, without the containers of the database."
		note "\$ systemctl start docker.service"
		systemctl start docker.service || stop 1 "The Docker daemon does not start. Fix the cause, then run this script again."
	fi
	for container in $(containers); do
		policy=$("$engine" inspect -f '{{.HostConfig.RestartPolicy.Name}}:{{.HostConfig.RestartPolicy.MaximumRetryCount}}' "$container")
		if record_policy "$container" "$policy" && ! "$engine" update --restart=no "$container" >/dev/null 2>>"$state/log"; then
			rm -f "$keep/restart-policies/$container"
			say "   NOTE: $engine cannot change the restart policy. After a reboot the container of $self may start by itself."
		fi
	done
}

# hold_offline changes the policy in the files that the daemon reads when it starts
# (moby/moby container/container.go: config.v2.json and hostconfig.json).
hold_offline() {
	[ "$engine" = docker ] || return 0
	for settings in "$docker_root"/containers/*/hostconfig.json; do
		grep -qsF -e "\"Name\":\"$engine_volume\"" -e "\"Source\":\"$engine_volume\"" "${settings%/*}/config.v2.json" || continue
		container=${settings%/*}
		record_policy "${container##*/}" "$(sed -n 's/.*"RestartPolicy":{"Name":"\([a-z-]*\)","MaximumRetryCount":\([0-9]*\)}.*/\1:\2/p' "$settings")" || continue
		sed -i 's/"RestartPolicy":{[^}]*}/"RestartPolicy":{"Name":"no","MaximumRetryCount":0}/' "$settings" || stop 1 "$settings cannot be written."
		flush "$settings"
	done
}

holds_containers() { [ -n "$(ls -A "$keep/restart-policies" 2>/dev/null)" ]; }

release_containers() {
	[ -n "$engine" ] && holds_containers || return 0
	for container in $(containers); do
		policy=$(cat "$keep/restart-policies/$container" 2>/dev/null) || continue
		if "$engine" update --restart="$policy" "$container" >/dev/null; then
			rm -f "$keep/restart-policies/$container"
		else
			say "NOTE: the restart policy of $self was not restored. Run:  $engine update --restart=$policy $container"
		fi
	done
}

# find_live_containers sets $live_peers to the running containers of the other nodes on this
# host. It fails if some nodes are on other hosts.
find_live_containers() {
	live_peers=$(for member in $(each=number && nodes); do
		locate "$member"
		if [ "$member" != "$me" ] && [ -n "$engine" ]; then list_users; fi
	done | paste -s -d ' ' -)
	(only='' && hosts_all)
}

# require_startable stops before the first step if the node's start would be refused later.
require_startable() {
	[ "$started" = no ] && ! engine_is_off || return 0
	refusal=$(eval "${ask_startable:-true}" 2>&1 && if [ "$which" != "$base" ]; then eval "${ask_joinable:-true}" 2>&1; fi) ||
		stop 1 "$self would fail to start, so none of its steps was run:
$refusal"
}

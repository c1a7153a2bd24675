
# Containers of Docker and Podman.

# engine_is_off tells whether the located node's Docker daemon is stopped. Any docker command
# would start it through its socket, and with it every container that has a restart policy.
engine_is_off() {
	[ "$engine" = docker ] && [ "$(systemctl show -p LoadState docker.service 2>/dev/null)" = LoadState=loaded ] || return 1
	case $(systemctl show -p ActiveState docker.service) in *=inactive | *=failed) true ;; *) false ;; esac
}

# containers prints the IDs of all containers on the volume of the located node.
containers() { "$engine" ps -aq --no-trunc --filter "volume=$engine_volume"; }

# list_running_containers fails for an engine without any container or image. That is not the server's, so its empty list proves nothing.
list_running_containers() {
	running_containers=$(eval "$server") || return
	if [ -n "$running_containers" ]; then say "$running_containers"; else [ -n "$(containers)" ] || [ -n "$("$engine" images -q)" ]; fi
}

# record_policy ID NAME:RETRIES fails if the container does not restart by itself.
record_policy() {
	case $2 in '' | :* | no:*) return 1 ;; esac
	{ mkdir -p "$keep/restart-policies" && say "${2%:0}" >"$keep/restart-policies/$1"; } || stop 1 "Cannot write to $keep. Is the disk full?"
	flush "$keep/restart-policies"
}

# hold_containers sets the restart policy "no". A container's own policy is recorded outside the
# notes of this script, so that the script of a new analysis restores it too.
hold_containers() {
	[ -n "$engine" ] || return 0
	if engine_is_off; then
		has_descriptions ||
			stop 1 "The Docker daemon is off, and $(docker_root)/containers has no container of the database. The daemon was not started.
If the containers were removed, start it, create them without starting them, and run this script again.
Otherwise they start with it: back up the data directories, start it, stop the containers, and collect again."
		for member in $all_nodes; do (locate "$member" && hold_offline) || exit; done
		say "   The Docker daemon is off. Starting it, without the containers of the database."
		note "\$ systemctl start docker.service"
		systemctl start docker.service || stop 1 "The Docker daemon does not start. Fix the cause, then run this script again."
	fi
	for container in $(containers); do
		say "$container" >>"$state/held-containers"
		policy=$("$engine" inspect -f '{{.HostConfig.RestartPolicy.Name}}:{{.HostConfig.RestartPolicy.MaximumRetryCount}}' "$container")
		if record_policy "$container" "$policy" && ! "$engine" update --restart=no "$container" >/dev/null 2>>"$state/log"; then
			rm -f "$keep/restart-policies/$container"
			say "   NOTE: $engine cannot change the restart policy. After a reboot the container of $self may start by itself."
		fi
	done
}

# kill_waiting_container spares the time for which the engine waits for a server that ignores the stop.
kill_waiting_container() {
	[ -n "$engine" ] && [ "$node_state.$was_starting.$started" = starting.yes.no ] || return 0
	case $reply in *'ERROR 2002'*) ;; *) return 0 ;; esac # only a server without a socket has no clients

	for container in $(containers); do
		note "\$ $engine kill $container"
		"$engine" kill "$container" >/dev/null 2>&1
	done
}

# docker_root prints the daemon's data-root, from its unit, the unit's environment files or daemon.json.
# A daemon that has it both as a flag and in that file does not start (moby/moby docs/reference/dockerd.md).
docker_root() {
	{
		systemctl show -p ExecStart -p Environment docker.service
		cat /etc/default/docker /etc/sysconfig/docker /etc/docker/daemon.json
		say '' --data-root=/var/lib/docker
	} 2>/dev/null | sed -n -e "s/^[^#]*--data-root[= ]*\([^ \"']*\).*/\1/p" -e 's/.*"data-root"[[:space:]]*:[[:space:]]*"\([^"][^"]*\)".*/\1/p' | sed q
}

# list_descriptions prints the files in which the daemon describes the containers of the located node
# (moby/moby container/container.go: config.v2.json and hostconfig.json).
list_descriptions() {
	[ "$engine" = docker ] || return 0
	grep -lsF -e "\"Name\":\"$engine_volume\"" -e "\"Source\":\"$engine_volume\"" "$(docker_root)"/containers/*/config.v2.json
}

has_descriptions() { [ -n "$(for member in $all_nodes; do locate "$member" && list_descriptions; done)" ]; }

# answer_from_descriptions replaces the client in this shell, so that the guards of a start do not wake the daemon.
# shellcheck disable=SC2317,SC2329 # they call it
answer_from_descriptions() {
	docker() {
		if [ "$1" = ps ]; then list_descriptions; return; fi
		if grep -qs '"AutoRemove":true' "${4%/*}/hostconfig.json"; then removed=true; else removed=false; fi
		description=$(cat "$4") && say "$description removed=$removed"
	}
}

# hold_offline changes the policy in the files that the daemon reads when it starts.
hold_offline() {
	list_descriptions | while read -r description; do
		container=${description%/*}
		settings=$container/hostconfig.json
		record_policy "${container##*/}" "$(sed -n 's/.*"RestartPolicy":{"Name":"\([a-z-]*\)","MaximumRetryCount":\([0-9]*\)}.*/\1:\2/p' "$settings")" || continue
		sed -i 's/"RestartPolicy":{[^}]*}/"RestartPolicy":{"Name":"no","MaximumRetryCount":0}/' "$settings" || stop 1 "$settings cannot be written."
		flush "$settings"
	done
}

holds_containers() { [ -n "$engine" ] && [ -n "$(ls -A "$keep/restart-policies" 2>/dev/null)" ]; }

# is_container_held is holds_containers for the located node alone. It does not wake the daemon.
is_container_held() {
	holds_containers || return 1
	if engine_is_off; then return 0; fi
	for container in $(containers); do
		if [ -f "$keep/restart-policies/$container" ]; then return 0; fi
	done
	return 1
}

# forget_replaced_containers drops the records of containers that were created again, with the policy of their definition.
forget_replaced_containers() {
	[ -f "$state/held-containers" ] || return 0
	existing=$(containers) || return 0
	grep -vxF -e "$existing" "$state/held-containers" | while read -r container; do rm -f "$keep/restart-policies/$container"; done
}

release_containers() {
	holds_containers || return 0
	forget_replaced_containers
	for container in $(containers); do
		policy=$(cat "$keep/restart-policies/$container" 2>/dev/null) || continue
		if "$engine" update --restart="$policy" "$container" >/dev/null; then
			rm -f "$keep/restart-policies/$container"
		else
			stop 1 "The restart policy of $self was not restored. Run:  $engine update --restart=$policy $container"
		fi
	done
}

# find_live_containers sets $live_peers to the running containers of the other nodes on this
# host. It fails if some nodes are on other hosts.
find_live_containers() {
	live_peers=$(for member in $all_nodes; do
		locate "$member"
		if [ "$member" != "$me" ] && [ -n "$engine" ]; then list_users || say "$self (its state is unknown)"; fi
	done | paste -s -d ' ' -)
	hosts_all
}

# require_startable stops before the first step if a later one could not start the node, or log in.
require_startable() {
	[ "$started" = no ] || return 0
	if [ "$mode" = survey ] && ls "$keep/$id"/*/log >/dev/null 2>&1; then return 0; fi # it passed before the first step, and each step repeats it
	if engine_is_off && ! has_descriptions; then return 0; fi # hold_containers says why
	refusal=$(if engine_is_off; then answer_from_descriptions; fi
		eval "${ask_startable:-true}" 2>&1 && if [ "$which" != "$base" ]; then eval "${ask_joinable:-true}" 2>&1; fi) ||
		stop 1 "The steps of $self would fail, so none of them was run:
$refusal"
}

# hosts_all tells whether this host has every node, each a container on a volume of its own,
# as in one Compose project. One run then does all steps, as --ssh would.
hosts_all() {
	volumes=$(for member in $all_nodes; do locate "$member" && [ -d "$data" ] && say "$server"; done | sort -u | grep -c .)
	[ "$volumes" -gt 1 ] && [ "$volumes" -eq "${all_nodes##* }" ]
}

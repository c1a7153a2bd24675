
# Helper pods: one for each volume, until a server needs it.

# in_helper KIND ENTRYPOINT CLAIM COMMAND... is behind in_volume and as_server.
in_helper() {
	wanted=$1 entrypoint=$2 claim=$3 helper=$3-lastwrite
	shift 3
	if [ "$recovers.${HELPER_IMAGE:-}" = yes. ]; then wanted=as_server; fi # that kind of pod can do both

	{ is_helper_alive || start_helper; } </dev/null >/dev/null || return
	say "$wanted $(date +%s)" >"$helpers/$helper"
	in_namespace exec "$helper" -c "$helper" -i -- sh -c "true 2>/dev/null >/dev/shm/used; $entrypoint" - "$@"
}

# is_helper_alive asks only after a pause: an idle helper ends by itself.
is_helper_alive() {
	[ -s "$helpers/$helper" ] && read -r helper_kind used_at <"$helpers/$helper" && [ "$helper_kind" = "$wanted" ] || return 1
	[ $(($(date +%s) - used_at)) -lt 60 ] || in_namespace exec "$helper" -c "$helper" -- touch /dev/shm/used 2>/dev/null
}

# start_helpers starts those of the step's nodes at the same time. The first use of one reports its failure.
start_helpers() (
	for one in $me; do
		locate "$one"
		[ -s "$helpers/${within#* }-lastwrite" ] || eval "$within true" </dev/null &
	done
	wait
)

# start_helper replaces the pod of an earlier run, in which a command may still be running.
start_helper() {
	say "   waiting for a helper pod on $claim (at most 5 min)" >&2
	mkdir -p "$helpers" && : >"$helpers/$helper" &&
		in_namespace delete pod "$helper" --ignore-not-found &&
		"create_$wanted" "$claim" "$helper" &&
		in_namespace wait pod "$helper" --for=condition=Ready --timeout=5m
}

# release_helpers frees the volumes, most of which attach to one machine only. It includes the helpers of a run that was killed.
# shellcheck disable=SC2030,SC2046 # the located node stays; names of pods have no spaces
release_helpers() {
	[ -d "$helpers" ] || return 0
	set -- $({ ls "$helpers" && for which in $all_nodes; do nodes && say "${within#* }-lastwrite"; done; } | sort -u)
	in_namespace delete pod "$@" --ignore-not-found --timeout=3m >/dev/null && rm -rf "$helpers"
}


# Comparing files with the analysis.

# require_tools precedes all comparisons. Without one of these programs, equal files would seem changed, or different ones equal.
require_tools() {
	lacking=''
	for tool in cksum find grep head ls sed sha256sum sort; do
		command -v $tool >/dev/null || lacking="$lacking $tool"
	done
	if [ -z "$lacking" ]; then
		case $(printf ab | head -c 1 | sha256sum) in ca978112ca1bbdca*) ;; *) lacking=' head or sha256sum' ;; esac
		case $(cksum </dev/null) in 4294967295*) ;; *) lacking="$lacking cksum" ;; esac
	fi

	[ -z "$lacking" ] || stop 1 "The files cannot be examined. Missing or failing:$lacking. Fix that, then run this script again." #[hosts]
	[ -z "$lacking" ] || stop 1 "The files cannot be examined. Missing or failing:$lacking. Export HELPER_IMAGE=debian:stable-slim, then run this script again." #[pods]
}

# ours tells whether this script changed a file, or a directory around it.
ours() {
	[ -f "$state/touched" ] || return 1
	while read -r touched; do
		case $1 in "$touched" | "$touched"/*) return 0 ;; esac
	done <"$state/touched"
	return 1
}

# changed_files lists the files of the located node that differ from the analysis, unless this script changed them.
changed_files() {
	if is_live; then return 0; fi #[galera_hosts]
	[ -n "$analyzed" ] || return 0
#[if galera_hosts]
	heads=$(digest_of_all)
	if [ -s "$state/checked" ] && read -r checked <"$state/checked" && [ "$checked" = "$heads" ]; then return 0; fi
#[end]

	changes=$(compare_each_file)
	[ -z "$changes" ] || say "$changes"
	if [ -z "$changes" ] && [ -d "$state" ]; then say "$heads" 2>/dev/null >"$state/checked"; fi #[galera_hosts]
}

# digest_of_all covers the same bytes as compare_each_file with two processes, so a repeated check costs little.
digest_of_all() {
	set --
	while read -r _ file; do set -- "$@" "$data/$file"; done <<END
$analyzed
END
	head -c 16384 "$@" 2>&1 | sha256sum
}

compare_each_file() {
	say "$analyzed" | while read -r sum file; do
		if ours "$data/$file"; then continue; fi
		if holds_no_entries "$file" "$sum"; then continue; fi #[raft_log]
		actual=$(digest "$data/$file")
		[ "${actual%% *}" = "$sum" ] || grep -qsxF -e "$actual $file" "$state.rewritten" || say "    $file"
	done
}

# accept_server_writes records the files as this script's own stop or crash recovery left them.
# A server without a quorum commits nothing. No undo
# reverts these writes, so the record is kept next to the notes, for a run after it.
accept_server_writes() {
	rewritten=$(changed_files)
	[ -z "$rewritten" ] || say "$rewritten" | while read -r file; do say "$(digest "$data/$file") $file"; done >>"$state.rewritten"
}

digest() { if [ -f "$1" ]; then head -c 16384 "$1" | sha256sum; else say missing; fi; }

# unchanged stops if somebody else wrote to the directory. Once a step has
# started the server, it writes there.
unchanged() {
	[ "$started" = no ] || return 0
	differs=$(changed_files)
	[ -n "$differs" ] || return 0

	unread=$(say "$differs" | while read -r file; do [ ! -f "$data/$file" ] || head -c 16384 "$data/$file" >/dev/null 2>&1 || say "    $file"; done)
	[ -z "$unread" ] || replan "These files in $data of $self cannot be read, and were not compared with the analysis:
$unread"
	replan "These files in $data of $self have changed since the analysis:
$differs"
}

# startable stops if a server should not start on the data.
startable() {
	unchanged
	if [ "$started" = no ] && [ -n "$(overwritten)" ]; then
		replan "These files changed after this script edited them:
$(overwritten | sed 's/^/    /')"
	fi
	minimum=65536
	if is_in "$me" "$joiners"; then minimum=16384; fi # the others keep serving if its disk fills up #[hosts]
	[ -e "$data" ] || return 0 # the server creates it
	full="The free space of $data is unknown, because df has failed. Fix that, then run this script again."
	if measure_space "$data"; then
		[ "$free" -lt $minimum ] || return 0
		full="The disk of $data is full ($free KiB left). Free some space, then run this script again."
	fi
	stop_alone "$full" #[hosts]
	stop 1 "$full" #[pods]
}

# overwritten lists the files that are no longer as this script left them.
overwritten() {
	for now in "$state"/*/*.now; do
		if grep -qs '/my\.cnf$' "${now%.now}.path"; then continue; fi #[wesql]
		if grep -qs '^file ' "$now" && [ "$(shape "$(cat "${now%.now}.path")")" != "$(cat "$now")" ]; then cat "${now%.now}.path"; fi
	done | sort -u
}

# flush writes files, and directories with all that is in them, to the disk: after a
# power cut the notes must not be ahead of the data, nor the data ahead of its copies.
flush() {
	for flushed; do
		if [ -e "$flushed" ]; then find "$flushed" \( -type f -o -type d \) -exec sync "${flushed%/*}/" {} +; else sync "${flushed%/*}/"; fi
	done 2>/dev/null
	return 0
}

is_empty_directory() { [ -d "$1" ] && [ ! -L "$1" ] && its_entries=$(ls -A "$1") && [ -z "$its_entries" ]; }

# shape tells in one line what is at a path, to see whether it changes. What was
# set aside in a directory does not count, nor does an empty directory.
# shellcheck disable=SC2012 # no name is taken from what ls prints
shape() {
	if [ -L "$1" ]; then
		say "link $(readlink "$1")"
	elif is_empty_directory "$1"; then
		say "nothing"
	elif [ -d "$1" ]; then
		say "directory $(find "$1" -name '.before-recovery*' -prune -o ! -path "$1" -exec ls -ldn {} + | sort | cksum)"
	elif [ -e "$1" ]; then
		say "file $(sha256sum <"$1")"
	else
		say "nothing"
	fi
}

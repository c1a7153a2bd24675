
# Remembering that the nodes had different data.
#
# Each host keeps the file rows-differ, and cleanup deletes nothing while it exists. It has a line for each table that
# has differed: its identifier, the nodes that were read, and its name. An empty file stands for all tables and nodes.
# The record, which the next analysis reads, also says when the table last differed, and which nodes agreed.

# record_keepers prints the nodes whose state directories this run can reach.
record_keepers() {
	if [ -n "$scratch" ]; then say "$everyone" && return; fi #[hosts]
	say "${me%% *}"
}

# in_state_of NODE COMMANDS runs commands in the state directory of a node, if it has one.
in_state_of() {
#[if hosts]
	if [ -n "$scratch" ]; then
		as_root "$1" "set -- $(word "$keep/$id/$1"); [ ! -d \"\$1\" ] || { cd \"\$1\" && { $2; }; }" 2>/dev/null
		return
	fi
#[end]
	[ ! -d "$state" ] || (cd "$state" && eval "$2")
}

# recall_differences sets $open_differences to the lines of all hosts, and $recalled to the nodes whose files were read.
recall_differences() {
	open_differences='' recalled=''
	reading="[ ! -f rows-differ ] || { grep . rows-differ || echo '* all any table'; } | sed 's/^/differs: /'"
	for member in $(record_keepers); do
		marks=$(in_state_of "$member" "$reading" </dev/null) || continue
		recalled="$recalled $member"
		open_differences=$({ say "$open_differences" && say "$marks" | sed -n 's/^differs: //p'; } | grep . | sort -u)
	done
	earlier_differences=$open_differences #[hosts]
}

# describe_sides SIDES names groups of nodes, which slashes separate.
describe_sides() { say "$1" | tr /, '\n ' | while read -r side; do called "$side"; done | paste -s -d / - | sed 's,/, against ,g'; }

differing_tables() { say "$open_differences" | cut -d ' ' -f 1 | sort -u; }

# store_differences FOUND writes $open_differences to all hosts. A file that was not read may have other lines, and keeps them.
# FOUND has a line SIDES IDENTIFIER NAME for each table that this comparison has found different.
store_differences() {
	for member in $(record_keepers); do
		if [ -n "$open_differences" ]; then
			writing='cat >>rows-differ'
			if is_in "$member" "$recalled"; then writing='cat >rows-differ.new && mv -f rows-differ.new rows-differ'; fi
			say "$open_differences" | in_state_of "$member" "$writing" ||
				say "The difference could NOT be recorded on $(called "$member"). Do not run cleanup."
		elif is_in "$member" "$recalled"; then
			in_state_of "$member" 'rm -f rows-differ' </dev/null
		fi
		[ -z "$open_differences$earlier_differences" ] || record_differences "$member" "$1" #[hosts]
	done
	return 0
}
#[if hosts]

# record_differences NODE FOUND makes the record agree with rows-differ. The time is the host's, like that of its server's log.
# shellcheck disable=SC2016 # the host expands these
record_differences() {
	merging='{ kind = $1; sub(/^[a-z]* /, "") } kind == "open" { is_open[$1] = 1 }'
	merging=$merging' kind == "found" && NF { is_open[$2] = 0; found = found "differs " now " " $0 RS }'
	merging=$merging' kind == "old" && ($1 != "differs" || is_open[$4]) { print } END { printf "%s", found }'
	say "$2" | in_state_of "$1" '[ ! -s record ] || { { sed "s/^/open /" rows-differ 2>/dev/null; sed "s/^/found /"; sed "s/^/old /" record; } |'\
' awk -v now="$(date -u +%Y-%m-%dT%H:%M:%SZ)" '"$(word "$merging")"' >record.new && { sync record.new; mv -f record.new record; }; }' ||
		say "The record on $(called "$1") could NOT be updated. The next analysis will not know the result of this comparison."
}
#[end]

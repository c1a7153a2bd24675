
# Manticore Search.

# observe_server asks searchd. It keeps running without its clusters, and serves if any of them is primary.
# The size is that of the cluster that the plan is for. The tables are also those of other clusters that are as large.
observe_server() {
	is_cut_off=no
	query_status "SHOW STATUS LIKE 'cluster%'"
	if [ $query_result -ne 0 ]; then
		case $unit_seen.$reply in
		starting.*) ;;
		down.*'ERROR 200'[23]*) seen=starting reason="$reason; it does not accept connections yet" ;;
		*) seen=silent reason="$reason; ${reply:-the query timed out}" ;;
		esac
		return
	fi
	seen=isolated reason='' size=$expected_members cluster_tables='' is_compared=no other_positions=''
	while read -r variable value; do
		case $variable in
		cluster_name) cluster=$value ;;
		"cluster_${cluster:-}_status")
			reason="${reason:+$reason; }cluster $cluster is $value"
			if [ "$value" = primary ]; then seen=serving; else synced=no; fi
			if [ "$value" = non-primary ]; then is_cut_off=yes; fi
			;;
		"cluster_${cluster:-}_node_state")
			reason="$reason, $value"
			case $value in synced | donor) ;; *) synced=no ;; esac
			;;
		"cluster_${expected_cluster}_size") size=$value reason="$reason, size $value" ;;
		"cluster_${expected_cluster}_indexes") cluster_tables=$value${cluster_tables:+,$cluster_tables} ;;
		"cluster_${expected_cluster}_last_committed") position=$value ;;
		"cluster_${cluster:-}_size") if [ "$value" -ge "$expected_members" ]; then is_compared=yes; else is_compared=no; fi ;;
		"cluster_${cluster:-}_indexes") [ "$is_compared" = no ] || cluster_tables=$value${cluster_tables:+,$cluster_tables} ;;
		"cluster_${cluster:-}_last_committed") [ "$is_compared" = no ] || other_positions=$((${other_positions:-0} + value)) ;;
		esac
	done <<END
$reply
END
	[ -z "$reason" ] || return 0

	# An empty list is also what a broken client prints.
	reason='searchd is in no cluster'
	query_status "SHOW STATUS LIKE 'uptime'"
	case $reply in *uptime*) ;; *) seen=silent reason="its client prints no status: $reply" ;; esac
}

# require_client stops before any change if the located node cannot be asked. The package of searchd has no client.
require_client() {
	is_in "$mode" 'go survey' && [ "${ask_sql%% *}" = mysql ] || return 0
	command -v mysql >/dev/null || stop 1 "The program mysql is not installed on $self, and the steps need it to ask searchd.
Install a MySQL client there (on Debian: default-mysql-client), then run this script again."
}

# end_cut_off NAMES ends a run that can continue when the network is repaired.
end_cut_off() {
	[ -z "$stage" ] || exit 12
	if [ -d "$state" ]; then note "WAITING for the network to $1"; fi
	say "" "WAITING. The steps so far are done, but the network still separates $1 from $(called "$base")."
	state_left #[hosts]
	say "" "Send clients only to nodes that are primary. NEVER run pc.bootstrap on another node: that would make two clusters." \
		"Repair the network. The nodes then rejoin by themselves. To check them, and to finish:  $again"
	exit 5
}

# may_lack_login tells whether the located server has users, and its client has no password. A stopped server cannot be asked.
may_lack_login() {
	[ "$seen" = down ] && [ -z "$server${MYSQL_PWD:-}" ] && [ -f "$data/auth.json" ] || return 1
	! mysql --print-defaults 2>/dev/null | grep -q -e --password
}

# warn_of_logins NODES only warns, because auth.json remains when authentication is switched off.
warn_of_logins() {
	[ -z "$1" ] || say "" "NOTE: searchd probably requires a login, and its client has no password on $(called "$1")." \
		"Put the user and the password of an administrator into the [client] section of root's ~/.my.cnf there, before you continue."
}

# table_digest prints TABLE DOCUMENTS full|last CHECKSUM. "last" covers the sum of all IDs and the
# last 1000 documents. Percolate tables and those with UUIDs may refuse the sum or the order.
table_digest() {
	documents=$(limited 600 "$ask_sql" "SELECT COUNT(*) FROM $1") || return
	if has_differed "$1" && checksum=$(full_checksum "$1"); then
		say "$1 ${documents:-0} full ${checksum%% *}"
		return
	fi

	checksum=$({
		limited 600 "$ask_sql" "SELECT SUM(id) FROM $1"
		limited 600 "$ask_sql" "SELECT * FROM $1 ORDER BY id DESC LIMIT 1000"
	} 2>/dev/null | cksum)
	say "$1 ${documents:-0} last ${checksum%% *}"
}

has_differed() { grep -qs "^$1 " "$state/rows-differ"; }

# full_checksum covers all $documents of a table: new ones may have pushed a difference out of the last 1000.
full_checksum() {
	unread=${documents:-0} after='' sum=0
	while [ "$unread" -gt 0 ]; do
		page="FROM $1${after:+ WHERE id > $after} ORDER BY id ASC LIMIT 1000"
		ids=$(limited 600 "$ask_sql" "SELECT id $page" 2>/dev/null) || return
		values=$(limited 600 "$ask_sql" "SELECT * $page" 2>/dev/null) || return
		sum=$(say "$sum" "$values" | cksum)

		unread=$((unread - $(say "$ids" | grep -c .))) previous=$after
		after=$(say "$ids" | tail -n 1)
		case $after in '' | "$previous" | *[!0-9]*) [ "$unread" -eq 0 ] || return 1 ;; esac
	done
	[ "$unread" -eq 0 ] && say "$sum"
}

# content_digest prints NODE SEQNO and the digest for each replicated table, or only "NODE changing" if a client wrote meanwhile.
content_digest() {
	[ -n "${cluster_tables:-}" ] || return 0
	read_at=$position${other_positions:++$other_positions}
	digests=$(for table in $(say "$cluster_tables" | tr , '\n' | LC_ALL=C sort); do
		printf '%s ' "$which" "$read_at"
		table_digest "$table" || exit
	done) || return

	observe
	if [ "$position${other_positions:++$other_positions}" = "$read_at" ]; then say "$digests"; else say "$which changing"; fi
}

show_content() {
	start_progress
	content=$(content_digest) || stop 1 "NOT confirmed: the tables of $self could not be read. $content"
	end_progress
	[ -n "$content" ] || return 0

	if [ -n "$stage" ]; then report_field content "$content"; else say "$content" >>"$state/contents"; fi
	say "Content of $self: $(say "$content" | describe_content)"
}

describe_content() {
	awk '$2 == "changing" { print $2; next }
		NR == 1 { printf "seqno %s:", $2 }
		{ printf " %s (%s documents, %schecksum %s)", $3, $4, ($5 == "full" ? "full " : ""), $6 }'
}

# describe_bystanders adds the tables of the nodes that kept running: those that joined must equal them.
describe_bystanders() {
	for member in $me; do
		is_in "$member" "$(bystanders)" || continue
		locate "$member"
		observe
		if [ "$seen" = serving ]; then show_content; fi
	done
}

# compare_contents checks the lines of content_digest in a file: members only have to agree at equal seqnos.
compare_contents() {
	recall_differences
	open_differences=$(remaining_differences "$1" | sort -u)
	sides_found=$(find_sides "$1")
	store_differences "$sides_found"

	versions=$(awk '{ seqno[$1] = $2; tables[$1] = tables[$1] " " $3 " " $4 " " $5 " " $6 }
		END { for (node in seqno) print seqno[node] ":" tables[node] }' "$1" | sort -u)
	[ -z "$(say "$versions" | cut -d : -f 1 | sort | uniq -d)" ] ||
		replan "$(advise_on_differences)"
	[ -z "$open_differences" ] || stop 1 "NOT confirmed: members had different documents in $(differing_tables | paste -s -d ' ' -).
This run has not shown that they are equal now. Pause the clients, and run this script again for all nodes."
	if [ "${versions%%:*}" = changing ] || [ "$(say "$versions" | wc -l)" -gt 1 ]; then
		say "" "The tables of the members were NOT compared, because clients are writing. To compare them, pause the clients and run this script again."
	fi
}

# find_sides prints SIDES TABLE TABLE for each table in such a file that differs between members at one seqno.
find_sides() {
	awk '$2 == "changing" { next }
		!($1 in seqno) { seqno[$1] = $2; node[++nodes] = $1 }
		{ tables[$3]; digest[$1, $3] = $4 " " $5 " " $6 }
		END {
			for (table in tables) for (n = 1; n <= nodes; n++) {
				if ((table, n) in grouped) continue
				side = ""
				for (o = n; o <= nodes; o++) if (seqno[node[o]] == seqno[node[n]] && digest[node[o], table] == digest[node[n], table]) {
					grouped[table, o]; side = side "," node[o]
				}
				sides[table " " seqno[node[n]]] = sides[table " " seqno[node[n]]] "/" substr(side, 2)
			}
			for (key in sides) if (index(substr(sides[key], 2), "/")) { split(key, part, " "); print substr(sides[key], 2), part[1], part[1] }
		}' "$1" | sort
}

advise_on_differences() {
	say "NOT confirmed: members have different documents at the same seqno:"
	say "$sides_found" | while read -r sides table _; do say "  $table: $(describe_sides "$sides")"; done
	say "Decide which side is right, and move the clients to it. Each node of the other side needs a reset, and then a full copy."
	say "Stop searchd on those nodes now: the next plan resets them." #[hosts]
}

# remaining_differences prints the differences in such a file, and the earlier ones that these do
# not refute. That takes one full checksum at one seqno from all members that were read then.
remaining_differences() {
	{ say "$open_differences" | sed -n 's/^./earlier &/p' && cat "$1"; } | awk '
		$1 == "earlier" { earlier[$2 " " $3]; next }
		$2 == "changing" { next }
		!($1 in members) { members[$1] = $2; readers[$2] = readers[$2] "," $1 }
		{ tables[$3]; digest[$1, $3] = $4 " " $5 " " $6 }
		END {
			for (table in tables) for (a in members) for (b in members)
				if (members[a] == members[b] && digest[a, table] != digest[b, table]) print table, substr(readers[members[a]], 2), table

			for (line in earlier) {
				split(line, field, " "); table = field[1]; count = split(field[2], read, ",")
				for (n = 1; n <= count; n++) {
					is_equal = members[read[n]] == members[read[1]] && digest[read[n], table] == digest[read[1], table]
					if (!is_equal || digest[read[n], table] !~ /full/) print line, table
				}
			}
		}'
}

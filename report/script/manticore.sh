
# Manticore Search.

# observe_server asks searchd. It keeps running without its clusters, and serves if any of them is primary.
# The size is that of the cluster that the plan is for. The tables are also those of other clusters that are as large.
observe_server() {
	if ! reply=$(limited 20 "$ask_sql" "SHOW STATUS LIKE 'cluster%'" 2>&1); then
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
	[ -n "$reason" ] || reason='searchd is in no cluster'
}

# table_digest prints the number of documents of a table, and a checksum of the sum of all IDs and of the
# last 1000 documents. Percolate tables and those with UUIDs may refuse the sum or the order.
table_digest() {
	documents=$(limited 600 "$ask_sql" "SELECT COUNT(*) FROM $1") || return
	checksum=$({
		limited 600 "$ask_sql" "SELECT SUM(id) FROM $1"
		limited 600 "$ask_sql" "SELECT * FROM $1 ORDER BY id DESC LIMIT 1000"
	} 2>/dev/null | cksum)
	printf ' %s (%s documents, checksum %s)' "$1" "${documents:-0}" "${checksum%% *}"
}

# content_digest describes the replicated tables, and the seqno at which it read them.
content_digest() {
	[ -n "${cluster_tables:-}" ] || return 0
	read_at=$position${other_positions:++$other_positions} digests=''
	for table in $(say "$cluster_tables" | tr , '\n' | LC_ALL=C sort); do
		digests=$digests$(table_digest "$table") || return
	done
	observe
	if [ "$position${other_positions:++$other_positions}" = "$read_at" ]; then say "seqno $read_at:$digests"; else say 'changing'; fi
}

show_content() {
	start_progress
	content=$(content_digest) || stop 1 "NOT confirmed: the tables of $self could not be read. $content"
	end_progress
	[ -z "$content" ] || say "Content of $self: $content" | tee -a "$state/contents"
}

# describe_bystanders adds the tables of the nodes that kept running: those that joined must equal them.
describe_bystanders() {
	for member in $me; do
		is_in "$member" "$bystanders" || continue
		locate "$member"
		observe
		if [ "$seen" = serving ]; then show_content; fi
	done
}

# compare_contents checks the "Content of" lines in a file: members only have to agree at equal seqnos.
compare_contents() {
	versions=$(sed -n 's/^Content of [^ ]*: //p' "$1" | sort -u)
	[ -z "$(say "$versions" | cut -d : -f 1 | sort | uniq -d)" ] ||
		replan "NOT confirmed: members have different documents at the same seqno. See the lines above."
	if [ "$versions" = changing ] || [ "$(say "$versions" | wc -l)" -gt 1 ]; then
		say "" "The tables of the members were NOT compared, because clients are writing. To compare them, pause the clients and run this script again."
	fi
}

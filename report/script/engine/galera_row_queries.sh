
# Galera: the queries that read the digests of one table, or of many small ones.

# read_buckets BUCKETS CONDITION reads the digests of $table.
read_buckets() {
	[ "$bytes" -lt 100000000 ] || [ "$(date +%s)" -ge $deadline ] || say "   reading $table_name ($(table_size))"
	ask_readers "$(define_reading "$1" "$2"); $(say "$table" | reading_statements)"
}

# define_reading BUCKETS CONDITION prints the statement that stores the template of a reading. In CONDITION, KEY stands for the hash of a row's key.
#
# The server composes the query, so names need no quoting here. Without a primary key, the row is the key.
# Generated columns follow from the others, and the text of a FLOAT has only six digits. MySQL 9.6 has no MD5().
define_reading() {
	database="_utf8 X'<d>'" relation="_utf8 X'<t>'"
	is_table="table_schema = $database AND table_name = $relation AND $identifier = '<d>.<t>'"
	column_hash="CONCAT('IFNULL(CRC32(', $(quoted_name column_name), IF(data_type = 'float', ' + 0e0', ''), '), -1)')"
	all_hashes="GROUP_CONCAT($column_hash ORDER BY ordinal_position)"
	key_hashes="GROUP_CONCAT(IF(column_key = 'PRI', $column_hash, NULL) ORDER BY ordinal_position)"

	template="SELECT SHA2(CONCAT_WS('/', its_engine, hashes, row_key), 256),
IF(its_engine = 'InnoDB', CONCAT('SELECT SQL_NO_CACHE ''rows'' AS lastwrite$$, ', row_key, ' % $1, COUNT(*), ',
'SUM(CAST(CONV(LEFT(SHA2(CONCAT_WS(''/'', ', hashes, '), 256), 15), 16, 10) AS UNSIGNED)) FROM ', $(quoted_name "$database"), '.', $(quoted_name "$relation"),
' WHERE ', REPLACE('$2', 'KEY', row_key), ' GROUP BY 2'), 'DO 0') INTO @definition, @read
FROM (SELECT (SELECT engine FROM information_schema.tables WHERE $is_table) AS its_engine, $all_hashes AS hashes,
CONCAT('CRC32(CONCAT_WS(''/'', ', IFNULL($key_hashes, $all_hashes), '))') AS row_key
FROM information_schema.columns WHERE $is_table AND extra NOT RLIKE 'VIRTUAL|STORED|PERSISTENT|ROW ') AS its_columns"
	say "SET @template = '$(say "$template" | sed "s/'/''/g")'"
}

# quoted_name prints the SQL that quotes the value of an expression as an identifier.
# shellcheck disable=SC2016 # the backticks are SQL
quoted_name() { say "CONCAT('\`', REPLACE($1, '\`', '\`\`'), '\`')"; }

# reading_statements prints those that read the tables whose identifiers are on standard input. The reply for each begins with its definition.
reading_statements() {
	while IFS=. read -r database relation; do
		say "SET @find = REPLACE(REPLACE(@template, '<d>', '$database'), '<t>', '$relation'); PREPARE s FROM @find; EXECUTE s;\
 SELECT 'rows', 'definition', 0, @definition; PREPARE s FROM @read; EXECUTE s"
	done | paste -s -d ';' -
}

# compare_small_tables reads many tables in one call for each node, and removes the equal ones from $rows/remaining.
# It proves no difference: a table that is unequal, or whose call fails, is read alone afterwards.
#
# A call has at most 256 MiB of tables of up to 16 MiB, and 90 KiB of statements: Linux limits one argument to 128 KiB.
compare_small_tables() {
	awk -v prefix="$rows/batch-" '
		$4 != "yes" || $2 > 16777216 { next }
		{ cost = 170 + length($3) }
		!batch || bytes + $2 > 268435456 || text + cost > 92160 { close(file); file = prefix (1000000 + ++batch); bytes = text = 0 }
		{ print >file; bytes += $2; text += cost }' "$rows/tables"

	: >"$rows/equal"
	for batch in "$rows"/batch-*; do
		if [ ! -f "$batch" ] || [ "$(wc -l <"$batch")" -le 1 ]; then continue; fi
		ask_readers "$(define_reading 1 TRUE); $(cut -d ' ' -f 3 "$batch" | reading_statements)" $((seconds / 2 + 1)) || {
			note_corruption # the time may be up before that table is read alone
			break
		}
		equal_in_batch "$batch" >>"$rows/equal"
	done

	while read -r _ _ table _ table_name; do table_is_equal; done <"$rows/equal"
	awk -v file="$rows/equal" 'BEGIN { while ((getline <file) > 0) is_equal[$3] } !($3 in is_equal)' "$rows/tables" >"$rows/remaining"
}

# equal_in_batch FILE prints its lines for the tables that all readers have returned alike.
# Replies are matched by their order, so each must have as many definitions as there are tables.
equal_in_batch() {
	for member in $readers; do sed "s/^/$member /" "$rows/reply-$member"; done | awk -v readers="$readers" -v file="$1" '
		$2 == "rows" && $3 == "definition" { count[$1]++ }
		$2 == "rows" { digest[$1, count[$1]] = digest[$1, count[$1]] "/" $3 ":" $4 ":" $5 }
		END {
			nodes = split(readers, node, " ")
			while ((getline line <file) > 0) listed[++tables] = line
			for (n = 1; n <= nodes; n++) if (count[node[n]] != tables) exit

			for (t = 1; t <= tables; t++) {
				unequal = 0
				for (n = 2; n <= nodes; n++) if (digest[node[n], t] != digest[node[1], t]) unequal = 1
				if (!unequal) print listed[t]
			}
		}'
}

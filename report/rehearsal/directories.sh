# These functions print a dump that has files for each table as SQL. They run in the work directory, on copies.

# sql_of_mydumper DIR defines all tables before any row, and all triggers after the rows, so that none of them fires.
# The system databases stay as the server has them.
sql_of_mydumper() {
	rm -f "$1"/mysql.* "$1"/mysql-schema-* "$1"/sys.* "$1"/sys-schema-* && decompress "$1" || return
	echo "SET NAMES utf8mb4, foreign_key_checks = 0;"
	cat "$1"/*-schema-create.sql || return

	for kind in sequence table rows post view triggers; do
		for creation in "$1"/*-schema-create.sql; do
			sql_of_kind "$creation" "$kind" || return
		done
	done

	rm "$1"/*-schema-create.sql
	! ls "$1"/*.sql >&2 2>/dev/null || ! echo "these files belong to no database of the dump" >&2
}

# sql_of_kind CREATION KIND removes the files that it has printed, so that none can be overlooked.
sql_of_kind() {
	printf '\nSET NAMES utf8mb4;\n'
	LC_ALL=C sed -n -E 's/^CREATE DATABASE [^`"]*(`([^`]|``)*`|"([^"]|"")*").*/USE \1;/p' "$1" | grep -a . || return

	prefix=${1%-schema-create.sql}
	for file in "$prefix".*.sql "$prefix"-schema-post.sql "$prefix"-schema-triggers.sql; do
		[ -f "$file" ] || continue
		case $2:$file in
		post:*-schema-post.sql | triggers:*-schema-triggers.sql) delimit_programs <"$file" ;;
		sequence:*-schema-sequence.sql | table:*-schema.sql | view:*-schema-view.sql) keep_values && note_types "$file" && define_in_utf8 <"$file" ;;
		rows:*-schema-post.sql | rows:*-schema-triggers.sql | rows:*-schema-view.sql) continue ;;
		rows:*) keep_values && refuse_masked "$prefix" "$file" && mark_addresses "$prefix" "$file" && locate_rows "${1%/*}" <"$file" ;;
		*) continue ;;
		esac && echo && rm "$file" || return
	done
}

# keep_values comes before each file, because mydumper 0.10 sets no SQL mode. By default, a server replaces an ID of 0.
keep_values() { echo "SET sql_mode = 'NO_AUTO_VALUE_ON_ZERO';"; }

# define_in_utf8 copies a definition, which a server prints in UTF-8 whatever the job asks for. Over a connection of another
# character set, the members of an ENUM, the defaults and the values of partitions would become other text.
define_in_utf8() {
	LC_ALL=C sed -e 's|^\(/[*]!40101 SET NAMES \)binary|\1utf8mb4|' \
		-e 's|^/[*]![0-9]* SET character_set_client = \(utf8[mb34]*\)|&, character_set_connection = \1|'
}

# note_types FILE marks a table whose ENUM or SET may have lost a member: a server prints a character of four bytes there as "?".
# It also marks one with a UUID or an IP address.
note_types() {
	! LC_ALL=C grep -aqE '^  .* (enum|set)[(].*[?]' "$1" || : >"${1%-schema.sql}.masked"
	! LC_ALL=C grep -aqE '^  .*. (uuid|inet[46])([ ,]|$)' "$1" || : >"${1%-schema.sql}.addresses"
}

# mark_addresses PREFIX FILE edits rows. As a binary string, the text of a UUID or an IP address would become NULL.
# No match begins within a value, where each quote is escaped. In other columns, such text keeps its bytes.
mark_addresses() {
	table=${2#"$1".} text='[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|[0-9a-f]*:[0-9a-f]*:[0-9a-f:.]*|[0-9]+([.][0-9]+){3}'
	[ -e "$1.${table%%.*}.addresses" ] || return 0
	LC_ALL=C sed -E "s/([(,])(\"($text)\"|'($text)')/\\1_ascii\\2/g" "$2" >"$2.marked" && mv "$2.marked" "$2"
}

# refuse_masked PREFIX FILE makes the load fail where it would empty such a value. Other files need the lax mode for an empty ENUM value.
refuse_masked() {
	table=${2#"$1".}
	if [ -e "$1.${table%%.*}.masked" ] && LC_ALL=C grep -aq "$(printf '[\360-\377]')" "$2"; then
		echo "SET sql_mode = 'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES,STRICT_ALL_TABLES';"
	fi
}

locate_rows() { LC_ALL=C sed "s,^LOAD DATA LOCAL INFILE '\\(.*[.]dat\\)[.a-z]*' ,LOAD DATA LOCAL INFILE '$1/\\1' ,"; }

# delimit_programs relies on the space that mydumper puts after a semicolon which ends a line within a program.
delimit_programs() {
	printf 'SET sql_mode = DEFAULT;\nDELIMITER //lastwrite//\n'
	LC_ALL=C sed 's,;$,\n//lastwrite//,' && printf '\nDELIMITER ;\n'
}

decompress() {
	for file in "$1"/*; do
		case $file in
		*.gz) gzip -d "$file" ;;
		*.zst) zstd -dq --rm "$file" ;;
		*.xz) xz -d "$file" ;;
		*.bz2) bzip2 -d "$file" ;;
		esac || return
	done
}

# The triggers of --tab and --dir follow their table in its file, from this line on.
triggers_start='^/[*]!50003 SET @saved_cs_client'

# sql_of_tab DIR DATABASE prints the tables and their rows, and then the triggers. It leaves the views to sql_of_views.
sql_of_tab() {
	decompress "$1" || return
	printf 'SET NAMES utf8mb4, foreign_key_checks = 0;\nCREATE DATABASE %s;\nUSE %s;\n' "$2" "$2"
	printf '%s\n' "$2" >"$1/database"

	number=0
	for file in "$1"/*.sql; do
		[ -f "${file%.sql}.txt" ] || continue
		number=$((number + 1)) # the name of the file must not become SQL
		refuse_backslashes "$file" && mv "${file%.sql}.txt" "$1/rows-$number" &&
			LC_ALL=C sed "\\,$triggers_start,,\$d" "$file" | define_in_utf8 && load_statement "$1/rows-$number" <"$file" &&
			LC_ALL=C sed -n "\\,$triggers_start,,\$p" "$file" >>"$1/triggers" && rm "$file" || return
	done
	[ ! -f "$1/triggers" ] || cat "$1/triggers"
}

# refuse_backslashes DEFINITION fails if a character of the rows may end with the byte of a backslash. The load would take it for an escape.
refuse_backslashes() {
	LC_ALL=C grep -aqE '(CHARSET=|CHARACTER SET )(sjis|cp932|gbk|gb18030|big5)' "$1" || return 0
	LC_ALL=C grep -aq "$(printf '[\201-\376][\134]')" "${1%.sql}.txt" || return 0
	printf '%s\n' "The text of ${1##*/} would be altered. Use an SQL dump, or load that table with its own CHARACTER SET." >&2
	return 1
}

# load_statement FILE reads a table's definition. The rows have all columns, also generated and invisible ones, and unconverted bytes.
# LOAD DATA LOCAL only warns of rows that do not fit, so a further statement fails then. An empty ENUM value has a warning of its own.
# Those are counted in the file, because in the table a value that did not fit is empty too.
load_statement() {
	LC_ALL=C awk -v file="$1" -v q="'" '
		/^.[*]!40103 SET TIME_ZONE=.[+]00:00/ { is_utc = 1 }
		table == "" && /^CREATE TABLE / && match($0, /`([^`]|``)*`/) { table = substr($0, RSTART, RLENGTH); is_inside = 1; next }
		/^[)]/ { is_inside = 0 }
		is_inside && match($0, /^  `([^`]|``)*` /) {
			column = substr($0, 3, RLENGTH - 3)
			type = substr($0, RLENGTH + 1)
			fields++
			if (type ~ /^[^\047]* GENERATED ALWAYS AS /) column = "@generated"
			else if (type ~ /^enum/ && type !~ /[(,]\047\047[,)]/) enum[++enums] = fields
			else if (type ~ /^(json|uuid|inet[46])/) { # they would take a binary string for their own bytes
				sets = sets (sets == "" ? " SET " : ", ") column " = CONVERT(@text" NR " USING utf8mb4)"
				column = "@text" NR
			}
			columns = columns (columns == "" ? "" : ", ") column
		}
		function count_empty(line, field, found, before, i, empty) {
			while (enums && (getline line <file) > 0) {
				gsub(/\\./, "x", line) # a backslash is left only before a line break within a value
				found = split(line "\t", field, "\t") - 1
				for (i = 1; i <= enums; i++) empty += enum[i] > before && enum[i] - before <= found && field[enum[i] - before] == ""
				before = line ~ /\\$/ ? before + found - 1 : 0
			}
			return sprintf("%.0f", empty)
		}
		END {
			if (table == "") exit 1
			print "SET NAMES utf8mb4, sql_notes = 0, sql_mode = " q "NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES" q ", time_zone = " (is_utc ? q "+00:00" q : "DEFAULT") ";"
			print "LOAD DATA LOCAL INFILE " q file q " INTO TABLE " table " CHARACTER SET binary (" columns ")" sets ";"
			print "SET @warnings = @@warning_count;"
			print "SET sql_mode = IF(@warnings > " count_empty() ", " q "the rows of the last table do not fit its columns" q ", @@sql_mode);"
		}'
}

# sql_of_views prints the views of all directories, each after those from which it reads.
sql_of_views() {
	set -- dump/*/*.sql
	[ -f "$1" ] || return 0

	LC_ALL=C awk '
		function reads(i, j) {
			if (index(query[i], database[j] "." name[j])) return 1
			return database[i] == database[j] && (index(query[i], "from " name[j]) || index(query[i], "join " name[j]) || index(query[i], "(" name[j] " "))
		}
		function show(i, j) {
			if (is_shown[i]++) return
			for (j = 1; j <= views; j++) if (name[j] != "" && reads(i, j)) show(j)
			printf "SET NAMES utf8mb4;\nUSE %s;\n%s", database[i], text[i]
		}
		FNR == 1 { file = FILENAME; sub(/[^\/]*$/, "database", file); getline database[++views] <file; close(file) }
		{ text[views] = text[views] $0 "\n" }
		/^.[*]!50001 VIEW / && match($0, /`([^`]|``)*`/) { name[views] = substr($0, RSTART, RLENGTH); query[views] = substr($0, RSTART + RLENGTH) }
		END { for (i = 1; i <= views; i++) show(i) }' "$@"
}

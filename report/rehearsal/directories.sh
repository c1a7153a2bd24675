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
		sequence:*-schema.sql) if is_sequence "$file"; then cat "$file"; else continue; fi ;;
		post:*-schema-post.sql | triggers:*-schema-triggers.sql) delimit_programs <"$file" ;;
		sequence:*-schema-sequence.sql | table:*-schema.sql | view:*-schema-view.sql) keep_values && note_addresses "$file" && define_in_utf8 <"$file" ;;
		rows:*-schema-post.sql | rows:*-schema-triggers.sql | rows:*-schema-view.sql) continue ;;
		rows:*) keep_values && mark_addresses "$file" && locate_rows "${1%/*}" <"$file" ;;
		*) continue ;;
		esac && echo && rm "$file" || return
	done
}

# is_sequence FILE is for mydumper 0.10, which writes a sequence as a table. The default of another table may need it.
is_sequence() { LC_ALL=C grep -aq '^) ENGINE=.* SEQUENCE=1' "$1"; }

# keep_values comes before each file, because mydumper 0.10 sets no SQL mode. By default, a server replaces an ID of 0 and an invalid date.
keep_values() { echo "SET sql_mode = 'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES';"; }

# define_in_utf8 copies a definition, which a server prints in UTF-8 whatever the job asks for. Over a connection of another
# character set, the members of an ENUM, the defaults and the values of partitions would become other text.
define_in_utf8() {
	LC_ALL=C sed -e 's|^\(/[*]!40101 SET NAMES \)binary|\1utf8mb4|' \
		-e 's|^/[*]![0-9]* SET character_set_client = \(utf8[mb34]*\)|&, character_set_connection = \1|'
}

# note_addresses FILE marks a table with a UUID or an IP address.
note_addresses() {
	! LC_ALL=C grep -aqE '^  .*. (uuid|inet[46])([ ,]|$)' "$1" || : >"${1%-schema.sql}.addresses"
}

# mark_addresses FILE edits rows. As a binary string, the text of a UUID or an IP address would become NULL.
# No match begins within a value, where each quote is escaped. In other columns, such text keeps its bytes.
mark_addresses() {
	table=${1%.sql} text='[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|[0-9a-f]*:[0-9a-f]*:[0-9a-f:.]*|[0-9]+([.][0-9]+){3}'
	until [ -e "$table.addresses" ]; do
		case ${table##*.} in *[!0-9]*) return 0 ;; esac
		table=${table%.*} # that was the number of a chunk
	done
	LC_ALL=C sed -E "s/([(,])(\"($text)\"|'($text)')/\\1_ascii\\2/g" "$1" >"$1.marked" && mv "$1.marked" "$1"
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

# keep_printed FILE replaces the saved output of a job with its sequences, which tables may need. They precede its programs.
# It keeps those for sql_of_functions.
keep_printed() {
	mkdir printed && mv "$1" printed/ && decompress printed &&
		LC_ALL=C sed -n -E '/^DELIMITER /q; /^(CREATE SEQUENCE |(DO|SELECT) SETVAL[(])`([^`]|``)*`[^`;]*;$/p' printed/* >>"${1%/*}/sequences" &&
		cat printed/* >>"${1%/*}/programs" && rm -r printed
}

# sql_of_tab DIR DATABASE prints the tables and their rows, and then the triggers. It leaves the views to sql_of_views.
sql_of_tab() {
	decompress "$1" || return
	printf 'SET NAMES utf8mb4, foreign_key_checks = 0;\nCREATE DATABASE %s;\nUSE %s;\n' "$2" "$2"
	printf '%s\n' "$2" >"$1/database"
	[ ! -f "$1/sequences" ] || cat "$1/sequences" || return

	number=0
	for file in "$1"/*.sql; do
		[ -f "${file%.sql}.txt" ] || continue
		number=$((number + 1)) # the name of the file must not become SQL
		mv "${file%.sql}.txt" "$1/rows-$number" &&
			LC_ALL=C sed "\\,$triggers_start,,\$d" "$file" | define_in_utf8 && load_statement "$1/rows-$number" <"$file" &&
			LC_ALL=C sed -n "\\,$triggers_start,,\$p" "$file" >>"$1/triggers" && rm "$file" || return
	done
	[ ! -f "$1/triggers" ] || cat "$1/triggers"
}

# load_statement FILE reads a table's definition. The rows have all columns, also generated and invisible ones, and unconverted bytes.
# LOAD DATA LOCAL only warns of rows that do not fit, so a further statement fails then. An empty ENUM value has a warning of its own.
# Those are counted in the file, because in the table a value that did not fit is empty too.
load_statement() {
	LC_ALL=C awk -v file="$1" -v q="'" -v keeps_nul="$(printf 'a\000b\n' | awk '{ print length($0) == 3 }')" "$escape_rows"'
		/^-- Server version/ && table == "" { escapes_bits = $0 !~ /MariaDB/ }
		/^.[*]!40103 SET TIME_ZONE=.[+]00:00/ { is_utc = 1 }
		table == "" && /^CREATE TABLE / && match($0, /`([^`]|``)*`/) { table = substr($0, RSTART, RLENGTH); is_inside = 1; next }
		is_inside && /^[)]/ { is_inside = 0; table_charset = charset_in($0) }
		is_inside && match($0, /^  `([^`]|``)*` /) {
			column = substr($0, 3, RLENGTH - 3)
			type = substr($0, RLENGTH + 1)
			types[++fields] = unquoted(type)
			if (types[fields] ~ / GENERATED ALWAYS AS /) column = "@generated"
			else if (type ~ /^enum/ && type !~ /[(,]\047\047[,)]/) is_enum[fields] = ++enums
			else if (type ~ /^(json|uuid|inet[46])/) { # they would take a binary string for their own bytes
				sets = sets (sets == "" ? " SET " : ", ") column " = CONVERT(@text" NR " USING utf8mb4)"
				column = "@text" NR
			}
			columns = columns (columns == "" ? "" : ", ") column
		}
		END {
			if (table == "") exit 1
			choose_syntax()
			if (has_nul && (enums || is_rewritten) && keeps_nul != 1) {
				print "This awk cannot read the rows of " table ", which have NUL bytes. Install gawk or mawk." >"/dev/stderr"
				exit 1
			}
			if (enums || is_rewritten) read_rows()

			label = table
			gsub(/[\047\\,]/, "?", label)
			misfit = "CONCAT(" q "the rows of " q ", DATABASE(), " q "." label " do not fit its columns" q ")"
			print "SET NAMES utf8mb4, sql_notes = 0, sql_mode = " q "NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES" q ", time_zone = " (is_utc ? q "+00:00" q : "DEFAULT") ";"
			print "LOAD DATA LOCAL INFILE " q file q " INTO TABLE " table " CHARACTER SET binary (" columns ")" sets ";"
			print "SET @warnings = @@warning_count;"
			printf "SET sql_mode = IF(@warnings > %.0f, %s, @@sql_mode);\n", empty_enums, misfit
		}' && { [ ! -e "$1.escaped" ] || mv "$1.escaped" "$1"; }
}

# escape_rows has the functions that give all values the escapes which LOAD DATA expects. The server has escaped nothing within a character
# of several bytes, and MariaDB nothing in a BIT value. lastwrite verify has split the rows by the same rules.
escape_rows='
	function unquoted(text) {
		gsub(/\047([^\047\\]|\\.)*\047|`[^`]*`/, "", text)
		return text
	}
	function charset_in(text) {
		text = unquoted(text)
		return match(text, / (CHARACTER SET |CHARSET=)[a-z0-9]+/) ? substr(text, RSTART, RLENGTH) : ""
	}
	function choose_syntax(i, bits, charset) {
		for (i = 1; i <= fields; i++) {
			bits = types[i] ~ /^bit/ ? substr(types[i], 5) + 0 : 0
			charset = charset_in(types[i]) != "" ? charset_in(types[i]) : table_charset
			if (types[i] !~ /^([a-z]*char|[a-z]*text|enum|set)([ (,]|$)/) charset = ""

			if (bits >= 4 && !escapes_bits) size[i] = int((bits + 7) / 8)
			if (charset ~ /(sjis|cp932)$/) pair[i] = "[\201-\237\340-\374]."
			if (charset ~ /(gbk|gb18030|big5)$/) pair[i] = "[\201-\376]."
			is_raw[i] = size[i] || charset ~ /(ucs2|utf16|utf16le|utf32)$/
			is_nullable[i] = types[i] !~ / NOT NULL/

			has_nul = has_nul || is_raw[i] || bits && !escapes_bits
			is_rewritten = is_rewritten || is_raw[i] || pair[i] != ""
		}
	}

	# escape takes the text up to a tab or a line break. It leaves a backslash at the end if the value has that separator too.
	function escape(text, i) {
		if (is_raw[i] && is_nullable[i] && !taken && text == "\\N") return text
		if (is_raw[i]) {
			taken += length(text) + 1
			gsub(/\\/, "&&", text)
			return taken <= size[i] ? text "\\" : text
		}
		if (pair[i] != "" && index(text, "\\")) {
			gsub(pair[i], "&\n", text)
			gsub(/\\\n/, "&&", text)
			gsub(/\n/, "", text)
		}
		return text
	}
	function ends_with_escape(text, at) {
		for (at = length(text); at > 0 && substr(text, at, 1) == "\\";) at--
		return (length(text) - at) % 2
	}
	function read_rows(line, piece, pieces, p, text, is_continued, i) {
		i = 1
		while ((getline line <file) > 0) {
			pieces = split(line "\t", piece, "\t") - 1
			for (p = 1; p <= pieces; p++) {
				text = is_rewritten ? escape(piece[p], i) : piece[p]
				if (is_rewritten) printf "%s%s", text, (p < pieces ? "\t" : "\n") >(file ".escaped")
				if (text == "" && !is_continued && is_enum[i]) empty_enums++

				is_continued = index(text, "\\") && ends_with_escape(text)
				if (!is_continued) {
					i = i % fields + 1
					taken = 0
				}
			}
		}
	}'

# sql_of_functions DIR prints those functions in the output of a job that a view calls, each with the settings that it had.
# The other programs are left to the operator, who first gives the database its character set.
sql_of_functions() {
	[ -f "$1/programs" ] || return 0
	LC_ALL=C awk -v programs="$1/programs" -v own="$1/" '
		function is_called(name) { return index(all_views, database "." name "(") || index(own_views, name "(") }
		BEGIN { getline database <(own "database") }
		FILENAME != programs {
			if (/^.[*]!50001 VIEW /) all_views = all_views $0
			if (/^.[*]!50001 VIEW / && index(FILENAME, own) == 1) own_views = own_views $0
			next
		}
		is_inside {
			if (is_wanted) print
			if ($0 != "DELIMITER ;") next
			if (is_wanted) print "SET NAMES utf8mb4, sql_mode = @lastwrite_mode;"
			is_inside = is_wanted = 0
		}
		/^USE `/ { is_of_other = $0 != "USE " database ";" }
		/^.[*]!50003 DROP FUNCTION / && match($0, /`([^`]|``)*`/) { is_wanted = !is_of_other && is_called(substr($0, RSTART, RLENGTH)) }
		/^.[*]!50003 SET (sql_mode|character_set_client|collation_connection) +=[^@;]*;$/ { setting[$3] = $0 }
		$0 == "DELIMITER ;;" {
			is_inside = 1
			if (!is_wanted) next
			printf "SET NAMES utf8mb4, @lastwrite_mode = @@sql_mode;\nUSE %s;\n", database
			for (variable in setting) print setting[variable]
			print
		}' dump/*/*.sql "$1/programs"
}

# sql_of_views prints the views of all directories, each after those from which it reads. It lists them in the file views.
sql_of_views() {
	set -- dump/*/*.sql
	[ -f "$1" ] || return 0

	echo "SELECT 'lastwrite-views';"
	for directory in dump/*; do
		sql_of_functions "$directory" || return
	done
	LC_ALL=C awk '
		function reads(i, j) {
			if (index(query[i], database[j] "." name[j])) return 1
			return database[i] == database[j] && (index(query[i], "from " name[j]) || index(query[i], "join " name[j]) || index(query[i], "(" name[j] " "))
		}
		function show(i, j) {
			if (is_shown[i]++) return
			for (j = 1; j <= views; j++) if (name[j] != "" && reads(i, j)) show(j)
			printf "SET NAMES utf8mb4;\nUSE %s;\n%s", database[i], text[i]
			print "SELECT \047lastwrite-view-done\047 AS progress;"
			print "  " database[i] "." name[i] >"views"
		}
		FNR == 1 { file = FILENAME; sub(/[^\/]*$/, "database", file); getline database[++views] <file; close(file) }
		{ text[views] = text[views] $0 "\n" }
		/^.[*]!50001 VIEW / && match($0, /`([^`]|``)*`/) { name[views] = substr($0, RSTART, RLENGTH); query[views] = substr($0, RSTART + RLENGTH) }
		END { for (i = 1; i <= views; i++) show(i) }' "$@"
}

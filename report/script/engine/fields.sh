
# Fields: what a run on a host or in a helper pod reports to its caller.
#
# They share the output with the messages. The caller decides by fields and exit statuses, and only shows the messages.

# report_field NAME VALUE prints one field for each line of the value.
report_field() {
	while IFS= read -r field_value; do say "@field $1 $field_value"; done <<END
$2
END
}

is_field() { case $1 in '@field '*) true ;; *) false ;; esac }

# field_in FILE NAME prints the values of a field, and nothing if it was not reported.
field_in() {
	[ -f "$1" ] || return 0
	while IFS= read -r field_line; do
		case $field_line in "@field $2 "*) say "${field_line#"@field $2 "}" ;; esac
	done <"$1"
}

without_fields() { sed '/^@field /d' "$1"; }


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

# read_field FILE NAME sets $field_values to those of a field, one on each line. It fails if that was not reported.
read_field() {
	field_values='' field_gap=''
	[ -f "$1" ] || return 1
	while IFS= read -r field_line; do
		case $field_line in "@field $2 "*) ;; *) continue ;; esac
		field_values=$field_values$field_gap${field_line#"@field $2 "} field_gap='
'
	done <"$1"
	[ -n "$field_gap" ]
}

field_in() { ! read_field "$1" "$2" || say "$field_values"; }

without_fields() { sed '/^@field /d' "$1"; }

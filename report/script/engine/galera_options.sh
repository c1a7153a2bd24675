
# MariaDB: letting the server judge its options.
#
# A Galera node notices an unknown option only after it has joined, and that abort erases its position.

# require_valid_options stops if the server of the located node would reject an option. It accuses none on a doubt.
require_valid_options() {
	[ "$seen" != serving ] && find_unit_program || return 0
	rejected=$(rejected_options)
	[ -n "$rejected" ] || return 0

	# The table mysql.plugin is not read, and a transfer can replace it. So an option counts only if no plugin on this host knows it.
	set --
	for plugin in "$(server_help 2>/dev/null | sed -n 's/^plugin-dir  *//p')"/*.so; do
		[ ! -f "$plugin" ] || set -- "$@" "--plugin-load-add=${plugin##*/}"
	done
	rejected=$(rejected_options --plugin-maturity=unknown "$@" | grep -xF -e "$rejected") || return 0

	failure=$(say "$self was not started, because its server rejects these options:" && describe_rejected_options)
	[ "$mode" = survey ] || failure=$(say "$failure" "Correct or remove them, then run this script again.")
	if [ "$phase" = untouched ] && [ -z "$stage" ]; then stop 1 "$failure"; fi
	stop_alone "$failure"
}

# find_unit_program sets $unit_program and $unit_user. It fails if the unit may name other option files or plugins than the default ones.
find_unit_program() {
	[ "$units" = "${units#*@}" ] || return 1
	unit=$(services | sed q)
	unit_start=$(unit_property "$unit" ExecStart) unit_user=$(unit_property "$unit" User)
	unit_program=$(say "$unit_start" | tr ' ' '\n' | sed 's/^path=//' | grep '^/.*/mariadbd$' | sed q)
	[ -x "$unit_program" ] || return 1

	{
		say "$unit_start" "$(unit_property "$unit" Environment)"
		systemctl show-environment
		systemctl show -p EnvironmentFiles "$unit" | sed 's/^[A-Za-z]*=//; s/ (ignore_errors=.*//' | while read -r file; do cat "$file"; done
	} 2>/dev/null | has_no_match -E -e '-defaults|plugin.dir|(MYSQL|MARIADB)_(HOME|GROUP_SUFFIX)'
}

# server_help lets the server read its options, as the user of its unit. With --help it ends before it loads the provider, a
# storage engine or its error log. It would still open the binary log's index, mysql.plugin and Aria's control file, and test
# the data directory with a file. The further options prevent that (MariaDB/server sql/mysqld.cc, init_server_components;
# traced with 10.11 and 11.8). No option precedes --help that could take it for a value.
server_help() (
	set -- "$unit_program" --verbose --help "$@" --skip-log-bin --skip-grant-tables --datadir=/dev/null/none --aria-log-dir-path=/dev/null/none
	[ -z "$unit_user" ] || set -- setpriv --reuid "$unit_user" --regid "$(id -g "$unit_user")" --init-groups "$@"
	cd / && env -i PATH="$PATH" timeout 30 "$@" </dev/null
)

# rejected_options prints the name of each, and the reason. It prints no value, which may be a password.
# The variables wsrep_provider_* exist only once the provider is loaded (measured with 11.8).
rejected_options() {
	if complaints=$(server_help "$@" 2>&1 >/dev/null); then return 0; fi
	say "$complaints" | sed -n -e '/\[ERROR]/!d' -e "/: unknown [a-z]* '-*wsrep.provider./d" \
		-e "s/.*: unknown variable '\([[:alnum:]_.-]*\).*/\1 is unknown/p" \
		-e "s/.*: unknown option '--\([[:alnum:]_.-]*\).*/\1 is unknown/p" \
		-e "s/.*: Error while setting value '.*' to '\([[:alnum:]_.-]*\)'.*/\1 has an invalid value/p" \
		-e "s/.*: option '--\([[:alnum:]_.-]*\)' \([a-z ]* an argument\).*/\1 \2/p"
}

describe_rejected_options() {
	default_files=$(server_help 2>/dev/null | sed -n '/^Default options are read/{n;p;}')
	say "$rejected" | while read -r name problem; do
		say "  $name $problem"
		pattern="^[[:space:]]*$(say "$name" | sed 's/[-_]/[-_]/g')[[:space:]]*([=#]|\$)"

		# Without its help text, the server has not named its files.
		for file in ${default_files:-/etc/my.cnf /etc/mysql/my.cnf}; do option_files "$file" 1; done | sort -u | while read -r file; do
			grep -inE -e "$pattern" "$file" | while IFS=: read -r line _; do say "    in $file, line $line"; done
		done
	done
}

# option_files FILE DEPTH prints a file, and those that it includes. The server follows ten levels.
option_files() (
	[ -f "$1" ] && [ "$2" -le 10 ] || exit 0
	say "$1"
	grep '^[[:space:]]*!include' "$1" | while read -r directive included; do
		if [ "$directive" = '!include' ]; then option_files "$included" $(($2 + 1)) && continue; fi
		for file in "${included%/}"/*.cnf; do option_files "$file" $(($2 + 1)); done
	done
)

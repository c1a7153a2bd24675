refuse() {
	printf 'load.sh: %s. Nothing was changed\n' "$*" >&2
	exit 4
}

root() { "$@"; }

clean_up() { cd / && chmod -R u+rwX "$work" && rm -rf "$work"; }

# require_server fails if the load would add to existing tables, or if the logs would change other databases a second time.
require_server() {
	present=$("$client" "$@" -NB -e "$obstacles_sql") || refuse "the server cannot be asked"
	[ -z "$present" ] || refuse "$obstacle: $(printf '%s' "$present" | tr -s '\000-\037\177' ' ')"

	missing=$("$client" "$@" -NB -e "${missing_definers_sql:-DO 0}") || refuse "the server cannot be asked"
	[ -z "$missing" ] || refuse "views need these definers; first create them with their privileges: $(printf '%s' "$missing" | tr -s '\000-\037\177' ' ')"

	[ "$("$client" "$@" -NB -e 'SELECT @@local_infile')" = 1 ] || [ -z "$(find dump -name 'rows-*' -o -name '*.dat')" ] ||
		refuse "the rows need LOAD DATA LOCAL. Run SET GLOBAL local_infile = ON"
}

# explain_failure knows that nothing follows the views of --tab and --dir.
explain_failure() {
	if grep -q lastwrite-views output; then
		echo "FAILED: all tables, rows and triggers are loaded, but the server refuses that statement. These views are missing:"
		tail -n "+$(($(grep -c '^lastwrite-view-done$' output) + 1))" views | tr '\000-\011\013-\037\177' ' '
		echo "Remove the cause. If that is a missing function, load the output of the job, or create the function. Then run for each view, in that order:"
		echo "  $client DATABASE < DIRECTORY/VIEW.sql"
	else
		echo "FAILED: the load has stopped at that statement, and its databases are incomplete. Drop them before you try again."
	fi
}

main() {
	for option; do
		case $option in --help | '-?' | -I | --version | -V | --print-defaults) # the client would print that in place of an answer
			echo "usage: sh load.sh [CLIENT_OPTION...]"
			exit 4
			;;
		esac
	done

	command -v "$client" >/dev/null || client=mysql
	for program in "$client" tar $programs; do
		command -v "$program" >/dev/null || refuse "$program is not installed, or not in PATH"
	done

	umask 077
	work=$(mktemp -d "$(cd "${TMPDIR:-/var/tmp}" && pwd)/lastwrite-load.XXXXXX") || refuse "no work directory can be created"
	trap clean_up EXIT
	trap 'exit 130' HUP INT TERM

	cd "$work" && touch checked && (cd "$origin" && copy_backup) && prepare_copy >/dev/null ||
		refuse "the dump cannot be copied to $work, or not be turned into SQL"
	require_server "$@"

	# shellcheck disable=SC2086 # a list of options
	if ! "$client" "$@" $client_options <replay.sql >output; then
		explain_failure
		exit 1
	fi
	printf 'OK: the server has the dump, up to %s.\n' "$point"
}

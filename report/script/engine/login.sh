
# Servers without a unit. They get the user and the environment of this script.

# require_login_user stops unless this script runs as the user that may start the located node.
require_login_user() {
	[ "$mode" = go ] || [ "$mode" = survey ] || return 0
	if [ -d "$data" ]; then
		[ "$(find "$data/." -prune -user "$(id -u)")" = "$data/." ] ||
			stop 1 "Nothing was done: $(id -un) does not own $data. Run this script as the user that runs the server of $self."
	elif ! [ "$(id -u)" -gt 0 ]; then
		stop 1 "Nothing was done: run this script as the user that is to run the server of $self, not as root."
	fi
	for program in mysqld mysqladmin mysql; do
		command -v "$program" >/dev/null || stop 1 "Nothing was done: $program is not in the PATH of $(id -un) on $self. Add it in ~/.profile."
	done
}

# observe_processes takes any process that has a file of the data directory open for the server.
observe_processes() {
	seen=down reason='no process uses the data directory'
	listed=$(list_users) || query_failed 'ls -l /proc/*/fd'
	[ -z "$listed" ] || seen=running reason="the data directory is open in process ${listed% }"
}

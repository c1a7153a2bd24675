
# The password of the database.

refuses_login() { case $1 in *'ERROR 1045'* | *'ERROR 1698'*) true ;; *) false ;; esac }

# ask_password NAMES reads the password from the terminal. It fails without an answer.
ask_password() {
	[ "$yes" = no ] && [ -t 3 ] && [ -t 1 ] || return 1
	stty -echo <&3
	printf '%s ' "   The server of $1 rejects the login. Password of the database user root (Enter to stop):" #[galera]
	printf '%s ' "   The server of $1 rejects the login. Password of the database user (Enter to stop):" #[!galera]
	IFS= read -r MYSQL_PWD <&3
	stty echo <&3
	say ""
	export MYSQL_PWD
	[ -n "$MYSQL_PWD" ]
}

# allow_for_setup pauses if a refusal may pass, for two minutes in all. On a joiner's empty volume, the image first runs a
# temporary server that has no accounts yet (MariaDB/mariadb-docker docker-entrypoint.sh, docker_mariadb_init).
# shellcheck disable=SC2031 # locate has set it
allow_for_setup() {
	[ -n "$server" ] && [ "$protocol.$phase" = galera.started ] && [ "$which" != "$base" ] && [ "$refusals" -lt 60 ] || return 1
	refusals=$((refusals + 1))
	sleep 2
}

# query_status SQL sets $reply and $query_result.
query_status() {
	refusals=0
	while
		reply=$(limited 20 "$ask_sql" "$1" 2>&1)
		query_result=$?
		refuses_login "$reply" && { allow_for_setup || ask_password "$self"; }
	do :; done
	require_login "$reply"
}

# require_login stops if a client's message says that it was refused: waiting does not help.
require_login() {
	refuses_login "$1" || return 0
	remedy='Put the root password into the [client] section of ~/.my.cnf, or export it (this also works with --ssh):' #[galera]
	remedy='Put the user and the password into the [client] section of ~/.my.cnf, or export the password:' #[!galera]
	[ -z "$server" ] || remedy='Export the root password. This script passes it to the client in the container:' #[galera]
	refusal="The server of $self rejects the login: $(say "$1" | grep ERROR | head -n 1)
$remedy
read -r MYSQL_PWD; export MYSQL_PWD"

	if [ -n "$stage" ] || [ "$mode" = survey ]; then stop 9 "$refusal"; fi # --ssh asks for it, and repeats the step
	stop 1 "$refusal; $again"
}

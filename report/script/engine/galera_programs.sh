
# Galera: the programs that a start and a state transfer need.

# require_galera_programs covers MariaDB's unit. Since 12.3, an upgrade can leave it without the scripts for Galera.
require_galera_programs() {
	case $protocol.$units in galera.mariadb*) ;; *) return 0 ;; esac
	[ "$needs_start_scripts$needs_sst_script" != nono ] || return 0
	server_options=$(my_print_defaults --mysqld 2>/dev/null)
	method=$(option_in "$server_options" wsrep.sst.method || say rsync)

	needed=''
	[ $needs_start_scripts = no ] || needed='galera_new_cluster galera_recovery'
	[ $needs_sst_script = no ] || [ "$method" = skip ] || needed="$needed wsrep_sst_$method"
	for program in $needed; do
		find_program "$program" >/dev/null || stop 1 "Nothing was done: $self has no $program.
Install the package mariadb-server-galera (RPM: MariaDB-server-galera) on every node."
	done

	if [ "$needs_sst_script.$method" = yes.rsync ] && ! find_program stunnel >/dev/null && wants_stunnel; then
		stop 1 "Nothing was done: $self has TLS options and no stunnel, so a state transfer would abort.
Install stunnel (Debian: stunnel4) on every node. To transfer without encryption, set ssl-mode=DISABLED in [sst] instead."
	fi
}

# option_in OPTIONS NAME prints the last value of an option, and fails without one.
option_in() { say "$1" | sed -n "s/^--\(loose.\)*$2=//p" | tail -n 1 | grep .; }

# find_program also looks below basedir, as the server does.
find_program() {
	command -v "$(option_in "$server_options" basedir || say /usr)/bin/$1" || command -v "$1"
}

# wants_stunnel follows SSLMODE in MariaDB's scripts/wsrep_sst_rsync.sh. Its older versions do without encryption instead.
wants_stunnel() (
	grep -qs "but the 'stunnel'" "$(find_program wsrep_sst_rsync)" || exit
	tls_options=$(my_print_defaults sst 2>/dev/null; say "$server_options")
	case $(option_in "$tls_options" ssl.mode) in [Dd]*) exit 1 ;; ?*) exit 0 ;; esac
	option_in "$tls_options" '\(ssl.\|t\)ca' >/dev/null && exit
	option_in "$tls_options" '\(ssl.\|t\)cert' >/dev/null && option_in "$tls_options" '\(ssl.\|t\)key' >/dev/null
)

package clusters

import "strings"

const (
	bitnamiTag     = "real-mariadb-galera:1"
	bitnamiScripts = "opt/bitnami/scripts/mariadb-galera/"

	// bitnamiStart has the behaviour of Bitnami's image that matters in a recovery. The comments name the functions of
	// bitnami/containers bitnami/mariadb-galera/12.3/debian-12/rootfs/opt/bitnami/scripts/libmariadbgalera.sh.
	bitnamiStart = `#!/bin/sh -e
volume=/bitnami/mariadb conf=/opt/bitnami/mariadb/conf
data=$volume/data
is_yes() { echo "$1" | grep -qixE 'yes|true|1'; }

# has_galera_cluster_other_nodes: a name counts if it resolves, at the second attempt too.
finds_peer() {
	for attempt in 1 2; do
		for peer in $(echo "${MARIADB_GALERA_CLUSTER_ADDRESS#*://}" | tr , ' '); do
			if getent ahostsv4 "${peer%:*}" | grep -qvwF "$(hostname -i)"; then return 0; fi
		done
		sleep 2
	done
	return 1
}

# get_galera_cluster_bootstrap_value, and mysql_galera_update_custom_config, which never writes an empty address.
bootstraps=no
if is_yes "$MARIADB_GALERA_CLUSTER_BOOTSTRAP"; then
	bootstraps=yes
elif finds_peer; then
	sed -i "s|^wsrep_cluster_address=.*|wsrep_cluster_address=$MARIADB_GALERA_CLUSTER_ADDRESS|" $conf/my.cnf
elif [ ! -e $volume/.bootstrap/done ]; then
	bootstraps=yes
fi

# mysql_initialize
mkdir -p $data $volume/.bootstrap
[ ! -f $conf/my_custom.cnf ] || cat $conf/my_custom.cnf >$conf/bitnami/my_custom.cnf
if [ $bootstraps = yes ] && [ -e $data/mysql ]; then
	if is_yes "$MARIADB_GALERA_FORCE_SAFETOBOOTSTRAP"; then sed -i '/^safe_to_bootstrap/s/0/1/' $data/grastate.dat; fi
	grep -q '^safe_to_bootstrap: 1' $data/grastate.dat || { echo 'ERROR: this node is not safe to bootstrap from'; exit 1; }
elif [ $bootstraps = yes ]; then
	rm -rf $data/*
	mariadb-install-db --defaults-file=$conf/my.cnf --wsrep-on=OFF --skip-test-db --auth-root-authentication-method=normal >/dev/null
	printf '%s\n' 'FLUSH PRIVILEGES;' "SET PASSWORD FOR root@localhost = PASSWORD('$MARIADB_ROOT_PASSWORD');" |
		mariadbd --defaults-file=$conf/my.cnf --bootstrap --wsrep-on=OFF
fi
touch $volume/.bootstrap/done
exec mariadbd --defaults-file=$conf/my.cnf --wsrep-node-name="$(hostname)" --wsrep-node-address="$(hostname -i)" $MARIADB_EXTRA_FLAGS "$@"
`
)

// bitnamiImage runs the server as user 1001 of group 0, in directories that belong to root.
func bitnamiImage(suite string) image {
	const conf = "opt/bitnami/mariadb/conf/"
	options := strings.Replace(galeraOptions, "= rsync", "= mariabackup", 1) + "wsrep_cluster_address=gcomm://\ndatadir = /bitnami/mariadb/data\n" +
		"innodb_use_native_aio = OFF\nskip_name_resolve = ON\n!include /" + conf + "bitnami/my_custom.cnf\n"
	return image{
		tag:  bitnamiTag,
		root: NewGalera(suite).Root,
		files: map[string]string{
			"bitnami/mariadb/": "", "bitnami/mariadb/data/": "", "run/mysqld/": "", conf: "", conf + "bitnami/": "",
			conf + "my.cnf":                  options,
			bitnamiScripts + "entrypoint.sh": "#!/bin/sh -e\ntouch /" + conf + "bitnami/my_custom.cnf\nexec \"$@\"\n",
			bitnamiScripts + "run.sh":        bitnamiStart,
		},
		config: map[string]any{"User": "1001", "Entrypoint": []string{"/" + bitnamiScripts + "entrypoint.sh"}, "Cmd": []string{"/" + bitnamiScripts + "run.sh"}},
	}
}

//go:build trials

package life

import (
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"maps"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost/clusters"
	"github.com/lastwrite/lastwrite/kit/lists"
)

const (
	galeraPassword = "trial-secret"

	// galeraSizes keep copies small and starts fast.
	galeraSizes = `innodb_log_file_size = 8M
innodb_log_buffer_size = 2M
innodb_buffer_pool_size = 16M
aria_pagecache_buffer_size = 1M
key_buffer_size = 64K
`
	// galeraOptions follows the comments of the package's 60-galera.cnf.
	galeraOptions = `[galera]
wsrep_on = ON
wsrep_provider = /usr/lib/galera/libgalera_smm.so
wsrep_provider_options = "%s"
wsrep_cluster_name = shop
wsrep_cluster_address = gcomm://%s
wsrep_node_address = %s
binlog_format = row
innodb_autoinc_lock_mode = 2
bind-address = 0.0.0.0
`
	// redHatDropIn makes Debian's unit start the server as Red Hat's does: without a recovery of the position.
	redHatDropIn = `[Service]
ExecStartPre=
ExecStartPre=+/usr/bin/install -d -o mysql /run/mysqld
ExecStart=
ExecStart=/usr/sbin/mariadbd --basedir=/usr $MYSQLD_OPTS $_WSREP_NEW_CLUSTER
ExecStartPost=
`
	keyFile      = "/etc/trial-keys"
	errorLogFile = "log_error = /var/log/mysql/error.log\n"
	pidInData    = "pid_file = /var/lib/mysql/mariadb.pid\n"
)

// traitOptions has the server options of the traits. A deployer's are those that bear on a recovery, apart from sizes and the dimensions.
var traitOptions = map[trait]string{
	binlogInData:    "log_bin = mysql-bin\n",
	binlogElsewhere: "log_bin = /var/log/mysql/mysql-bin.log\n",

	losesPageCache:    "innodb_log_file_size = 4M\nlog_slave_updates = ON\n",
	noUndoTablespaces: "innodb_undo_tablespaces = 0\n",
	encrypted:         "plugin_load_add = file_key_management\nfile_key_management_filename = " + keyFile + "\ninnodb_encrypt_tables = ON\ninnodb_encrypt_log = ON\n",

	// openstack/kolla-ansible ansible/roles/mariadb/templates/galera.cnf.j2
	byKolla: errorLogFile + pidInData + "wsrep_slave_threads = 4\nexpire_logs_days = 14\ncharacter_set_server = utf8\ncollation_server = utf8_general_ci\n",
	// openstack/openstack-ansible-galera_server templates/my.cnf.j2
	byOpenStackAnsible: "log_slave_updates = 1\nexpire_logs_days = 7\ninnodb_flush_method = O_DIRECT\ninnodb_flush_log_at_trx_commit = 1\n",
	// mariadb-operator/mariadb-operator pkg/galera/config/config.go
	byMariaDBOperator: "default_storage_engine = InnoDB\n",
	// openstack-k8s-operators/mariadb-operator templates/galera/config/galera.cnf.in
	byOpenStackOperator: errorLogFile + pidInData + "innodb_flush_log_at_trx_commit = 1\ninnodb_strict_mode = OFF\nskip_name_resolve = 1\n",
	// bitnami/charts bitnami/mariadb-galera/values.yaml
	byBitnamiChart: errorLogFile + "wsrep_slave_threads = 4\ninnodb_flush_log_at_trx_commit = 2\nsync_binlog = 0\n" +
		"innodb_flush_method = O_DIRECT\nmyisam_recover_options = FORCE,BACKUP\nquery_cache_type = 1\n",
}

// providerOptions has the sources of traitOptions.
func (g *galera) providerOptions(h *host) string {
	options := "gcache.size=2M"
	switch {
	case g.site.has(byKolla), g.site.has(byMariaDBOperator):
		options += fmt.Sprintf(";gmcast.listen_addr=%s://%s:4567;ist.recv_addr=%[2]s:4568", g.scheme(), h.Address)
	case g.site.has(byOpenStackOperator):
		options += ";gcache.recover=no;pc.wait_prim_timeout=PT5S"
	}

	if g.site.has(tlsAccess) {
		options += fmt.Sprintf(";socket.ssl_ca=%[1]s/cert.pem;socket.ssl_cert=%[1]s/cert.pem;socket.ssl_key=%[1]s/key.pem", g.optionDir())
	}
	return options
}

func (g *galera) scheme() string {
	if g.site.has(tlsAccess) {
		return "ssl"
	}
	return "tcp"
}

// optionDir has the same path in a container and on its host.
func (g *galera) optionDir() string {
	switch {
	case g.site.has(redHatUnit):
		return "/etc/my.cnf.d"
	case g.site.has(inContainer):
		return "/etc/mysql/conf.d"
	}
	return "/etc/mysql/mariadb.conf.d"
}

func (g *galera) dataDir() string {
	if g.site.has(inContainer) {
		return "/var/lib/docker/volumes/db/_data"
	}
	return "/var/lib/mysql"
}

func (g *galera) filesWithLogs() []string {
	return []string{g.dataDir() + "*", "/etc/mysql", "/etc/my.cnf*", "/var/log/mysql", "/var/log/journal", "/var/lib/docker/containers"}
}

func (g *galera) password() string {
	if g.site.has(passwordAccess) || g.site.has(tlsAccess) {
		return galeraPassword
	}
	return ""
}

// accounts returns the statements that give root the site's kind of access.
func (g *galera) accounts() string {
	if g.password() != "" {
		return "ALTER USER root@localhost IDENTIFIED BY '" + galeraPassword + "'"
	}
	return "ALTER USER root@localhost IDENTIFIED VIA unix_socket; GRANT ALL ON *.* TO mysql@localhost IDENTIFIED VIA unix_socket"
}

// siteFiles returns the files of a new host. They describe a standalone server.
func (g *galera) siteFiles() map[string]string {
	dir := g.optionDir()
	files := map[string]string{"/usr/local/bin/sync": "#!/bin/sh\n"} // the SST script would flush every disk of the machine
	if g.site.has(losesPageCache) {                                  // such a host needs its sync, which flushes only its own disk
		files = map[string]string{"/etc/mysql/debian-start": "#!/bin/sh\n"} // it would check all tables after each start
	}
	if g.site.has(encrypted) {
		files[keyFile] = "1;" + strings.Repeat("5a", 32) + "\n"
	}

	options := "[mysqld]\n" + galeraSizes
	for _, t := range g.site {
		options += traitOptions[t]
	}

	// Without a certificate, every start spends a second on a key of its own.
	maps.Copy(files, g.certificateFiles())
	options += fmt.Sprintf("ssl_cert = %[1]s/cert.pem\nssl_key = %[1]s/key.pem\n", dir)
	if g.site.has(tlsAccess) {
		options += "ssl_ca = " + dir + "/cert.pem\nrequire_secure_transport = ON\n"
	}
	options += "[sst]\nssl-mode = DISABLED\n" // rsync would need stunnel
	files[dir+"/80-site.cnf"] = options

	if g.password() != "" && !g.site.has(inContainer) {
		login := "[client]\nuser = root\npassword = " + galeraPassword + "\n"
		files["/root/.my.cnf"], files["/etc/mysql/debian.cnf"] = login, login
	}
	if g.site.has(redHatUnit) {
		files["/etc/my.cnf"] = "[mysqld]\ndatadir = /var/lib/mysql\n!includedir " + dir + "\n"
		files["/etc/systemd/system/mariadb.service.d/red-hat.conf"] = redHatDropIn
	}
	return files
}

// certificateFiles returns a self-signed certificate and its key, which all members share.
func (g *galera) certificateFiles() map[string]string {
	key, err := rsa.GenerateKey(rand.Reader, 2048)
	require.NoError(g, err)

	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: "shop"}, NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().AddDate(1, 0, 0),
		IsCA: true, BasicConstraintsValid: true,
	}
	certificate, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	require.NoError(g, err)

	encode := func(kind string, content []byte) string {
		return string(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: content}))
	}
	return map[string]string{
		g.optionDir() + "/cert.pem": encode("CERTIFICATE", certificate),
		g.optionDir() + "/key.pem":  encode("RSA PRIVATE KEY", x509.MarshalPKCS1PrivateKey(key)),
	}
}

// configure writes the list of the present members to hosts.
func (g *galera) configure(hosts ...*host) {
	more := ""
	if g.site.has(mixedData) {
		more += "wsrep_mode = REPLICATE_MYISAM\n"
	}
	if g.site.has(byMariabackup) {
		login := "mysql:"
		if g.password() != "" {
			login = "root:" + galeraPassword
		}
		more += "wsrep_sst_method = mariabackup\nwsrep_sst_auth = " + login + "\n"
	}

	addresses := strings.Join(lists.Map(g.members, func(h *host) string { return h.Address }), ",")
	for _, h := range hosts {
		options := fmt.Sprintf(galeraOptions, g.providerOptions(h), addresses, h.Address) + more
		require.NoError(g, h.WriteFiles(map[string]string{g.optionDir() + "/60-galera.cnf": options}))
	}
}

// addArbitrator runs garbd under Debian's unit. The nodes list its address from their next start on.
func (g *galera) addArbitrator() {
	addresses := lists.Map(g.members, func(h *host) string { return h.Address + ":4567" })
	h := g.addAuxiliary(map[string]string{"/etc/default/garb": fmt.Sprintf("GALERA_NODES=%q\nGALERA_GROUP=shop\n", strings.Join(addresses, " "))})
	for _, node := range g.members {
		option := "[mysqld]\nwsrep_cluster_address = gcomm://" + strings.Join(addresses, ",") + "," + h.Address + "\n"
		require.NoError(g, node.WriteFiles(map[string]string{g.optionDir() + "/82-arbitrator.cnf": option}))
	}
	g.on(h, "systemctl start garb")
	require.NoError(g, g.awaitSize(time.Minute, g.members, len(g.members)+1))
}

// markBooted tells startAtBoot that a host has not booted since. A boot empties /run.
const markBooted = "touch /run/trial-booted"

// prepareHost leaves a server that can start, with an empty data directory.
func (g *galera) prepareHost(h *host) error {
	if g.site.has(inContainer) {
		if err := g.cluster.InstallPlainImage(g.ctx, h); err != nil {
			return err
		}
		// The directory mysql keeps the entrypoint from creating a database that an SST would replace.
		return h.Run(g.ctx, markBooted, "install -d -o 999 -g 999 /var/log/mysql", g.createContainer(""), "mkdir "+g.dataDir()+"/mysql")
	}

	// Every host has the package's data directory from the shared root file system.
	script := "systemctl stop 'mariadb*.socket'; rm -rf /var/lib/mysql && " +
		"install -d -m 700 -o mysql -g mysql /var/lib/mysql && install -d -m 2750 -o mysql -g adm /var/log/mysql"
	if g.site.has(redHatUnit) {
		script += " && rm -rf /etc/mysql"
	}
	return h.Run(g.ctx, markBooted, script)
}

// containerOptions are those of every container with the node's files.
func (g *galera) containerOptions() string {
	options := "--network host --volume db:/var/lib/mysql --volume /var/log/mysql:/var/log/mysql --volume " + g.optionDir() + ":" + g.optionDir() + ":ro"
	if g.password() != "" {
		options += " --env MARIADB_ROOT_PASSWORD=" + galeraPassword
	}
	return options + " " + clusters.PlainImage
}

// createContainer returns the command that replaces the stopped container of a host.
func (g *galera) createContainer(serverOptions string) string {
	policy := "no"
	if g.site.has(startsAtBoot) {
		policy = "unless-stopped"
	}
	return fmt.Sprintf("docker rm --force db && docker create --name db --restart %s %s mariadbd %s", policy, g.containerOptions(), serverOptions)
}

// initialStart returns the command that creates a database and starts its server.
func (g *galera) initialStart() string {
	if g.site.has(inContainer) {
		return "rmdir " + g.dataDir() + "/mysql && docker start db"
	}
	return "mariadb-install-db --skip-test-db --user=mysql && systemctl start mariadb"
}

func (g *galera) startCommand() string {
	if g.site.has(inContainer) {
		return "docker start db"
	}
	return "systemctl start mariadb"
}

// besideServer returns the command that runs the server's tools, which log in as root.
func (g *galera) besideServer(script string) string {
	if g.site.has(inContainer) {
		return "docker exec --env MYSQL_PWD=" + g.password() + " db sh -c '" + script + "'"
	}
	return script
}

// bootstrap starts a new cluster on a host, and waits until it serves.
func (g *galera) bootstrap(h *host) error {
	command := "galera_new_cluster"
	if g.site.has(inContainer) {
		command = g.createContainer("--wsrep-new-cluster") + " && docker start db"
	}
	if _, err := g.enter(h, command); err != nil {
		return err
	}
	return g.awaitService([]*host{h})
}

// endBootstrap replaces a container that would bootstrap at every start.
func (g *galera) endBootstrap(h *host, members []*host) error {
	if !g.site.has(inContainer) {
		return nil
	}
	if err := g.enterOnAll([]*host{h}, stopContainer, g.createContainer("")+" && docker start db"); err != nil {
		return err
	}
	return g.awaitService(members)
}

const stopContainer = "docker stop --time 120 db"

func (g *galera) stopServer(h *host) error {
	if g.site.has(inContainer) {
		return h.Run(g.ctx, stopContainer)
	}
	return g.life.stopServer(h)
}

func (g *galera) killServers(hosts []*host) error {
	if g.site.has(inContainer) {
		return testhost.Each(hosts, func(h *host) error { return h.Run(g.ctx, "docker kill db") })
	}
	return g.life.killServers(hosts)
}

// keepDown tells Docker, before it starts, that the container was stopped by hand.
func (g *galera) keepDown(hosts []*host) {
	scripts := []string{markBooted}
	if g.site.has(inContainer) {
		scripts = append(scripts, `sed -i 's/\("HasBeenManuallyStopped":\)false/\1true/' /var/lib/docker/containers/*/config.v2.json`, "systemctl start docker.service")
	}
	require.NoError(g, testhost.Each(hosts, func(h *host) error { return h.Run(g.ctx, scripts...) }))
}

// arrivalTime is how long after a boot the operator arrives. A start that finds no cluster has given up by then.
const arrivalTime = 45 * time.Second

func (g *galera) startAtBoot() {
	booted := lists.Where(g.members, func(h *host) bool { return h.Run(g.ctx, "[ ! -e /run/trial-booted ]") == nil })
	if len(booted) == 0 || !g.site.has(startsAtBoot) {
		g.keepDown(booted)
		return
	}

	start := "systemctl start --no-block mariadb"
	if g.site.has(inContainer) {
		start = "systemctl start docker.service"
	}
	g.notef("%v start their servers at boot", names(booted))
	g.count("galera: outages with starts at boot")
	require.NoError(g, testhost.Each(booted, func(h *host) error { return h.Run(g.ctx, markBooted, start) }))

	if g.awaitWithin(arrivalTime, g.members) == nil {
		g.notef("the cluster has come back by itself")
		g.count("galera: outages with starts at boot, after which all served")
	}
	g.noteZeroUUID()
}

// noteZeroUUID counts an outage after which servers have formed a cluster without their positions.
func (g *galera) noteZeroUUID() {
	const status = "SHOW GLOBAL STATUS WHERE Variable_name IN ('wsrep_cluster_state_uuid', 'wsrep_cluster_status')"
	for _, h := range g.runningMembers() {
		rows, _ := g.query(g.ctx, h, status) // a server that has ended meanwhile is in no cluster
		if strings.Join(rows, " ") == "wsrep_cluster_state_uuid\t"+zeroUUID+" wsrep_cluster_status\tPrimary" {
			g.known = "the servers came back under the zero UUID"
			g.notef("%s", g.known)
			g.count("galera: outages after which " + g.known)
			return
		}
	}
}

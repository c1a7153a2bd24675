//go:build trials

package deaths

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// installCertificate gives all hosts one self-signed certificate for replication, which is valid until a date.
func (d *desk) installCertificate(notAfter string) {
	d.must(0, "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=galera -not_before 20200101000000Z -not_after "+notAfter+
		" -keyout key.pem -out cert.pem 2>/dev/null")
	for _, host := range d.machines {
		d.must(0, "tar -c key.pem cert.pem | ssh "+host+" 'sudo tar -C /etc/mysql -x && sudo chown mysql /etc/mysql/*.pem'")
	}
}

// TestExpiredCertificate recovers a cluster in which only a joiner has logged the expired certificate of all nodes.
// The operator renews the files when the script asks for that, and does nothing else.
func TestExpiredCertificate(t *testing.T) {
	if !*deaths {
		t.Skip("clusters of real hosts die only with -deaths")
	}
	d := newDesk(t, "dead-galera trixie", func(h hosts) { h.addSSH("openssl"); h.boot(nil) }, 3)
	defer d.logJournalsOnFailure()

	d.run("load", "1")
	for _, host := range []string{"node3", "node2", "node1"} {
		d.run("stop", host)
	}
	d.installCertificate("20210101000000Z")
	const tls = "socket.ssl_key=/etc/mysql/key.pem;socket.ssl_cert=/etc/mysql/cert.pem;socket.ssl_ca=/etc/mysql/cert.pem"
	d.everywhere(`echo 'wsrep_provider_options="gcache.size=8M;` + tls + `"' >>` + clusterOptions)

	d.asRoot("node1", "galera_new_cluster", 0)
	d.asRoot("node2", "systemctl start mariadb", 1)
	d.run("stop", "node1")

	d.plan("")
	d.enter("lastwrite analyze incident")
	status, out := d.enter("sh recover.sh --yes")
	require.NotZero(d, status)
	require.Contains(d, strings.ToLower(out), "renew the")

	d.installCertificate("21000101000000Z")
	d.must(0, "yes yes | sh recover.sh")
	d.assertAllWrites()
	assert.Contains(d, d.run("on", "node1", `mariadb -NBe "SHOW STATUS LIKE 'wsrep_cluster_size'"`), "\t3")
}

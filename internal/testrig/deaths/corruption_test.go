//go:build trials

package deaths

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

// TestLoggedCorruption damages a page of an idle table in an outage, and follows the answers until the cluster is healthy.
func TestLoggedCorruption(t *testing.T) {
	if !*deaths {
		t.Skip("clusters of real hosts die only with -deaths")
	}
	d := newDesk(t, "dead-galera trixie", func(h hosts) { h.boot(nil) }, 3)
	const count = `mariadb -NBe 'SELECT COUNT(note) FROM shop.archive'`
	analyze := func(name, flags string, status int) string {
		d.enter("lastwrite collect " + d.targets + " --out " + name)
		return d.must(status, "lastwrite analyze "+name+flags)
	}

	d.asRoot("node1", `mariadb -e 'CREATE DATABASE IF NOT EXISTS shop; USE shop; CREATE TABLE archive (id INT PRIMARY KEY, note TEXT);
		INSERT INTO archive SELECT seq, MD5(seq) FROM seq_1_to_5000'`, 0)
	d.run("load", "1")
	assert.Contains(t, analyze("control", "", 0), "is healthy")

	d.run("stop", "node3")
	d.asRoot("node3", "printf damage | dd of=/var/lib/mysql/shop/archive.ibd bs=1 seek=100000 conv=notrunc", 0)
	d.enter("lastwrite collect " + d.targets + " --out outage")
	d.asRoot("node3", "systemctl start mariadb", 0)
	d.asRoot("node3", count, 1)
	assert.Contains(t, analyze("damaged", "", 1), "LWX023")
	assert.Contains(t, d.must(1, "lastwrite analyze damaged --previous outage"), "NOT confirmed")

	d.run("stop", "node3")
	analyze("stopped", "", 1)
	d.must(0, "lastwrite plan stopped -o recover.sh")
	d.must(0, "sh recover.sh --yes")
	assert.Contains(t, d.run("on", "node3", count), "5000")
	assert.Contains(t, analyze("cured", "", 0), "is healthy")
}

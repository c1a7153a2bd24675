//go:build trials

package deaths

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

// TestNewUUIDLeavesNoOldWriteSets ends the zero UUID while clients write, so that the old history has higher seqnos than the new one.
func TestNewUUIDLeavesNoOldWriteSets(t *testing.T) {
	if !*deaths {
		t.Skip("clusters of real hosts die only with -deaths")
	}

	d := newSiteWithWsrepOn(t, "wsrep_on=True")
	defer d.logJournalsOnFailure()
	write := func(count int, text string) {
		d.asRoot("node1", fmt.Sprintf(`seq %d | sed "s/.*/INSERT INTO notes (text) VALUES ('%s');/" | mariadb real_load`, count, text), 0)
	}

	d.asRoot("node1", "mariadb real_load -e 'CREATE TABLE notes (id INT AUTO_INCREMENT PRIMARY KEY, text TEXT)'", 0)
	d.dieUnderLoad(0)
	d.everywhere("systemctl start --no-block mariadb")
	d.everywhere(retried(showUUID + " | grep -q " + zeroUUID))

	d.plan("--plan new-uuid-from-node1")
	write(1500, "old-history")
	status, _ := d.enter("yes yes | sh recover.sh")
	assert.Zero(d, status)

	write(300, "new-history")
	d.everywhere("! grep -q old-history /var/lib/mysql/galera.cache")
	assert.Contains(d, d.collectAndRead("after", "", 0), "healthy")
}

// TestEqualRowsEndTheDoubt ends the zero UUID of idle nodes that flush late. The doubt about their rows ends with the comparison,
// and the condition about the last commits stays.
func TestEqualRowsEndTheDoubt(t *testing.T) {
	if !*deaths {
		t.Skip("clusters of real hosts die only with -deaths")
	}

	const doubt, condition = "were not compared when", "the last second of commits may be gone"
	d := newSiteWithWsrepOn(t, "wsrep_on=True")
	defer d.logJournalsOnFailure()

	// The running servers still flush each commit, so the nodes crash with equal rows.
	d.asRoot("node1", "mariadb real_load -e 'CREATE TABLE notes (id INT PRIMARY KEY); INSERT INTO notes VALUES (1)'", 0)
	d.everywhere(retried("mariadb real_load -e 'SELECT id FROM notes' | grep -x 1") + " && mariadb -e 'FLUSH ENGINE LOGS'")
	d.everywhere(`printf '[mysqld]\ninnodb_flush_log_at_trx_commit=0\n' >/etc/mysql/mariadb.conf.d/99-late.cnf`)
	d.run("kill")
	d.wake(d.machines...)
	d.everywhere("systemctl start --no-block mariadb")
	d.everywhere(retried(showUUID + " | grep -q " + zeroUUID))

	d.plan("--plan new-uuid-from-node1")
	screen := strings.Join(strings.Fields(d.must(0, "yes yes | sh recover.sh")), " ")
	before, summary, _ := strings.Cut(screen, "Incident summary:")
	assert.Contains(d, before, doubt)

	for _, page := range []string{summary, d.collectAndRead("confirmed", " --previous incident", 0)} {
		assert.Contains(d, page, "all nodes had equal rows")
		assert.Contains(d, page, condition)
		assert.NotContains(d, page, doubt)
	}
	assert.NotContains(d, d.collectAndRead("later", " -v", 0), doubt)
}

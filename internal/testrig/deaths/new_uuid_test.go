//go:build trials

package deaths

import (
	"fmt"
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

//go:build trials

package deaths

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	ledger "github.com/lastwrite/lastwrite/internal/testrig/testhost/clusters"
)

// TestRescueUnderWrites saves the discarded side of a split brain by the printed commands, while clients write to the kept side.
func TestRescueUnderWrites(t *testing.T) {
	if !*deaths {
		t.Skip("clusters of real hosts die only with -deaths")
	}
	options, err := filepath.Abs("testdata/large-gcache.cnf")
	require.NoError(t, err)
	d := newDesk(t, "dead-galera trixie", func(h hosts) { h.boot([]string{options}) }, 3)
	s := &surprised{desk: d}
	missingOn := func(node string) []string {
		acknowledged := s.acknowledged()
		return ledger.Missing(acknowledged, strings.Fields(d.run("on", node, "mariadb -NBe 'SET wsrep_sync_wait = 1; SELECT id FROM real_load.writes'")))
	}

	// As in production, the gcaches have wrapped, so each new write set overwrites an old one.
	d.asRoot("node1", `test $(stat -c %s /var/lib/mysql/galera.cache) -gt 64000000 &&
		mariadb real_load -e 'CREATE TABLE filler (id INT PRIMARY KEY, content LONGBLOB)' &&
		seq -f "REPLACE filler VALUES (1, REPEAT('%g', 30000));" 1000 1300 | mariadb real_load`, 0)
	d.run("load", "2")
	d.run("stop", "node3")
	d.asRoot("node3", "sed -i 's/^safe_to_bootstrap:.*/safe_to_bootstrap: 1/' /var/lib/mysql/grastate.dat && galera_new_cluster", 0)
	d.run("load", "3")
	d.run("stop", "node3")
	lost := missingOn("node1")
	require.NotEmpty(t, lost)

	before := len(s.acknowledged())
	d.whileClientsWrite(func() {
		d.enter("lastwrite collect " + d.targets + " --out incident")
		_, screen := d.enter("lastwrite analyze incident --choose node1 --steps")
		d.enter(d.printedLine(screen, `lastwrite collect .*--(all-)?data`))
		screen = d.must(0, d.printedLine(screen, `lastwrite extract `))
		d.must(0, "sudo "+d.printedLine(screen, `mariadb < `))
	})

	during := len(s.acknowledged()) - before
	require.Positive(t, during)
	t.Logf("%d acknowledged writes were only on node3, and %d were made during the rescue", len(lost), during)
	for _, node := range []string{"node1", "node2"} {
		assert.Empty(t, missingOn(node), node)
	}
}

// printedLine returns the first line of a screen that starts with a pattern.
func (d *desk) printedLine(screen, start string) string {
	d.Helper()
	line := regexp.MustCompile(`(?m)^` + start + `.*`).FindString(screen)
	require.NotEmpty(d, line, start)
	return line
}

// whileClientsWrite keeps clients writing to all running nodes until work has ended.
func (d *desk) whileClientsWrite(work func()) {
	done, ended := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(ended)
		for {
			select {
			case <-done:
				return
			default:
				d.under(10*time.Second, func() {})
			}
		}
	}()

	defer func() { close(done); <-ended }()
	work()
}

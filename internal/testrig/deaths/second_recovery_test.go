//go:build trials

package deaths

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

// TestSecondRecovery takes one cluster through two outages, in which node1 and node2 get an SST.
func TestSecondRecovery(t *testing.T) {
	if !*deaths {
		t.Skip("clusters of real hosts die only with -deaths")
	}

	d := newArchiveSite(t, "mariabackup")
	defer d.logJournalsOnFailure()
	first := "lastwrite"
	if *releasedPrograms != "" {
		d.install(*releasedPrograms, "released")
		first = "released"
	}

	d.sql("node1", "SET wsrep_on = OFF; CREATE TABLE shop.unreplicated (id INT PRIMARY KEY)")
	d.leaveBehind()
	d.enter(first + " collect " + d.targets + " --out first >/dev/null")
	d.must(0, first+" plan first -o recover.sh --choose node3 && sh recover.sh --yes")

	d.run("stop", "node1")
	d.run("stop", "node2")
	d.asRoot("node3", writePastCache, 0)
	d.run("kill")
	d.wake(d.machines...)
	d.asRoot("node2", `printf '[mysqld]\nmax_conections = 500\n' >`+misspelledOptionFile, 0)
	_, page := d.enter("lastwrite collect " + d.targets + " --out second")
	assert.Contains(d, page, "-o recover-2.sh")
	d.must(0, "lastwrite plan second -o recover-2.sh")

	const files = "find /var/lib/mysql /var/log/mysql /etc/systemd/system -printf '%p %C@\\n' 2>/dev/null | sort | cksum"
	before := d.asRoot("node2", files, 0)
	assert.Contains(d, d.must(1, "sh recover-2.sh --yes"), "max_conections is unknown\n    in "+misspelledOptionFile+", line 2")
	assert.Equal(d, before, d.asRoot("node2", files, 0))
	d.asRoot("node2", "rm "+misspelledOptionFile, 0)

	// The connections end once a joiner starts.
	const cut = `timeout 200 sh -c 'until ssh node2 pgrep -x mariadbd; do sleep 0.2; done'; ` +
		`for socket in /tmp/lastwrite.*/ssh-*; do ssh -O exit -S $socket node1; done`
	assert.Contains(d, d.must(1, "{ "+cut+"; } >/dev/null 2>&1 & yes yes | sh recover-2.sh"), "run the same command again")
	d.must(0, "sh recover-2.sh </dev/null")
	d.assertAllWrites()

	assert.Regexp(d, `node1 keeps old data in \S+ \(\d+ MiB\) and \S+-\d+ \(\d+ MiB\)`, d.collectAndRead("healthy", "", 0))
	assert.Regexp(d, `(?s)ONLY the next directory has: shop.unreplicated\n.*Delete these originals`, d.must(0, "echo yes | sh recover-2.sh cleanup"))
	d.everywhere("! ls -d /var/lib/mysql.*")
	assert.NotContains(d, d.collectAndRead("clean", "", 0), "keeps old data")
}

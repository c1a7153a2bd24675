//go:build trials

package deaths

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// TestDroppedSegment lets a single Incus server start without its last segment, and follows the screens while it runs.
func TestDroppedSegment(t *testing.T) {
	if !*deaths {
		t.Skip("clusters of real hosts die only with -deaths")
	}

	d := newDesk(t, "dead-incus", func(h hosts) { h.run("up", "1", "standalone") }, 1)
	defer d.logJournalsOnFailure()
	if program, _, _ := strings.Cut(*releasedPrograms, ","); program != "" {
		d.install(program, "released")
	}

	// The db.bin of a healthy server is older than its log.
	d.writeAroundRestart()
	assert.Contains(d, d.collectAndRead("healthy", "", 0), "is healthy")

	d.dropLastSegment()
	page := d.collectAndRead("short", "", 1)
	require.Contains(d, page, "before you stop the daemon")
	require.Contains(d, page, "Nothing is lost.")
	d.planWithData("short", "")
	d.must(0, "yes yes | sh short.sh")
	d.assertAllWrites()
	assert.Contains(d, d.collectAndRead("restored", " --previous short", 0), "The recovery is confirmed")

	// The old directory, with its quarantined files, accuses nobody.
	d.writeAroundRestart()
	assert.Contains(d, d.collectAndRead("with-a-past", "", 0), "is healthy")
	d.must(0, "yes yes | sh short.sh cleanup")

	// The same works on the server itself.
	d.dropLastSegment()
	d.must(1, "sudo lastwrite analyze /var/lib/incus --live-ok")
	d.must(0, "sudo lastwrite plan /var/lib/incus --live-ok -o local.sh")
	d.must(0, "yes yes | sudo sh local.sh")
	d.assertAllWrites()
	d.must(0, "yes yes | sudo sh local.sh cleanup")

	// The copy that the page asks for outlasts a stop by hand.
	d.writeAroundRestart()
	d.dropLastSegment()
	d.asRoot("server1", "cd /var/lib/incus/database && cp -a global global.before-stop", 0)
	require.Contains(d, d.collectAndRead("copied", "", 1), "It has been copied")
	d.asRoot("server1", "systemctl stop incus.socket incus", 0)
	d.planWithData("by-hand", "")
	d.must(0, "yes yes | sh by-hand.sh")
	d.assertAllWrites()
	d.must(0, "yes yes | sh by-hand.sh cleanup")
	d.asRoot("server1", "rm -rf /var/lib/incus/database/global.before-stop", 0)

	// A write after the analysis is not given up silently, and the stop has not cost the dropped ones.
	d.writeAroundRestart()
	d.dropLastSegment()
	d.collectAndRead("again", "", 1)
	d.planWithData("again", "")
	d.asRoot("server1", "incus profile set default user.late=1 </dev/null", 0)
	d.must(4, "yes yes | sh again.sh")
	require.Contains(d, d.collectAndRead("stopped", "", 1), "Your decision")
	d.planWithData("stopped", " --plan take-back")
	d.must(0, "yes yes | sh stopped.sh")
	d.assertAllWrites()
	d.must(0, "yes yes | sh stopped.sh cleanup")

	// That repair has left the quarantined files in place. They neither accuse the server, nor hide its next loss.
	d.writeAroundRestart()
	assert.Contains(d, d.collectAndRead("repaired-in-place", "", 0), "is healthy")
	d.dropLastSegment()
	d.planWithData("second", "")
	d.must(0, "yes yes | sh second.sh")
	d.assertAllWrites()
}

// writeAroundRestart leaves writes in db.bin and the last closed segment, and later ones only in an open segment.
func (d *desk) writeAroundRestart() {
	d.asRoot("server1", "systemctl restart incus", 0)
	d.run("load", "1")
	d.asRoot("server1", "systemctl restart incus", 0)
	d.run("load", "1")
}

// dropLastSegment cuts the power, and boots with an empty last segment. The daemon quarantines it and the open ones.
func (d *desk) dropLastSegment() {
	d.run("kill")
	d.wake(d.machines...)
	d.asRoot("server1", `cd /var/lib/incus/database/global && : >"$(ls | grep -xE '[0-9]+-[0-9]+' | tail -n 1)" &&
		systemctl start incus.socket incus && ls corrupt-* && sleep 5`, 0)
}

// planWithData writes NAME.sh from a collection that has the content of the files.
func (d *desk) planWithData(name, flags string) {
	d.enter("lastwrite collect " + d.targets + " --data --out " + name + "-data >/dev/null")
	d.must(0, "lastwrite plan "+name+"-data"+flags+" -o "+name+".sh")
}

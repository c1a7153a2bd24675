//go:build trials

package deaths

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// TestFullDisk fills disks, and does only what the screens ask for, until writes work and the recovery is confirmed.
func TestFullDisk(t *testing.T) {
	if !*deaths {
		t.Skip("clusters of real hosts die only with -deaths")
	}

	for kind, trial := range map[string]func(*desk){"dead-incus": fullDiskUnderIncus, "dead-galera trixie": fullDiskUnderGalera} {
		t.Run(kind, func(t *testing.T) {
			d := newDesk(t, kind, func(h hosts) { h.boot(nil) }, 3)
			defer d.logJournalsOnFailure()
			if program, _, _ := strings.Cut(*releasedPrograms, ","); program != "" {
				d.install(program, "released")
			}

			d.run("load", "1")
			trial(d)
			d.assertAllWrites()
		})
	}
}

// collectAndRead returns the page about a new collection as one line. It also logs the answer of an earlier release.
func (d *desk) collectAndRead(name, flags string, status int) string {
	d.Helper()
	d.enter("lastwrite collect " + d.targets + " --out " + name + " >/dev/null")
	if *releasedPrograms != "" {
		d.enter("set -o pipefail; released analyze " + name + flags + " | sed -n 1,14p")
	}

	got, page := d.enter("lastwrite analyze " + name + flags)
	assert.Equal(d, status, got, name)
	return strings.Join(strings.Fields(page), " ")
}

func fullDiskUnderIncus(d *desk) {
	const (
		dir   = "/var/lib/incus/database"
		fill  = "cat /dev/zero >" + dir + "/filler"
		write = "timeout 10 incus profile set default user.probe=$(date +%N) </dev/null"
	)
	d.run("stop")
	d.everywhere("cp -a " + dir + " /srv/moving && mount -t tmpfs -o size=120m tmpfs " + dir + " && cp -aT /srv/moving " + dir)
	d.wake(d.machines...)
	d.everywhere("systemctl start --no-block incus.socket incus")
	d.everywhere(retried("systemctl is-active incus && " + write))
	assert.Contains(d, d.collectAndRead("healthy", "", 0), "is healthy")

	// The daemons write until the segments that they have allocated are used up.
	d.everywhere("! " + fill)
	d.asRoot("server1", `for i in $(seq 900); do timeout 10 incus profile set default user.large="$(head -c 90000 /dev/urandom | base64 -w 0)" </dev/null ||
		exit 0; done; exit 1`, 0)
	page := d.collectAndRead("all-full", "", 1)
	require.Contains(d, page, "Free space on "+dir)
	d.everywhere("rm " + dir + "/filler")
	d.everywhere(retried(write))
	assert.Contains(d, d.collectAndRead("all-freed", " --previous all-full", 0), "The recovery is confirmed")

	// A daemon that starts on a full disk has no open segment.
	d.asRoot("server3", "systemctl stop incus.socket incus; "+fill+"; truncate -s -3M "+dir+"/filler; timeout 60 systemctl start incus.socket incus", 0)
	page = d.collectAndRead("one-full", "", 1)
	assert.NotContains(d, page, "crashed")
	require.Contains(d, page, "Free disk space on server3")
	d.asRoot("server3", "rm "+dir+"/filler; sleep 10; "+retried(write), 0)
	assert.Contains(d, d.collectAndRead("one-freed", " --previous one-full", 0), "The recovery is confirmed")
}

func fullDiskUnderGalera(d *desk) {
	const (
		filler = "/var/lib/mysql/filler"
		write  = `timeout 20 mariadb -e 'INSERT INTO bulk.notes SELECT NULL, REPEAT(MD5(seq), 200) FROM bulk.seq_1_to_100'`
	)
	d.asRoot("node1", `mariadb -e 'CREATE DATABASE bulk; CREATE TABLE bulk.notes (id SERIAL PRIMARY KEY, note TEXT)' && for i in $(seq 90); do `+write+"; done", 0)
	d.run("stop", "node3")
	d.wake("node3")
	d.mountDataDirectory("node3")
	d.asRoot("node3", "systemctl start mariadb && cd /var/lib/mysql && mount -o remount,size=$(($(du -sm . | cut -f 1) + 80))m .", 0)

	// The server runs, and needs only space.
	d.asRoot("node3", "cat /dev/zero >"+filler, 1)
	require.Contains(d, d.collectAndRead("running", "", 1), "Free space on /var/lib/mysql")
	d.asRoot("node3", "rm "+filler+" && "+write, 0)
	assert.Contains(d, d.collectAndRead("freed", " --previous running", 0), "The recovery is confirmed")

	// Writes continue until the server leaves its cluster. The volume has no room for a second copy.
	d.asRoot("node3", "cat /dev/zero >"+filler, 1)
	d.asRoot("node1", "for i in $(seq 25); do "+write+"; done", 0)
	require.Contains(d, d.collectAndRead("failed", "", 1), "Free space on /var/lib/mysql")
	d.must(0, "lastwrite plan failed -o recover.sh")
	d.asRoot("node3", "rm "+filler, 0)
	assert.Contains(d, d.must(0, "yes yes | sh recover.sh"), "A transfer in place fits")
	d.everywhere(write)
	assert.Contains(d, d.collectAndRead("joined", " --previous failed", 0), "The recovery is confirmed")
}

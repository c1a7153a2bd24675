//go:build trials

package deaths

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// TestLocalSettings damages local.db of Incus and LXD, and compares the daemon's settings before the damage and after the script.
func TestLocalSettings(t *testing.T) {
	if !*deaths {
		t.Skip("clusters of real hosts die only with -deaths")
	}

	for _, site := range []struct {
		name, kind string
		up         []string
		count      int
	}{
		{"incus", "dead-incus", []string{"up", "1", "standalone"}, 1},
		{"lxd", "dead-incus --lxd", []string{"up", "1", "standalone"}, 1},
		{"only-member", "dead-incus", []string{"up", "1"}, 1},
		{"member", "dead-incus", []string{"up", "3"}, 3},
	} {
		t.Run(site.name, func(t *testing.T) {
			d := newDesk(t, site.kind, func(h hosts) { h.run(site.up...) }, site.count)
			defer d.logJournalsOnFailure()
			d.losesNoSetting(d.machines[site.count-1])
		})
	}
}

func (d *desk) losesNoSetting(host string) {
	daemon := d.daemon()
	client, dir := daemon.client, "/var/lib/"+daemon.name+"/database"
	settings := daemon.admin + " sql local 'SELECT key, value FROM config ORDER BY key'; " + client + " query /1.0/cluster | grep enabled"

	if len(d.machines) == 1 {
		d.asRoot(host, fmt.Sprintf("{ %[1]s config set core.https_address=10.0.0.1:8443 && %[1]s storage create pool dir && "+
			"%[1]s storage volume create pool bk && %[1]s config set storage.backups_volume=pool/bk; } </dev/null", client), 0)
	}
	d.asRoot(host, client+" config set core.metrics_address=127.0.0.1:8444 </dev/null", 0)
	before := d.run("on", host, settings)
	require.Contains(d, before, "core.metrics_address")

	for name, damage := range map[string]string{
		"other-pages": "dd if=/dev/zero of=local.db bs=4096 seek=1 count=3 conv=notrunc",
		"first-page":  "dd if=/dev/zero of=local.db bs=4096 count=1 conv=notrunc",
		"truncated":   "truncate -s 36000 local.db",
	} {
		d.run("load", "1")
		d.run("kill")
		d.wake(d.machines...)
		d.asRoot(host, "cd "+dir+" && "+damage, 0)

		page := d.collectAndRead(name, "", 1)
		assert.Equal(d, name == "other-pages", !strings.Contains(page, "any settings"), name)
		if len(d.machines) > 1 { // the step that the script leaves to the operator
			d.must(0, "sudo cat "+dir+"/local.db | ssh "+host+" 'sudo tee "+dir+"/local.db >/dev/null'")
		}
		d.must(0, "lastwrite plan "+name+" -o "+name+".sh")
		d.must(0, "yes yes | sh "+name+".sh")
		d.assertAllWrites()
		assert.Equal(d, before, d.run("on", host, settings), name)
		d.asRoot(host, "ss -ltn | grep -F 127.0.0.1:8444", 0)
	}
}

// TestLostDatabase follows the answer for a spare whose only voter is gone, and for a copy of LXD that does not show its package.
func TestLostDatabase(t *testing.T) {
	if !*deaths {
		t.Skip("clusters of real hosts die only with -deaths")
	}

	t.Run("spare", func(t *testing.T) {
		d := newDesk(t, "dead-incus", func(h hosts) { h.run("up", "2") }, 2)
		defer d.logJournalsOnFailure()
		d.asRoot("server2", `{ for m in server1 server2; do incus storage create pool dir --target $m; done && incus storage create pool dir &&
			incus storage volume create pool data --target server2 && incus init --empty web -s pool --target server2; } </dev/null`, 0)
		d.run("kill")
		d.wake(d.machines...)

		d.asRoot("server2", "rm -r /var/lib/incus/database/global", 0)
		_, page := d.enter("mkdir copy && ssh server2 sudo tar -C /var/lib/incus -c database | tar -x -C copy && lastwrite analyze copy --lost 10.0.0.1:8443")
		require.Contains(d, strings.Join(strings.Fields(page), " "), `"incus admin recover" imports`)

		d.asRoot("server2", "systemctl stop incus.socket incus && mv /var/lib/incus/database /var/lib/incus/database.lost && systemctl start incus.socket incus", 0)
		d.asRoot("server2", `printf '%s\n' yes pool dir /var/lib/incus/storage-pools/pool '' no yes yes | incus admin recover`, 0)
		d.asRoot("server2", "incus list -f csv | grep ^web, && incus storage volume list pool -f csv | grep ,data,", 0)
	})

	t.Run("package", func(t *testing.T) {
		d := newDesk(t, "dead-incus --lxd", func(h hosts) { h.run("up", "1", "standalone") }, 1)
		defer d.logJournalsOnFailure()
		died(d.hosts)
		d.wake(d.machines...)

		d.must(0, "mkdir server1 && sudo tar -C /var/lib/lxd -c database | tar -x -C server1 && lastwrite plan server1 -o snap.sh | grep -e '--host systemd'")
		status, screen := d.enter("yes yes | sudo sh snap.sh")
		assert.Equal(d, 4, status)
		require.Contains(d, screen, "--host systemd")
		d.must(0, "lastwrite plan server1 --host systemd -o package.sh && yes yes | sudo sh package.sh")
		d.assertAllWrites()
	})
}

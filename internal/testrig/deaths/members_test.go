//go:build trials

package deaths

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
)

// A daemon is what a host of Incus or LXD runs.
type daemon struct{ name, program, client, admin string }

func (h hosts) daemon() daemon {
	if h.program[len(h.program)-1] == "--lxd" {
		return daemon{"lxd", "lxd", "lxc", "lxd"}
	}
	return daemon{"incus", "/usr/libexec/incus/incusd", "incus", "incus admin"}
}

// died lets a cluster die after its clients are done.
func died(h hosts) {
	h.run("load", "6")
	h.run("kill")
}

// memberDeaths are deaths of Incus and LXD clusters to which people did something
// before: they restored, recovered, moved or upgraded members. The clients are done
// when such a cluster dies, so that every host has every acknowledged write that it
// should have.
func memberDeaths() []death {
	recovered := func(h hosts) {
		died(h)
		d, first := h.daemon(), h.names()[0]
		h.run("on", first, fmt.Sprintf("systemctl stop %[1]s.socket; %[2]s cluster recover-from-quorum-loss --quiet && systemctl start %[1]s.service", d.name, d.program))
		for _, name := range h.names()[1:] {
			h.run("on", first, fmt.Sprintf("%s cluster remove --force --yes %s", d.client, name))
		}
		died(h)
	}
	return []death{
		{name: "two of three were put back from a backup", die: func(h hosts) {
			h.run("load", "4")
			d, restored := h.daemon(), h.names()[:2]
			for _, name := range restored {
				h.run("on", name, fmt.Sprintf("systemctl stop %[1]s.service %[1]s.socket && cp -a /var/lib/%[1]s/database ~/backup && systemctl start %[1]s.service", d.name))
			}
			died(h)
			for _, name := range restored {
				h.run("on", name, fmt.Sprintf("cd /var/lib/%s && rm -r database && mv ~/backup database", d.name))
			}
		}},
		{name: "again after its owner made one host the only member", die: recovered, aftermath: aftermath{given: 1, back: 1}},
		{name: "the same, with the directories of the removed members", die: recovered, aftermath: aftermath{back: 1}},
		{name: "a host has a new address", die: func(h hosts) {
			died(h)
			h.run("on", h.names()[2], `printf '%s\n' '[Unit]' DefaultDependencies=no Before=basic.target '[Service]' Type=oneshot \
				'ExecStart=ip address flush dev eth0' 'ExecStart=ip address add 10.0.0.13/24 dev eth0' \
				'[Install]' WantedBy=basic.target > /etc/systemd/system/moved.service && systemctl enable moved.service`)
		}, aftermath: aftermath{told: []string{"--address", "server3=10.0.0.13"}}},
		{name: "a member that is gone for good was not upgraded", die: func(h hosts) {
			h.run("on", h.names()[0], h.daemon().admin+` sql global "UPDATE nodes SET schema = schema - 1, api_extensions = api_extensions - 1 WHERE name = 'server3'"`)
			died(h)
		}, aftermath: aftermath{given: 2, told: []string{"--lost", "server3"}, back: 2}},
	}
}

// archiveDeath is one after which the owner takes the archive that LXD unpacks by itself.
func archiveDeath() death {
	return death{name: "the owner takes the recovery archive", die: died, aftermath: aftermath{told: []string{"--plan", "continue-from-server1"}, archive: true}}
}

// unpackArchive puts the recovery archive in the place of the database everywhere, as
// newer releases of LXD do by themselves (canonical/lxd lxd/cluster/recover.go
// DatabaseReplaceFromTarball); Debian's leaves it to people.
func (h hosts) unpackArchive(title string) comeback {
	const archive = "lxd_recovery_db.tar.gz"
	everywhere := strings.Join(h.names(), ", ")
	h.writeNotes("archive", []analyze.Command{
		{Node: everywhere, Run: "systemctl stop lxd.service lxd.socket"},
		{Node: everywhere, Run: "cd /var/lib/lxd/database && mv global global.old && mkdir -m 700 global && tar -xzf /root/OUT/" + archive + " -C global"},
		{Node: everywhere, Run: "systemctl start --no-block lxd.service"},
	})
	require.NoError(h, os.Rename(filepath.Join(h.dir, "OUT", archive), filepath.Join(h.dir, "archive", archive)))
	return h.follow("archive", title, "recovery archive")
}

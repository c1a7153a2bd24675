//go:build trials

package deaths

import (
	"cmp"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/stretchr/testify/require"
)

// serverDeaths are deaths of MariaDB clusters that are not set up as Debian's
// packages do it.
func serverDeaths() []death {
	oneByOne := func(h hosts) {
		h.under(12*time.Second, func() {
			for _, name := range h.names() {
				h.run("kill", name)
				time.Sleep(3 * time.Second)
			}
		})
	}
	unit, _ := filepath.Abs("testdata/redhat-unit.conf") // the folder of a test is known
	return []death{
		{name: "servers that start without their position", up: []string{unit}, die: oneByOne},
		{name: "the redo log is on another disk", die: func(h hosts) {
			for _, name := range h.names() {
				h.run("on", name, `systemctl stop mariadb && install -d -o mysql -g mysql /srv/redo && mv /var/lib/mysql/ib_logfile0 /srv/redo &&
					printf '[mysqld]\ninnodb_log_group_home_dir = /srv/redo\n' > /etc/mysql/mariadb.conf.d/90-redo.cnf`)
				h.run("on", name, rejoin)
			}
			oneByOne(h)
		}, aftermath: aftermath{more: []string{"srv/redo"}}},
		{name: "the data directory is a mount point", die: func(h hosts) {
			for _, name := range h.names() {
				h.run("on", name, `systemctl stop mariadb && mv /var/lib/mysql /srv/data && install -d -o mysql -g mysql /var/lib/mysql &&
					printf '%s\n' '[Unit]' Before=basic.target '[Mount]' What=/srv/data Where=/var/lib/mysql Type=none Options=bind '[Install]' WantedBy=basic.target \
					> /etc/systemd/system/var-lib-mysql.mount && systemctl enable --now var-lib-mysql.mount`)
				h.run("on", name, rejoin)
			}
			oneByOne(h)
		}},
		{name: "a state transfer was stopped half-way", die: func(h hosts) {
			h.run("load", "4")
			h.run("on", h.names()[0], `mariadb -e "CREATE TABLE real_load.bulk (id INT PRIMARY KEY, text LONGTEXT);
				INSERT INTO real_load.bulk SELECT seq, REPEAT(MD5(seq), 20000) FROM real_load.seq_1_to_300"`)
			h.run("on", h.names()[2], `systemctl stop mariadb && find /var/lib/mysql -mindepth 1 -delete && systemctl start --no-block mariadb &&
				timeout 60 sh -c 'until [ -e /var/lib/mysql/real_load ]; do sleep 0.02; done'; systemctl stop mariadb`)
			h.under(8*time.Second, func() { h.run("kill") })
		}},
		{name: "two nodes and the arbitrator of the package", with: []string{"galera-arbitrator-4"}, die: func(h hosts) {
			h.run("on", h.names()[2], `systemctl disable --now mariadb && find /var/lib/mysql -mindepth 1 -delete && nodes=$(sed -n 's,^wsrep_cluster_address = gcomm://,,p' /etc/mysql/mariadb.conf.d/70-real.cnf) &&
				printf 'GALERA_NODES="%s"\nGALERA_GROUP=real\n' "$nodes" >/etc/default/garb && systemctl start garb`)
			h.run("on", h.names()[0], allThree)
			h.under(12*time.Second, func() {
				h.run("kill", h.names()[1])
				time.Sleep(3 * time.Second)
				h.run("kill")
			})
		}, aftermath: aftermath{given: 2, back: 2, garbd: "node3"}},
	}
}

// allThree waits until a cluster has three members.
const allThree = `timeout 60 sh -c "until mariadb -NBe \"SHOW STATUS LIKE 'wsrep_cluster_size'\" | grep 3; do sleep 1; done"`

// install adds packages to the root file system that the hosts will share.
func (h hosts) install(packages []string) {
	if len(packages) == 0 {
		return
	}
	work := cmp.Or(os.Getenv("REALHOSTS"), filepath.Join(os.TempDir(), "realhosts"))
	suite := h.program[1]
	out, err := h.try(filepath.Join(filepath.Dir(h.program[0]), "server-root"), append([]string{suite, filepath.Join(work, "roots", suite+"-galera")}, packages...)...)
	if err != nil {
		h.Skipf("%v\n%s", err, out)
	}
}

// rejoin starts a server, and waits until it is a member again.
const rejoin = `systemctl start mariadb && timeout 60 sh -c "until mariadb -e \"SHOW STATUS LIKE 'wsrep_local_state_comment'\" | grep Synced; do sleep 1; done"`

// addTo puts directories of the hosts into the copies that do not have them.
func (h hosts) addTo(copies []string) {
	for _, archive := range copies {
		for _, dir := range h.more {
			name := strings.TrimSuffix(filepath.Base(archive), ".tar")
			part := filepath.Join(h.dir, "part.tar")
			require.NoError(h, os.WriteFile(part, []byte(h.run("on", name, "tar -C / -cSf - "+dir)), 0o600))
			h.run("kill", name)
			out, err := h.try("tar", "--concatenate", "--file="+archive, part)
			require.NoError(h, err, out)
		}
	}
}

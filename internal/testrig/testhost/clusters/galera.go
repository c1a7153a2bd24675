package clusters

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"

	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
)

const (
	galeraBackup = "--ignore-failed-read --warning=no-failed-read var/lib/mysql etc/mysql var/log/mysql"

	// emptyDataDir replaces the datadir of the package, which every host has from the shared root file system.
	// The socket units of Debian 12 would start the server at the first connection.
	emptyDataDir = "systemctl stop 'mariadb*.socket'; rm -rf /var/lib/mysql && install -d -m 700 -o mysql -g mysql /var/lib/mysql"
	initDataDir  = "mariadb-install-db --skip-test-db --user=mysql"
)

// galera is MariaDB under the systemd units of Debian's packages.
type galera struct{ mariadb }

// NewGalera returns a Galera cluster of the MariaDB in a Debian release.
func NewGalera(suite string) *Cluster {
	c := newCluster(suite, "galera", "node", galeraPackages...)
	c.product, c.units, c.backup = galera{mariadb{c, localClient}}, "mariadb.service", galeraBackup
	return c
}

func (g galera) nodes() []string { return g.hostNames() }

func nodeOptions(h *testhost.Host, peers []string) string {
	return fmt.Sprintf("%swsrep_node_name = %s\nwsrep_node_address = %s\nwsrep_cluster_address = gcomm://%s\n",
		galeraOptions, h.Name, h.Address, strings.Join(peers, ","))
}

// form takes files of this machine as options: option files (*.cnf), drop-ins for the unit (*.conf), and directories
// whose files replace those of the root file system, such as another build of the server.
func (g galera) form(ctx context.Context, _ int, options []string) error {
	extraFiles := map[string]string{}
	var overlays []string
	for _, name := range options {
		if info, err := os.Stat(name); err == nil && info.IsDir() {
			overlays = append(overlays, name)
			continue
		}
		content, err := os.ReadFile(name)
		if err != nil {
			return err
		}
		prefix, known := map[string]string{".cnf": "/etc/mysql/mariadb.conf.d/80-", ".conf": "/etc/systemd/system/mariadb.service.d/"}[filepath.Ext(name)]
		if !known {
			return fmt.Errorf("%s is neither a .cnf nor a .conf file", name)
		}
		extraFiles[prefix+filepath.Base(name)] = string(content)
	}
	var addresses []string
	for _, h := range g.Hosts() {
		addresses = append(addresses, h.Address)
	}
	err := testhost.Each(g.Hosts(), func(h *testhost.Host) error {
		for _, dir := range overlays {
			if err := h.Overlay(ctx, dir); err != nil {
				return err
			}
		}
		files := map[string]string{galeraOptionFile: nodeOptions(h, addresses)}
		maps.Copy(files, extraFiles)
		if err := h.WriteFiles(files); err != nil {
			return err
		}
		return h.Run(ctx, "systemctl daemon-reload", emptyDataDir)
	})
	if err != nil {
		return err
	}
	start := initDataDir + " && galera_new_cluster"
	for _, h := range g.Hosts() {
		if err := h.Run(ctx, start); err != nil {
			return err
		}
		if err := g.awaitSynced(ctx, syncTimeout, h.Name); err != nil {
			return err
		}
		start = "systemctl start mariadb"
	}
	return g.createSchema(ctx)
}

func (g galera) awaitCommand(ctx context.Context, h *testhost.Host, command string) error {
	if strings.Contains(command, "galera_new_cluster") || strings.Contains(command, "systemctl start") {
		return g.awaitSynced(ctx, syncTimeout, h.Name)
	}
	return nil
}

// awaitRecovery does not wait: awaitCommand has done so for every node that was started.
func (g galera) awaitRecovery(ctx context.Context) string { return g.checksums(ctx) }

package galera

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// TestWhoseMySQL: the files of both kinds of MySQL are the same, their service and
// the way to bootstrap it are not.
func TestWhoseMySQL(t *testing.T) {
	for version, want := range map[string]string{
		"8.0.35-27.1": ondisk.Percona, "5.7.22-22-29.26-log": ondisk.Percona, "5.7.44-48-57": ondisk.Percona, "": ondisk.Percona,
		"5.7.27": ondisk.Codership, "5.7.35-log": ondisk.Codership, "8.0.36\n": ondisk.Codership,
	} {
		assert.Equal(t, want, ondisk.ProductOf(ondisk.Percona, version), "version %q", version)
	}
	assert.Equal(t, ondisk.MariaDB, ondisk.ProductOf(ondisk.MariaDB, "10.11.6-MariaDB-log"))

	told, silent := node(t, "node1", 1, writes("a", 3)), node(t, "node2", 1, writes("a", 2))
	told.Node.Product, silent.Node.Product = ondisk.ProductOf(ondisk.Percona, "8.0.36"), ondisk.Percona
	g := &state.Roster{All: []*state.Model{told.Model, silent.Model}}
	g.ShareProduct()
	assert.Equal(t, ondisk.Codership, silent.Node.Product, "a node without a log is what the others are")

	commands := func() (out []string) {
		for _, op := range []recovery.Op{recovery.Stop, recovery.Bootstrap, recovery.Start} {
			out = append(out, recovery.Commands([]recovery.Action{{Op: op, Host: told.Host()}})[0].Run)
		}
		return out
	}
	assert.Equal(t, []string{"systemctl stop mysqld", "mysqld_bootstrap", "systemctl start mysqld"}, commands())
	told.Layout.Options = []string{"etc/mysql/my.cnf"}
	assert.Equal(t, []string{"systemctl stop mysql", "mysqld_bootstrap", "systemctl start mysql"}, commands())
}

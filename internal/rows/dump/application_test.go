package dump_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/rows/sqlout"
	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
)

// shell runs a script in which the clients reach the server.
func (s *server) shell(dir, script string) string {
	s.Helper()
	options := strings.Join(s.node.Client()[1:4], " ")
	cmd := exec.CommandContext(s.Context(), "sh", "-ec", `mariadb() { command mariadb `+options+` "$@"; }; dump() { mariadb-dump `+options+` "$@"; }; `+script)
	cmd.Dir = dir
	out, err := cmd.CombinedOutput()
	require.NoError(s, err, "%.3000s", out)
	return string(out)
}

func (s *server) application() string {
	return s.shell(".", "dump --routines --events --skip-comments --skip-lock-tables --databases shop") + s.sql("SHOW GRANTS FOR app@'%'; SHOW GRANTS FOR reader")
}

// TestWholeApplication: after the dump and its printed steps, a new server has what the old one had.
func TestWholeApplication(t *testing.T) {
	fixtures.Program(t, "mariadb-dump")
	cluster := realserver.Available(t).NewCluster(t, 2, realserver.Options{})
	old := &server{t, cluster.Nodes[0]}
	require.NoError(t, cluster.Start(t.Context()))
	old.shell(".", "mariadb -e 'CREATE DATABASE shop COLLATE utf8mb4_bin'; mariadb --comments < testdata/application.sql")
	want := old.application()
	peer := &server{t, cluster.Nodes[1]}
	peer.sql("SET wsrep_sync_wait = 1; SELECT COUNT(*) FROM shop.orders")
	replica := peer.save("replica")
	node := old.save("node")
	for name, section := range diffTables(t, 1, node, replica) {
		assert.Contains(t, []string{"shop.tags", "shop.old notes", "shop.cache"}, name, section.Reason)
		assert.Equal(t, analyze.Apart, section.History)
	}

	plain, summary := run(t, 1, "dump", node)
	assert.NotContains(t, plain, "authentication_string")
	assert.Contains(t, summary, "app@%")
	assert.Equal(t, 2, strings.Count(summary, "skipped "), summary)
	out := filepath.Join(t.TempDir(), "out")
	_, summary = run(t, 1, "dump", node, "--accounts", "--out", out)
	fresh := &server{t, realserver.Available(t).NewCluster(t, 1, realserver.Options{}).Nodes[0]}
	fresh.start()
	assert.Regexp(t, `(?s)but is incomplete.*status 1`, fresh.shell(out, `mariadb 2>&1 < shop.tags.sql || echo "status $?"; mariadb -e 'DROP DATABASE shop'`))
	assert.Empty(t, fresh.shell(out, "cat *.sql | mariadb "+sqlout.MySQL.PartialOption()))
	fresh.shell(node, strings.Join(regexp.MustCompile(`(?m)^(datadir=|mariadb |cp ).*`).FindAllString(summary, -1), "\n"))
	assert.Equal(t, want, fresh.application())

	require.NoError(t, os.Remove(filepath.Join(node, "shop", "orders.ibd")))
	damaged, summary := run(t, 1, "dump", node)
	assert.Contains(t, summary, "skipped trigger shop.stamp")
	printed, err := fresh.tryLoad(damaged)
	assert.Error(t, err)
	assert.Contains(t, printed, "the load has reached its end but is incomplete")
	fresh.load(sqlout.AllowPartial + ";\n" + damaged)
}

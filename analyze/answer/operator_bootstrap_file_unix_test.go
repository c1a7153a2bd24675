//go:build unix

package answer_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// TestNoPodKeepsABootstrapFile: the files go before any state file does, also from claims that were not analyzed.
func TestNoPodKeepsABootstrapFile(t *testing.T) {
	stale, base := recovery.NewHost("n0", "mariadb", "storage-db-0", "", ""), recovery.NewHost("n1", "mariadb", "storage-db-1", "", "")
	commands := recovery.Commands([]recovery.Action{
		{Op: recovery.Stop, Host: stale}, {Op: recovery.Stop, Host: base},
		{Op: recovery.SetAside, Host: stale, Path: "/volume/grastate.dat"}, {Op: recovery.Bootstrap, Host: base},
	})
	index := func(text string) int {
		return slices.IndexFunc(commands, func(c analyze.Command) bool { return strings.Contains(c.Run, text) })
	}
	removal := index("1-bootstrap.cnf")
	require.Greater(t, removal, max(index("--replicas=0"), index("as_server()")))
	require.Less(t, removal, index("grastate.dat"))

	const known, files = "Ready GaleraConfigured", " rm -f /etc/mysql/mariadb.conf.d/1-bootstrap.cnf\n"
	for name, test := range map[string]struct{ claims, conditions, helper, want string }{
		"a second claim":     {"galera-db-0 galera-db-2 storage-db-0 storage-db-2 galera-db-2-0", known, "echo", "storage-db-0" + files + "storage-db-2" + files},
		"no claim for data":  {"galera-db-1 storage-db-10", known, "echo", "persistentvolumeclaim/galera-db-1\n"},
		"reuseStorageVolume": {"storage-db-0 galera-other-0", known, "echo", "storage-db-0" + files},
		"a helper fails":     {"galera-db-0 storage-db-0", known, "false", ""},
		"no claims":          {"data-other-0", known, "echo", ""},
		"a new resource":     {"galera-db-0", "Ready", "echo", ""},
	} {
		h := newMockHost(t, map[string]string{
			"kubectl": `[ $1 != delete ] || echo $2 >>removed
				if [ $2 = pvc ]; then printf 'persistentvolumeclaim/%s\n' ` + test.claims + "; else echo " + test.conditions + "; fi",
			"as_server": test.helper + ` "$@" >>removed`,
		})
		out, ok := h.run(commands[removal].Run)
		assert.Equal(t, test.want != "", ok, "%s: %s", name, out)
		assert.Equal(t, test.want, h.read("removed"), name)
	}
}

func TestANewVolumeHasNoBootstrapFile(t *testing.T) {
	h := recovery.NewHost("n", "mariadb", "storage-db-1", "", "")
	assert.Regexp(t, "delete pvc galera-db-1 .* delete pod db-1$", recovery.Commands([]recovery.Action{h.NewVolume()})[0].Run)
}

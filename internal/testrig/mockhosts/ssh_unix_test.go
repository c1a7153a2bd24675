//go:build unix

package mockhosts

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
)

// ssh stands for the program: each target is named after the node whose directory
// is there. It passes on no password, and only root may write.
const ssh = `#!/bin/sh
while [ "$1" != -- ]; do shift || exit; done
shift
node=${1#*@}
test -e "$DIR/$node" || exit 255
[ "${1%@*}" = root ] || export USER_ID=1000
shift
unset MYSQL_PWD
DATA=$DIR/$node HOST=$DIR/hosts/$node ${LOGIN_SHELL:-sh} -c "$*"
`

const sudo = `#!/bin/sh
[ -z "$SUDO_ASKS" ] || exit 1
echo "sudo $1" >>"$HOST/sudo"
shift
USER_ID=0 exec "$@"
`

// withSSH returns the machine from which a person reaches the hosts.
func withSSH(h *scriptHost) *scriptHost {
	for name, text := range map[string]string{"ssh": ssh, "sudo": sudo} {
		require.NoError(h, os.WriteFile(filepath.Join(h.dir, "bin", name), []byte(text), 0o700))
	}
	h.env = []string{"DIR=" + h.dir}
	return h
}

func sshTargets() []string {
	return strings.Fields("--ssh node1=root@node1 --ssh node2=ops@node2 --ssh node3=root@node3")
}

// TestScriptReachesAllHosts has one person look at all hosts from one place, begin, and go back.
func TestScriptReachesAllHosts(t *testing.T) {
	fixtures.FullTier(t)
	t.Parallel()
	text, nodes := deadScript(t)
	withScript(t, text, nodes, func(host func(string) *scriptHost) {
		one, targets := withSSH(host("node1")), sshTargets()
		run := func(status int, args ...string) string { return one.runBeside(status, append(args, targets...)...) }
		files := func() (all []map[string]string) {
			for _, n := range nodes {
				all = append(all, host(n.Name).files())
			}
			return all
		}
		before := files()
		assert.Contains(t, one.runBeside(3, targets[:4]...), "node3 has no ssh target")
		for _, looks := range []string{"--dry-run", "--status"} {
			out := run(0, looks)
			for _, n := range nodes {
				assert.Contains(t, out, "This host is "+n.Name)
			}
		}
		assert.Equal(t, before, files())
		assert.Empty(t, one.calls())

		one.env = append(one.env, "REACHES=1")
		assert.Contains(t, run(4, "--yes"), "It is missing transactions")
		assert.Equal(t, strings.Repeat(stopped, 3)+"bootstrap\n", one.calls(), "every step is done on its own hosts")
		assert.Contains(t, run(1, "undo"), "undo failed on node2")
		assert.Equal(t, before[0], files()[0])
	})
}

// TestPresetTargets: a script that has the targets brings the cluster back with one line,
// through sudo and with a password. After the next outage it refuses.
func TestPresetTargets(t *testing.T) {
	fixtures.FullTier(t)
	t.Parallel()
	text, nodes := scriptOf(t, "grastate-deleted", sshTargets()...)
	withScript(t, text, nodes, func(host func(string) *scriptHost) {
		one := withSSH(host("node1"))
		one.env = append(one.env, "PASSWORD=it's secret", "MYSQL_PWD=it's secret")
		out := one.runBeside(0, "--yes", "--checksums")
		assert.Contains(t, out, "\nAll steps are done on all hosts")
		assert.Equal(t, "Rows compared on node1, node2, node3: equal in shop.orders. NOT compared: shop.log (sequences, or not InnoDB).", lastLine(out))
		assert.Contains(t, out, "\nIncident summary:\n")
		assert.Equal(t, 3, strings.Count(out, "Serving on"))
		assert.NotContains(t, out, "secret")
		assert.FileExists(t, filepath.Join(host("node2").root(), "sudo"))
		assert.NoFileExists(t, filepath.Join(one.root(), "sudo"))

		host("node3").setBuckets(`bucket 7 1 1`)
		assert.Contains(t, one.runBeside(1, "--yes", "--checksums"), "shop.orders: node1, node2 against node3")

		for _, n := range nodes {
			host(n.Name).do("power_off")
		}
		assert.Contains(t, one.runBeside(4, "--yes"), "This is a new outage")
		assert.Equal(t, strings.Repeat(stopped, 3)+"bootstrap\nstart\nstart\n", one.calls())
	})
}

// After a crash in a schema change, the script compares the schemas itself, unless a dump fails.
func TestSchemasAreCompared(t *testing.T) {
	fixtures.FullTier(t)
	t.Parallel()
	directories := openMeasured(t, "galera", "idle-power-loss-pc-recovery")
	for _, n := range directories {
		const state = "# GALERA saved state\nversion: 2.1\nuuid:    00000000-0000-0000-0000-000000000000\nseqno:   -1\nsafe_to_bootstrap: 0\n"
		require.NoError(t, os.WriteFile(filepath.Join(n.Path, "grastate.dat"), []byte(state), 0o600))
		require.NoError(t, os.WriteFile(filepath.Join(n.Path, "mysql", "#sql-alter-1-1.frm"), []byte("x"), 0o600))
	}
	text, nodes := scriptOfNodes(t, directories, sshTargets()...)
	withShells(t, []string{"sh"}, text, nodes, func(host func(string) *scriptHost) {
		one := withSSH(host("node1"))
		dumps := func(script string) {
			require.NoError(t, os.WriteFile(filepath.Join(one.dir, "bin", "mariadb-dump"), []byte("#!/bin/sh\n"+script+"\n"), 0o700))
		}
		dumps(`echo "$HOST"`)
		assert.Contains(t, one.runBeside(5, "--yes"), "DIFFERENT")
		dumps("echo 'Access denied' >&2; exit 2")
		assert.Contains(t, one.runBeside(5, "--yes"), "must be checked manually")
		dumps("echo 'CREATE TABLE t'")
		assert.Contains(t, one.runBeside(0, "--yes"), "All steps are done on all hosts")
	})
}

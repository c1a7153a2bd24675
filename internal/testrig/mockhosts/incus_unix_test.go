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
	"github.com/lastwrite/lastwrite/internal/testrig/cli"
)

// incusPrograms stand for those of the one host of an Incus cluster that is left.
func incusPrograms() map[string]string {
	return map[string]string{
		"systemctl": `case "$1 $3" in
"show Id") echo Id=incus.service ;;
"show ActiveState") echo "$3=$(unit)" ;;
"show UnitFileState") echo "$3=enabled" ;;
"start incus-startup.service") : >"$HOST/startup" ;;
"show SubState") [ "$(unit)" != activating ] || echo "$3=start-post" ;;
"show MainPID") echo "$3=0" ;;
start*) [ -n "$FAILS" ] || echo activating >"$HOST/unit" ;; # its daemon exits at once
restart*) echo active >"$HOST/unit" ;;
esac`,
		"incus": `[ "$(unit)" = active ] || { [ "$2" = waitready ] || echo woken >>"$CALLS"; echo Error: not ready; exit 1; }
case $* in
*fingerprint*) printf '| %064d |\n' 2 3 ;;
config*) echo "$4" >>"$HOST/revoked" ;;
esac`,
		"ssh": `while [ "$1" != -- ]; do shift || exit; done; sh -c "$3"`,
		"id":  "echo 0", "sleep": "", "sync": "", "journalctl": "",
	}
}

// TestIncusSurvivor brings back one member whose two peers are lost. They need no ssh
// target, and the script reports success only once the database answers.
func TestIncusSurvivor(t *testing.T) {
	fixtures.FullTier(t)
	t.Parallel()
	fixtures.Linux(t)
	dir := t.TempDir()
	h := &scriptHost{T: t, shell: []string{"sh"}, name: "server1", dir: dir, data: filepath.Join(dir, "incus"), script: filepath.Join(dir, "recover.sh")}
	fixtures.CopyTo(t, h.data, fixtures.Open(t, "cowsql", "incus-layout").Nodes[0].Path)
	status, out, errs := cli.Run(t, "plan", "server1="+h.data, "--lost", "server2", "--lost", "server3", "--ssh", "server1=here", "-o", h.script)
	require.Zero(t, status, "%s%s", out, errs)
	assert.Contains(t, string(out), "contains database content")
	text, err := os.ReadFile(h.script)
	require.NoError(t, err)
	mocked := strings.NewReplacer("/var/lib/incus", h.data, "=/etc/systemd/system", "=$HOST/systemd", "=/run/lastwrite", "=$HOST/run")
	require.NoError(t, os.WriteFile(h.script, []byte(mocked.Replace(string(text))), 0o600))
	require.NoError(t, os.MkdirAll(h.root(), 0o700))
	require.NoError(t, os.Mkdir(filepath.Join(dir, "bin"), 0o700))
	for name, program := range incusPrograms() {
		require.NoError(t, os.WriteFile(filepath.Join(dir, "bin", name), []byte(galeraHost+program+"\n"), 0o700))
	}

	h.env = []string{"FAILS=yes"}
	assert.Contains(t, h.runBeside(1, "--yes"), "Step 2 is not done on server1")
	h.env = nil
	said := h.runBeside(0, "--yes")
	assert.Contains(t, said, "Serving on server1: its database has a leader")
	assert.Regexp(t, `\nIncus cluster of server1: .* Final state of server1: .* entry [1-9]\d* or later\.\n`, said)
	assert.Contains(t, said, "NOT done on server2, server3")
	revoked, err := os.ReadFile(filepath.Join(h.root(), "revoked"))
	require.NoError(t, err)
	assert.Len(t, strings.Fields(string(revoked)), 2)
	assert.FileExists(t, filepath.Join(h.root(), "startup"), "the unit that stops the instances is started again")
	assert.Empty(t, h.calls(), "no query wakes the stopped daemon through its socket")
}

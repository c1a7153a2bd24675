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

// failingStart runs the server as far as its files, and then the commands in $HOST/failure.
const failingStart = `if [ "$1" = start ] && [ -f "$HOST/failure" ]; then
dd if=/dev/urandom of="$DATA/ib_logfile0" bs=512 seek=8 count=1 conv=notrunc 2>/dev/null
echo failure >>"$CALLS"; sh "$HOST/failure"; exit 1
fi
`

// One connection fails, a reader follows a log, the operator types yes, and the last joiner's start fails until it is fixed.
func TestAFailedJoinerKeepsNoOtherNodeHeld(t *testing.T) {
	fixtures.FullTier(t)
	t.Parallel()
	text, nodes := scriptOf(t, "grastate-deleted", sshTargets()...)
	withShells(t, []string{"sh"}, text, nodes, func(host func(string) *scriptHost) {
		one, three := withSSH(host("node1")), host("node3")
		one.program("systemctl", failingStart+hostPrograms()["systemctl"])
		one.program("ssh", `case "$*" in *--survey*) ! mkdir "$DIR/dropped" 2>/dev/null || exit 255 ;; esac`+"\n"+ssh)
		three.do(`: >"$HOST/failure"; : >"$DATA/node3.err"`)
		log, err := os.Open(filepath.Join(three.data, "node3.err"))
		require.NoError(t, err)
		defer log.Close()

		one.answers = strings.Repeat("yes\n", 20)
		one.runBeside(1)
		assert.Equal(t, []bool{false, false, true}, []bool{one.held(), host("node2").held(), three.held()})

		three.do(`rm "$HOST/failure"`)
		one.runBeside(0, "--yes")
		assert.Equal(t, strings.Repeat(stopped, 3)+"bootstrap\nstart\nfailure\nfailure\nfailure\nstart\n", one.calls())
		assert.False(t, three.held())
	})
}

func TestAJoinerWithUnseenDataIsNotStartedAgain(t *testing.T) {
	fixtures.FullTier(t)
	t.Parallel()
	text, nodes := deadScript(t)
	const losesUUID = `sed -i 's/^uuid:.*/uuid: 00000000-0000-0000-0000-000000000000/' "$DATA/grastate.dat"`
	for _, c := range []struct {
		failure, journal, afterwards string
		attempts                     int
	}{
		{losesUUID, "the log is in a file", "true", 1},
		{losesUUID, "WSREP: gcomm: connected. Reversing history", "true", 1},
		{"true", "WSREP: gcomm: connected", `echo a row >>"$DATA/ibdata1"`, 3},
	} {
		withShells(t, []string{"sh"}, text, nodes, func(host func(string) *scriptHost) {
			three := host("node3")
			host("node2").serveAt(700)
			three.program("journalctl", "echo "+c.journal)
			three.program("systemctl", failingStart+hostPrograms()["systemctl"])
			require.NoError(t, os.WriteFile(filepath.Join(three.root(), "failure"), []byte(c.failure), 0o600))

			three.try("--node", "node3", "--yes", "--after", "9")
			three.do(`rm "$HOST/failure"`)
			three.do(c.afterwards)

			three.runBeside(4, "--node", "node3", "--yes")
			assert.Equal(t, stopped+strings.Repeat("failure\n", c.attempts), three.calls())
		})
	}
}

func TestASurvivorWithoutAQuorumIsNotStopped(t *testing.T) {
	t.Parallel()
	text, nodes := scriptOf(t, "all-killed-under-load", append(sshTargets(), "--plan", "restore-primary-component")...)
	withShells(t, []string{"sh"}, text, nodes, func(host func(string) *scriptHost) {
		one := withSSH(host("node1"))
		host("node3").do(`echo active >"$HOST/unit"; : >"$HOST/innodb"; : >"$HOST/position"`)

		one.runBeside(4, "--yes")
		assert.Empty(t, one.calls())
		assert.False(t, one.held())
	})
}

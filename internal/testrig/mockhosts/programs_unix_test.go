//go:build unix

package mockhosts

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestAMissingSSTScriptChangesNothing(t *testing.T) {
	t.Parallel()
	text, nodes := scriptWithTransfers(t)
	withShells(t, []string{"sh"}, text, nodes, func(host func(string) *scriptHost) {
		one := withSSH(host("node1"))
		one.program("my_print_defaults", `[ "${HOST##*/}" != node2 ] || echo --wsrep-sst-method=absent; `+hostPrograms()["my_print_defaults"])

		assert.Contains(t, one.runBeside(1, "--yes"), "node2 has no wsrep_sst_absent.\nInstall the package mariadb-server-galera")
		assert.Empty(t, one.calls())
		assert.False(t, one.held())
	})
}

package clusters

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestParseSteps(t *testing.T) {
	const notes = "1. not a command\n\nCOMMANDS\n 1. on node1, node2: echo a: b\n    its reason\n 2. sync\n\nOWNER\n 3. chown\n"
	assert.Equal(t, []step{{[]string{"node1", "node2"}, "echo a: b"}, {[]string{}, "sync"}}, parseSteps(notes))
}

func TestLedgerFindsMissingWrites(t *testing.T) {
	ledger := Ledger(filepath.Join(t.TempDir(), "acknowledged"))
	for _, id := range []string{"3", "1", "12"} {
		require.NoError(t, ledger.Append(id))
	}
	acknowledged, err := ledger.Read()
	require.NoError(t, err)
	assert.Equal(t, []string{"1"}, Missing(acknowledged, []string{"default", "3", "12"}))
}

func TestLaterStepsKeepOnlyDefinitions(t *testing.T) {
	const definitions = "die() { exit 1; }\nsave() {\n  sync\n}\n"
	assert.Equal(t, definitions, leadingDefinitions(definitions+"save &&\n  systemctl stop incus"))
	assert.Equal(t, definitions, leadingDefinitions(definitions+"( save || die )"))
	assert.Empty(t, leadingDefinitions("( put() { :; }\n  put )"))
}

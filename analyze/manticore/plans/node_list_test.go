package plans

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

// A node that was bootstrapped has no node list, and one that was alone bootstraps itself.
func TestFormerBootstrapNodeIsEditedInPlace(t *testing.T) {
	const withoutList, alone = "{\n\"indexes\":[\"t\"]\n}", "{\n\"nodes\":[\"own:1\"],\n\"self_bootstrap_on_startup\":true\n}"
	file := filepath.Join(t.TempDir(), "manticore.json")
	read := func() *manticore.Config {
		text, err := os.ReadFile(file)
		require.NoError(t, err)
		c, err := manticore.ReadConfig(bytes.NewReader(text), file, int64(len(text)))
		require.NoError(t, err)
		require.True(t, c.Whole, "%s", text)
		require.LessOrEqual(t, bytes.Count(text, []byte(`"nodes"`)), len(c.Clusters))
		return c
	}
	for _, clusters := range []string{withoutList, alone, withoutList + `,"b":` + alone, alone + `,"b":` + alone} {
		require.NoError(t, os.WriteFile(file, []byte("{\n"+`"clusters":{"a":`+clusters+"}\n}"), 0o600))
		before, to := read(), manticore.Cluster{Nodes: []string{"base:1"}}
		list, ok := editInPlace(before, &before.Clusters[0], &to)
		require.True(t, ok)
		edit := recovery.Action{Op: recovery.EditList, Host: recovery.NewHost("n1", "manticore", "n1", "", ""), Path: file, Lists: []recovery.List{list}}
		line := recovery.Commands([]recovery.Action{edit})[0].Run
		require.NoError(t, exec.CommandContext(t.Context(), "sh", "-c", line+" && "+line).Run())

		after := read().Clusters
		assert.Equal(t, to.Nodes, after[0].Nodes)
		assert.False(t, after[0].SelfBootstrap)
		for _, other := range after[1:] {
			assert.Equal(t, []string{"own:1"}, other.Nodes)
			assert.True(t, other.SelfBootstrap)
		}

		before.Tables = []manticore.Table{{Name: "a"}}
		_, ok = editInPlace(before, &before.Clusters[0], &to)
		assert.Equal(t, !list.IsNew, ok, "a table of the same name would get the new list too")
	}
}

package schema

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/testrig/cli"
)

func TestReportsOnEveryKindOfInputAreValid(t *testing.T) {
	text, err := os.ReadFile(published)
	require.NoError(t, err)
	validator, err := Compile(text)
	require.NoError(t, err)

	directory := fixtures.Open(t, "cowsql", "clean-stop").Dir
	bundle := filepath.Join(t.TempDir(), "bundle.tar.zst")
	status, _, stderr := cli.Run(t, "bundle", directory, "-o", bundle)
	require.Zero(t, status, stderr)

	log := filepath.Join(t.TempDir(), "error.log")
	line := "2026-03-01 10:00:00 0 [ERROR] WSREP: It may not be safe to bootstrap the cluster from this node.\n"
	require.NoError(t, os.WriteFile(log, []byte(line), 0o600))

	for kind, path := range map[string]string{
		"directory": directory,
		"archive":   "../../../fixtures/cowsql/clean-stop/nodes.tar.zst",
		"bundle":    bundle,
		"file":      log,
	} {
		t.Run(kind, func(t *testing.T) {
			_, rendered, stderr := cli.Run(t, "analyze", path, "-o", "json")

			var document struct{ Inputs []struct{ Kind string } }
			require.NoError(t, json.Unmarshal(rendered, &document), stderr)
			require.Len(t, document.Inputs, 1)
			assert.Equal(t, kind, document.Inputs[0].Kind)
			assert.NoError(t, Validate(validator, rendered))
		})
	}
}

package audit

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// TestPastHarmsAreVetoed has the inputs of the audit from builds in which the fix of one harmful plan was taken out of its judge.
// The folder of each is the rule that it breaks, and its name is that of the case in fixtures.
func TestPastHarmsAreVetoed(t *testing.T) {
	files, err := filepath.Glob("testdata/harms/*/*.json")
	require.NoError(t, err)
	require.NotEmpty(t, files)

	for _, file := range files {
		text, err := os.ReadFile(file)
		require.NoError(t, err)
		var harm struct {
			Ledger Ledger
			Plan   Plan
		}
		require.NoError(t, json.Unmarshal(text, &harm))

		var broken []string
		for _, v := range Check(&harm.Ledger, &harm.Plan) {
			broken = append(broken, string(v.Rule))
		}
		assert.Contains(t, broken, filepath.Base(filepath.Dir(file)), file)
	}
}

package command

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/report"
)

// Both archives have a single Incus server whose repair takes db.bin, which no bundle holds.
func TestBundleKeepsTheRepairFromTheDump(t *testing.T) {
	fixtures.FullTier(t)
	for _, archive := range []string{"lost-segment-after-snapshot", "lost-segment-around-snapshot"} {
		t.Run(archive, func(t *testing.T) {
			t.Parallel()
			a := analyseTest(t, []argument{{path: "testdata/" + archive + ".tar.zst"}})
			made, err := a.checkedBundle(t.Context(), testEnv(t), report.RedactValues, a.document.Redactor(report.RedactValues))
			require.NoError(t, err)
			want := a.result.Clusters[0].Plans[0]
			got := made.clusters[0].Plans[0]
			assert.Equal(t, want.Title, got.Title)
			assert.Equal(t, want.Steps, got.Steps)
		})
	}
}

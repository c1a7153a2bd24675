package command

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/report"
)

// Both archives have a single Incus server whose repair takes db.bin, which no bundle holds.
func TestBundleKeepsTheRepairFromTheDump(t *testing.T) {
	fixtures.FullTier(t)
	for _, archive := range []string{"lost-segment-after-snapshot", "lost-segment-around-snapshot"} {
		t.Run(archive, func(t *testing.T) {
			t.Parallel()
			a := analyseTest(t, []invocation.Argument{{Path: "testdata/" + archive + ".tar.zst"}})
			made, err := makeCheckedBundle(a, t.Context(), testEnv(t), report.RedactValues, a.Document.Redactor(report.RedactValues))
			require.NoError(t, err)
			want := a.Result.Clusters[0].Plans[0]
			got := made.clusters[0].Plans[0]
			assert.Equal(t, want.Title, got.Title)
			assert.Equal(t, want.Steps, got.Steps)
		})
	}
}

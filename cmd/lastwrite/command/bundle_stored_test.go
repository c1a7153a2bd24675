package command

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/report"
)

// TestBundlesOfStoredCases: bundle refuses no case. Its result, which is also what collect stores, gives the same answer or asks for the data.
func TestBundlesOfStoredCases(t *testing.T) {
	fixtures.FullTier(t)
	all := fixtures.Stored(t, "corpus", "field", "solved")
	for _, family := range bundledFamilies {
		cases := lists.Where(all, func(c fixtures.StoredCase) bool { return strings.HasPrefix(c.Name, family+"/") })
		for _, stored := range fixtures.Sample(cases, 2) {
			t.Run(stored.Name, func(t *testing.T) {
				a, err := invocation.Analyse(t.Context(), testEnv(t), []invocation.Argument{{Path: stored.Archive}}, &invocation.InputOptions{Quiet: true, Texts: true, AdmitsMissingData: true})
				require.NoError(t, err)
				defer a.Close()
				if len(a.Result.Read) == 0 || a.Bundled() != nil {
					return // it has only texts, or is a bundle
				}
				made, err := bestBundle(a, t.Context(), testEnv(t), report.RedactValues)
				require.NoError(t, err)
				if made.difference != "" {
					t.Log(made.difference)
					assert.True(t, asksForData(t, made))
					return
				}
				require.Len(t, made.clusters, len(a.Result.Clusters))
				for i, c := range a.Result.Clusters {
					assert.Equal(t, c.Verdict.Recommended, made.clusters[i].Verdict.Recommended)
					assert.Equal(t, c.Answer.Loses.Kind, made.clusters[i].Answer.Loses.Kind)
				}
			})
		}
	}
}

func asksForData(t *testing.T, made *checkedBundle) bool {
	file := filepath.Join(t.TempDir(), "ticket.tar.zst")
	require.NoError(t, os.WriteFile(file, made.data, 0o600))
	return slices.ContainsFunc(analyseTest(t, []invocation.Argument{{Path: file}}).Document.Notes, func(n report.Note) bool {
		return n.Severity == analyze.Warning && strings.Contains(n.Text, "--data")
	})
}

func TestBundleWithAnotherAnswerAsksForTheData(t *testing.T) {
	fixtures.FullTier(t)
	for _, isComplete := range []bool{true, false} {
		a := analyseTest(t, nodeArguments(fixtures.Open(t, "galera", "clean-stop-one-by-one")))
		r := a.Document.Redactor(report.RedactValues)
		b, err := a.Bundle(string(report.RedactValues), r)
		require.NoError(t, err)
		if !isComplete {
			b.Manifest.Inputs[2].Files = nil
		}
		made, err := annotateBundle(a, t.Context(), testEnv(t), b, r)
		require.NoError(t, err)
		assert.Equal(t, !isComplete, asksForData(t, made))
	}
}

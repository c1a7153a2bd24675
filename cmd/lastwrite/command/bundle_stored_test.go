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
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/report"
)

// storedArchives returns the archives of a family's cases, in the repository and outside.
func storedArchives(t *testing.T, family string) (archives []string) {
	dirs := []string{filepath.Join("../../../fixtures", family)}
	for _, collection := range []string{"corpus", "field", "solved"} {
		if dir, ok := fixtures.External(collection, family); ok {
			dirs = append(dirs, dir)
		}
	}
	seen := map[string]bool{}
	for _, dir := range dirs {
		found, err := filepath.Glob(filepath.Join(dir, "*", "nodes.tar.zst"))
		require.NoError(t, err)
		for _, archive := range found {
			if name := filepath.Base(filepath.Dir(archive)); !seen[name] {
				seen[name] = true
				archives = append(archives, archive)
			}
		}
	}
	return archives
}

// TestBundlesOfStoredCases: bundle refuses no case. Its result, which is also what collect stores, gives the same answer or asks for the data.
func TestBundlesOfStoredCases(t *testing.T) {
	fixtures.FullTier(t)
	for _, family := range slices.Concat(bundledFamilies, []string{"manticore-tables"}) {
		for _, archive := range fixtures.Sample(storedArchives(t, family), 2) {
			t.Run(family+"/"+filepath.Base(filepath.Dir(archive)), func(t *testing.T) {
				a, err := analyse(t.Context(), testEnv(t), []argument{{path: archive}}, &inputOptions{Quiet: true, Texts: true, admitsMissingData: true})
				require.NoError(t, err)
				defer a.close()
				if len(a.result.Read) == 0 || a.bundled() != nil {
					return // it has only texts, or is a bundle
				}
				made, err := a.bestBundle(t.Context(), testEnv(t), report.RedactValues, nil)
				require.NoError(t, err)
				if made.difference != "" {
					t.Log(made.difference)
					assert.True(t, asksForData(t, made))
					return
				}
				require.Len(t, made.clusters, len(a.result.Clusters))
				for i, c := range a.result.Clusters {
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
	return slices.ContainsFunc(analyseTest(t, []argument{{path: file}}).document.Notes, func(n report.Note) bool {
		return n.Severity == analyze.Warning && strings.Contains(n.Text, "--data")
	})
}

func TestBundleWithAnotherAnswerAsksForTheData(t *testing.T) {
	fixtures.FullTier(t)
	for _, isComplete := range []bool{true, false} {
		a := analyseTest(t, nodeArguments(fixtures.Open(t, "galera", "clean-stop-one-by-one")))
		r := a.document.Redactor(report.RedactValues)
		b, err := a.bundle(string(report.RedactValues), r)
		require.NoError(t, err)
		if !isComplete {
			b.Manifest.Inputs[2].Files = nil
		}
		made, err := a.annotateBundle(t.Context(), testEnv(t), b, r)
		require.NoError(t, err)
		assert.Equal(t, !isComplete, asksForData(t, made))
	}
}

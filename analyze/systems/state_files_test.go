package systems_test

import (
	"io/fs"
	"path"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/pipeline"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// selectFiles returns the nodes with only the files of these names. A node without any is left out.
func selectFiles(t *testing.T, nodes analyzetest.Nodes, names ...string) analyzetest.Nodes {
	t.Helper()
	selected := analyzetest.Nodes{}
	for node, dir := range nodes {
		files := fstest.MapFS{}
		require.NoError(t, fs.WalkDir(dir, ".", func(name string, e fs.DirEntry, err error) error {
			if err != nil || !e.Type().IsRegular() || !slices.Contains(names, path.Base(name)) {
				return err
			}
			content, err := fs.ReadFile(dir, name)
			files[name] = &fstest.MapFile{Data: content}
			return err
		}))
		if len(files) > 0 {
			selected[node] = files
		}
	}
	return selected
}

// subsets returns every selection of at least one node.
func subsets(nodes analyzetest.Nodes) []analyzetest.Nodes {
	all := []analyzetest.Nodes{{}}
	for name, dir := range nodes {
		for _, smaller := range slices.Clone(all) {
			larger := analyzetest.Nodes{name: dir}
			for other, otherDir := range smaller {
				larger[other] = otherDir
			}
			all = append(all, larger)
		}
	}
	return all[1:]
}

// TestStateFilesAlone: files that were not provided are not missing. State files invent no loss and no choice, and
// those of any subset of the nodes give no unconditional order for a node that the directories do not rank first.
func TestStateFilesAlone(t *testing.T) {
	fixtures.FullTier(t)
	for _, family := range []string{"galera", "manticore"} {
		for _, name := range fixtures.Sample(fixtures.Cases(family), 3) {
			t.Run(family+"/"+name, func(t *testing.T) {
				t.Parallel()
				nodes, _ := analyzetest.Case(t, family, name)
				whole := answersWithout(t, nodes, &removal{})
				states := selectFiles(t, nodes, "grastate.dat", "gvwstate.dat", "manticore.json")

				for _, subset := range subsets(states) {
					if len(selectFiles(t, subset, "grastate.dat", "manticore.json")) == 0 {
						continue // the complete directory of an arbitrator
					}
					for _, c := range answersWithout(t, subset, &removal{}) {
						assertNoBolder(t, &c, whole)
					}
				}
			})
		}
	}
}

// TestLogsAloneNameNoWinner: the logs of any subset of a cluster's nodes lead to no start and no loss statement.
func TestLogsAloneNameNoWinner(t *testing.T) {
	fixtures.FullTier(t)
	for _, name := range fixtures.Sample(fixtures.Cases("galera"), 3) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			nodes, _ := analyzetest.Case(t, "galera", name)

			for _, subset := range subsets(selectFiles(t, nodes, "error.log")) {
				for _, c := range answersWithout(t, subset, &removal{}) {
					assert.Equal(t, analyze.Wait, c.Answer.Kind, c.Answer.Headline)
					assert.Equal(t, analyze.LossUnstated, c.Answer.Loses.Kind)
					assert.Empty(t, c.Verdict.MostRecent)
				}
			}
		})
	}
}

func assertNoBolder(t *testing.T, c *analyze.Cluster, whole []analyze.Cluster) {
	t.Helper()
	headline := c.Answer.Headline
	assert.NotContains(t, []analyze.AnswerKind{analyze.Choose, analyze.Restore}, c.Answer.Kind, headline)
	assert.NotEqual(t, analyze.LosesData, c.Answer.Loses.Kind, headline)

	// After a split brain or an edit, a node has the safe flag although others have more.
	isMisleading := func(f analyze.Finding) bool { return f.Severity != analyze.Info && f.ID == "LWG018" }
	if len(whole) != 1 || !losesNothing(&whole[0]) || slices.ContainsFunc(whole[0].Findings, isMisleading) {
		return
	}
	if c.Verdict.Decided && !strings.HasPrefix(headline, "Only if") {
		assert.Contains(t, whole[0].Verdict.MostRecent, c.Verdict.Recommended, headline)
	}
}

func TestFolderWithoutDataFiles(t *testing.T) {
	const state = "# GALERA saved state\nversion: 2.1\nuuid:    d39fb555-e609-11f1-8cfd-e2fe157f0c5e\nseqno:   7\n" +
		"safe_to_bootstrap: 1\n"
	const member = "- Address: 10.0.0.1:9001\n  ID: 3297041220608546238\n  Role: 0\n"
	content := map[string]string{
		"grastate.dat": state, "manticore.json": `{"clusters":{},"indexes":{}}`,
		"cluster.yaml": member, "info.yaml": strings.ReplaceAll(member[2:], "  ", ""),
	}

	tests := []struct {
		files, system string
		want          []string // the family of each cluster
		isExcerpt     bool
	}{
		{"grastate.dat", "", []string{"galera"}, true},
		{"grastate.dat auto.cnf", "", []string{"galera"}, true},
		{"grastate.dat", "manticore", []string{"manticore"}, true},
		{"grastate.dat manticore.json manticore.conf", "", []string{"manticore"}, true},
		{"manticore.json posts/grastate.dat", "", []string{"manticore"}, true},
		{"manticore.json posts/grastate.dat users/grastate.dat", "", []string{"manticore", "manticore"}, true},
		{"manticore.json binlog/binlog.meta", "", []string{"manticore"}, false},
		{"cluster.yaml info.yaml", "", []string{"cowsql"}, true},
	}
	for _, tt := range tests {
		t.Run(tt.files, func(t *testing.T) {
			files := fstest.MapFS{}
			for name := range strings.FieldsSeq(tt.files) {
				files[name] = &fstest.MapFile{Data: []byte(content[path.Base(name)])}
			}

			sources := []analyze.Source{analyzetest.Source{Node: "n1", Dir: files}}
			result, err := pipeline.Run(t.Context(), sources, systems.All(), analyze.Options{System: tt.system})
			require.NoError(t, err)

			assert.Equal(t, tt.want, lists.Map(result.Clusters, func(c analyze.Cluster) string { return c.System }))
			assert.Equal(t, tt.isExcerpt, len(result.Read) == 0)
		})
	}
}

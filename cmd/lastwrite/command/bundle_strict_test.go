package command

import (
	"flag"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/input/collect"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/frm"
	"github.com/lastwrite/lastwrite/report"
)

func nodeArguments(c *fixtures.Case) []invocation.Argument {
	return lists.Map(c.Nodes, func(n fixtures.Node) invocation.Argument { return invocation.Argument{Path: n.Path} })
}

// assertSameAnswer compares the directories with their bundle and their strict bundle: winner, loss, errors and kind of plan.
func assertSameAnswer(t *testing.T, args []invocation.Argument) {
	t.Helper()
	a, err := invocation.Analyse(t.Context(), testEnv(t), args, &invocation.InputOptions{Quiet: true, LiveOK: true, Texts: true, AdmitsMissingData: true})
	require.NoError(t, err)
	defer a.Close()
	if len(a.Result.Read) == 0 {
		t.Skip("bundle refuses texts alone")
	}
	assertDistinctCodes(t, a.Result.Clusters)
	if nodes := lists.Distinct(a.Nodes(), invocation.NodeName); len(nodes) > 1 {
		assertDistinctCodesWhileRunning(t, args, nodes)
	}

	kindsOf := func(clusters []analyze.Cluster) []analyze.AnswerKind {
		return slices.Sorted(slices.Values(lists.Map(clusters, func(c analyze.Cluster) analyze.AnswerKind { return c.Answer.Kind })))
	}
	for _, level := range []report.Redaction{report.RedactValues, report.RedactStrict} {
		made, err := bestBundle(a, t.Context(), testEnv(t), level)
		require.NoError(t, err, level)
		assert.Equal(t, kindsOf(a.Result.Clusters), kindsOf(made.clusters), level)
		assert.ElementsMatch(t, planCodes(a.Result.Clusters), planCodes(made.clusters), level)
		assert.Empty(t, made.difference, level)
	}
}

var unpackedCases = flag.String("cases", "", "a pattern for directories whose entries are the inputs of one analysis, for TestBundlesOfOtherCases")

// sampleOf returns all cases only with -cases, because they take minutes.
func sampleOf(cases []string) (sample []string) {
	if *unpackedCases != "" {
		return cases
	}
	stride := max(1, len(cases)/fixtures.ByTier(1, 6))
	for i := stride - 1; i < len(cases); i += stride {
		sample = append(sample, cases[i])
	}
	return sample
}

func TestBundlesOfOtherCases(t *testing.T) {
	dirs, err := filepath.Glob(*unpackedCases)
	require.NoError(t, err)
	if len(dirs) == 0 {
		t.Skip("-cases names no directories")
	}
	for _, dir := range dirs {
		t.Run(dir, func(t *testing.T) {
			paths, err := filepath.Glob(filepath.Join(dir, "*"))
			require.NoError(t, err)
			assertSameAnswer(t, invocation.Arguments(paths))
		})
	}
}

func TestBundlesGiveTheSameAnswer(t *testing.T) {
	fixtures.FullTier(t)
	for _, family := range bundledFamilies {
		for _, name := range sampleOf(fixtures.Cases(family)) {
			t.Run(family+"/"+name, func(t *testing.T) {
				t.Parallel()
				assertSameAnswer(t, nodeArguments(fixtures.Open(t, family, name)))
			})
		}
		for _, name := range sampleOf(fixtures.FieldCases(family)) {
			t.Run("field/"+family+"/"+name, func(t *testing.T) {
				t.Parallel()
				assertSameAnswer(t, nodeArguments(fixtures.Field(t, family, name)))
			})
		}
	}
}

// renamedGalera returns a cluster in which a node, the cluster, a database and a table have one name. The table lacks its tablespace on that node.
func renamedGalera(t *testing.T, name string) []invocation.Argument {
	t.Helper()
	c := fixtures.Open(t, "galera", "clean-stop-one-by-one")
	file := frm.FileName(name)
	definitions, err := filepath.Glob(filepath.Join(c.Nodes[0].Path, "t", "*.frm"))
	require.NoError(t, err)
	definition, err := os.ReadFile(definitions[0])
	require.NoError(t, err)
	for _, n := range c.Nodes {
		require.NoError(t, os.WriteFile(filepath.Join(n.Path, "my.cnf"), []byte("[mariadbd]\nwsrep_on=ON\nwsrep_cluster_name="+name+"\n"), 0o600))
	}
	last := &c.Nodes[len(c.Nodes)-1]
	require.NoError(t, os.MkdirAll(filepath.Join(last.Path, file), 0o700))
	require.NoError(t, os.WriteFile(filepath.Join(last.Path, file, file+".frm"), definition, 0o600))
	require.NoError(t, os.Rename(last.Path, filepath.Join(c.Dir, name)))
	last.Path = filepath.Join(c.Dir, name)
	return nodeArguments(c)
}

// renamedManticore returns a cluster in which a node, the cluster and a table have one name.
func renamedManticore(t *testing.T, name string) []invocation.Argument {
	t.Helper()
	c := fixtures.Open(t, "manticore", "clean-stop-staggered")
	for _, n := range c.Nodes {
		data := filepath.Join(n.Path, "var/lib/manticore")
		config, err := os.ReadFile(filepath.Join(data, "manticore.json"))
		require.NoError(t, err)
		config = []byte(strings.NewReplacer(`"posts"`, `"`+name+`"`, `"t1"`, `"`+name+`"`).Replace(string(config)))
		require.NoError(t, os.WriteFile(filepath.Join(data, "manticore.json"), config, 0o600))
		files, err := filepath.Glob(filepath.Join(data, "t1", "t1.*"))
		require.NoError(t, err)
		require.NotEmpty(t, files)
		for _, file := range files {
			require.NoError(t, os.Rename(file, filepath.Join(data, "t1", name+strings.TrimPrefix(filepath.Base(file), "t1"))))
		}
		require.NoError(t, os.Rename(filepath.Join(data, "t1"), filepath.Join(data, name)))
	}
	args := nodeArguments(c)
	args[0].Name = name
	return args
}

func TestNamesThatAreOurWords(t *testing.T) {
	fixtures.FullTier(t)
	for _, name := range []string{"mysql", "galera", "manticore", "node", "s", "löhne", "sessions"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			assertSameAnswer(t, renamedGalera(t, name))
			assertSameAnswer(t, renamedManticore(t, name))
		})
	}
}

// TestStrictReportKeepsOurWords: with the real names put back, it is the report without redaction.
func TestStrictReportKeepsOurWords(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("paths are quoted in commands")
	}
	for _, name := range fixtures.ByTier([]string{"service"}, []string{"service", "node", "s", "transactions", "sessions", "löhne"}) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			args := renamedGalera(t, name)
			a := analyseTest(t, args)
			r := a.StrictRedactor(t.Context(), testEnv(t), args, &invocation.InputOptions{Quiet: true})
			d := r.Document(a.Document)
			var pairs []string
			for _, line := range slices.Backward(slices.Collect(strings.Lines(r.Key()))) { // a name before its beginning
				pairs = append(pairs, strings.Split(strings.TrimSpace(line), "\t")...)
			}
			restore := strings.NewReplacer(pairs...).Replace
			sentences := func(c analyze.Cluster, restore func(string) string) []string {
				all := lists.Map(slices.Concat(c.Answer.Now, c.Answer.Never), func(c analyze.Command) string { return c.Does + c.Why })
				all = append(all, c.Answer.Headline, c.Answer.Loses.Text)
				return lists.Map(all, func(s string) string { return strings.ReplaceAll(restore(s), `"`, "") })
			}
			assert.Equal(t, sentences(a.Document.Clusters[0], strings.TrimSpace), sentences(d.Clusters[0], func(s string) string { return strings.TrimSpace(restore(s)) }))
			assert.NotContains(t, d.Clusters[0].Nodes[0].Name, "node1")
		})
	}
}

func TestSeparateStrictBundles(t *testing.T) {
	fixtures.FullTier(t)
	for family, name := range map[string]string{"galera": "clean-stop-one-by-one", "manticore": "clean-stop-staggered", "cowsql": "incus-layout"} {
		t.Run(family, func(t *testing.T) {
			t.Parallel()
			c := fixtures.Open(t, family, name)
			const key = "one secret for all hosts"
			env := testEnv(t)
			env.Getenv = func(name string) string { return map[string]string{invocation.KeyVariable: key}[name] }
			var bundles []invocation.Argument
			for _, n := range c.Nodes {
				file := filepath.Join(t.TempDir(), "ticket.tar.zst")
				require.Equal(t, invocation.ExitOK, Main([]string{"bundle", "-q", "--redact", "strict", n.Path, "-o", file}, env))
				assert.NotContains(t, unpacked(t, file), `"`+n.Name+`"`)
				if info, err := os.Stat(file + invocation.KeySuffix); assert.NoError(t, err) && runtime.GOOS != "windows" {
					assert.EqualValues(t, 0o600, info.Mode().Perm())
				}
				bundles = append(bundles, invocation.Argument{Path: file})
			}
			direct := analyseTest(t, nodeArguments(c))
			together := analyseTest(t, bundles)
			assert.Empty(t, differenceOf(direct.Result.Clusters, together.Result.Clusters, direct.Document.KeyedRedactor(report.RedactStrict, []byte(key)).Text))
			assert.Equal(t, direct.Result.Clusters[0].Answer.Kind, together.Result.Clusters[0].Answer.Kind)
			assert.Empty(t, together.Document.Redacted(report.RedactNone).Clusters[0].Plans[0].Script, "plan refuses strict bundles")
			assert.Equal(t, invocation.ExitUsage, Main([]string{"analyze", bundles[0].Path, c.Nodes[1].Path}, testEnv(t)))
		})
	}
}

func TestBundleCheckFindsAnotherAnswer(t *testing.T) {
	a := analyseTest(t, nodeArguments(fixtures.Open(t, "galera", "clean-stop-one-by-one")))
	r := a.Document.Redactor(report.RedactValues)
	b, err := a.Bundle(string(report.RedactValues), r)
	require.NoError(t, err)
	b.Manifest.Inputs[2].Files = nil
	_, err = checkBundle(a, t.Context(), testEnv(t), b, r)
	assert.ErrorContains(t, err, "another answer")
}

// TestStrictOutputsHideReservedWords: a node, the cluster, a database and a table are named like a keyword of the analysis.
func TestStrictOutputsHideReservedWords(t *testing.T) {
	t.Parallel()
	args := lists.Map(renamedGalera(t, "crm"), invocation.Argument.String)
	dir := t.TempDir()
	write := func(name string, command ...string) string {
		file := filepath.Join(dir, name)
		require.NotEqual(t, invocation.ExitUsage, Main(append(command, "-o", file), testEnv(t)), command)
		return file
	}
	plain := write("plain.tar.zst", append([]string{"bundle"}, args...)...)
	assert.Regexp(t, `\bcrm\b`, unpacked(t, plain))
	strict := write("strict.tar.zst", "bundle", plain, "--redact", "strict")
	assert.NotRegexp(t, `["/ ]crm["/. ]`, unpacked(t, strict))
	assert.Equal(t, invocation.ExitUsage, Main([]string{"bundle", strict, "--redact", "strict", "-o", strict + "2"}, testEnv(t)))
	for _, command := range []string{"analyze", "verify"} {
		for _, extension := range []string{".txt", ".json"} {
			file := write(command+extension, append([]string{command, "-v", "--redact", "strict"}, args...)...)
			text, err := os.ReadFile(file)
			require.NoError(t, err)
			assert.NotRegexp(t, `(?i)\b(crm|node1)\b`, string(text), file)
			assert.FileExists(t, file+invocation.KeySuffix)
		}
	}
}

func TestStrictBundleKeepsOnlyTheNamesThatItNeeds(t *testing.T) {
	t.Parallel()
	args := nodeArguments(fixtures.Open(t, "manticore", "clean-stop-staggered"))
	args[0].Name = "api"
	args[1].Name = "meta"
	made, err := bestBundle(analyseTest(t, args), t.Context(), testEnv(t), report.RedactStrict)
	require.NoError(t, err)
	assert.Equal(t, []string{"meta"}, made.keptNames)
}

func TestStrictBundleOfACollection(t *testing.T) {
	dir := t.TempDir()
	node := fixtures.Open(t, "cowsql", "clean-stop").Nodes[0]
	require.NotEqual(t, invocation.ExitUsage, Main([]string{"bundle", "paris=" + node.Path, "-o", filepath.Join(dir, "paris.tar.zst")}, testEnv(t)))
	manifest := `{"schema": "lastwrite-collection/1", "programs": ["my linux/lastwrite"], "targets": [
		{"name": "paris", "transport": "docker", "address": "paris", "nodes": [{"name": "paris", "host": "docker"}]},
		{"name": "lima", "transport": "docker", "address": "lima", "error": "lima is gone"}]}`
	require.NoError(t, os.WriteFile(filepath.Join(dir, collect.ManifestName), []byte(manifest), 0o600))
	assert.Contains(t, analyseTest(t, []invocation.Argument{{Path: dir}}).Subject().Origins()[0].RecollectLine(nil), "--program 'my linux/lastwrite'")

	ticket := filepath.Join(t.TempDir(), "ticket.tar.zst")
	require.Equal(t, invocation.ExitOK, Main([]string{"bundle", dir, "--redact", "strict", "-o", ticket}, testEnv(t)))
	assert.NotRegexp(t, "paris|lima", unpacked(t, ticket))
	a := analyseTest(t, []invocation.Argument{{Path: ticket}})
	assert.Equal(t, "docker", a.CollectedHostKind())
	assert.Len(t, a.FailedTargets(), 1)
}

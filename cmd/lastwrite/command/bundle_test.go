package command

import (
	"bytes"
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/klauspost/compress/zstd"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/internal/testrig/schema"
	"github.com/lastwrite/lastwrite/report"
	reportjson "github.com/lastwrite/lastwrite/report/json"
)

// bundledFamilies are the families whose cases must survive a bundle.
var bundledFamilies = []string{"cowsql", "galera", "manticore", "wesql", "wesql-synthetic"}

// TestBundleRoundTrip: a bundle gives the report that the directories give, but
// for its inputs and for what is marked as not in it. The report is one in the
// sense of the published schema.
func TestBundleRoundTrip(t *testing.T) {
	fixtures.FullTier(t)
	text, err := os.ReadFile("../../../docs/report.schema.json")
	require.NoError(t, err)
	published, err := schema.Compile(text)
	require.NoError(t, err)
	for _, family := range bundledFamilies {
		for _, name := range fixtures.Sample(fixtures.Cases(family), 3) {
			t.Run(family+"/"+name, func(t *testing.T) {
				t.Parallel()
				c := fixtures.Open(t, family, name)
				direct, file := writeBundle(t, c, report.RedactNone)
				a := analyseTest(t, []invocation.Argument{{Path: file}})
				require.Len(t, a.Document.Inputs, 1)
				in := a.Document.Inputs[0]
				assert.Equal(t, "bundle", in.Kind)
				assert.Equal(t, file, in.Path)
				assert.True(t, in.Unchanged)
				var rendered bytes.Buffer
				require.NoError(t, reportjson.Render(&rendered, a.Document))
				require.NoError(t, schema.Validate(published, rendered.Bytes()))
				want, got := comparable(t, direct), comparable(t, a.Document)
				if d := cmp.Diff(want, got); d != "" {
					t.Errorf("not the report on the directories:\n%s", d)
				}
			})
		}
	}
}

func testEnv(t *testing.T) invocation.Env {
	return invocation.Env{
		Stdout: io.Discard, Stderr: t.Output(), TempDir: t.TempDir(),
		Getenv: func(string) string { return "" }, Terminal: func(io.Writer) (int, bool) { return 0, false },
	}
}

func analyseTest(t *testing.T, args []invocation.Argument) *invocation.Analysis {
	t.Helper()
	env := testEnv(t)
	env.Processes = new(source.ProcessScan) // one for all inputs, as in Main
	a, err := invocation.Analyse(t.Context(), env, args, &invocation.InputOptions{Quiet: true, LiveOK: true})
	require.NoError(t, err)
	t.Cleanup(a.Close)
	return a
}

// writeBundle analyses a case and writes the bundle of it.
func writeBundle(t *testing.T, c *fixtures.Case, r report.Redaction) (direct *report.Document, file string) {
	t.Helper()
	var args []invocation.Argument
	for _, n := range c.Nodes {
		args = append(args, invocation.Argument{Path: n.Path})
	}
	a := analyseTest(t, args)
	b, err := a.Bundle(string(r), a.Document.Redactor(r))
	require.NoError(t, err)
	file = filepath.Join(t.TempDir(), "ticket.tar.zst")
	var data bytes.Buffer
	require.NoError(t, b.Write(&data))
	require.NoError(t, os.WriteFile(file, data.Bytes(), 0o600))
	assert.Less(t, data.Len(), 2<<20)
	return a.Document, file
}

// uncounted matches what a plan says about entries whose payloads are not
// there.
var uncounted = regexp.MustCompile(`^not in bundle: transactions and pages were not counted`)

// comparable is the report as JSON without inputs, and without the words on
// lost data where a bundle cannot have them.
func comparable(t *testing.T, d *report.Document) map[string]any {
	t.Helper()
	data, err := json.Marshal(d)
	require.NoError(t, err)
	var out map[string]any
	dec := json.NewDecoder(bytes.NewReader(data))
	dec.UseNumber()
	require.NoError(t, dec.Decode(&out))
	delete(out, "inputs")
	out["notes"] = slices.DeleteFunc(out["notes"].([]any), func(n any) bool {
		return strings.HasPrefix(n.(map[string]any)["text"].(string), "not in bundle: ")
	})
	for _, c := range out["clusters"].([]any) {
		answer := c.(map[string]any)["answer"].(map[string]any)
		delete(c.(map[string]any), "object_losses") // they are read from the rows
		forgetAuditedBackups(c.(map[string]any))
		delete(answer, "save")
		delete(answer, "inspect")
		choices, _ := answer["choices"].([]any)
		for _, choice := range choices {
			delete(choice.(map[string]any), "run") // it names the paths too
		}
		for _, when := range []string{"now", "then"} { // commands of lastwrite name the paths that were given
			answer[when] = slices.DeleteFunc(answer[when].([]any), func(c any) bool {
				isBackup := c.(map[string]any)["backup"] == true // see TestBundleAsksForBackupsOfWhatIsAtRisk
				return isBackup || strings.HasPrefix(c.(map[string]any)["run"].(string), "lastwrite ")
			})
		}
		for _, p := range c.(map[string]any)["plans"].([]any) {
			delete(p.(map[string]any), "see") // likewise
			delete(p.(map[string]any), "script")
			delete(p.(map[string]any), "repair")
			delete(p.(map[string]any), "save")
			procedure, _ := p.(map[string]any)["procedure"].(map[string]any)
			delete(procedure, "advice") // like a backup, it is for nodes of which the input has no copy
			basis, _ := p.(map[string]any)["basis"].([]any)
			for _, l := range slices.Concat(p.(map[string]any)["loses"].([]any), basis) {
				loss := l.(map[string]any)
				if text, _ := loss["text"].(string); uncounted.MatchString(text) || strings.Contains(text, " in database ") || strings.HasPrefix(text, "no data") {
					delete(loss, "text")
				}
			}
		}
	}
	return out
}

// forgetAuditedBackups removes from the audit of a cluster that a bundle is no copy, and with it the steps that only save data.
// Those that are no request for a backup are compared as commands.
func forgetAuditedBackups(cluster map[string]any) {
	audit, ok := cluster["audit"].(map[string]any)
	if !ok {
		return
	}
	for _, n := range audit["ledger"].(map[string]any)["nodes"].([]any) {
		delete(n.(map[string]any), "lacks_copy")
	}

	onlySaves := func(s any) bool {
		step := s.(map[string]any)
		return len(step) == 2 && step["saves"] != nil
	}
	for _, p := range audit["plans"].([]any) {
		for _, key := range []string{"steps", "installation"} {
			steps, _ := p.(map[string]any)[key].([]any)
			p.(map[string]any)[key] = append([]any{}, slices.DeleteFunc(steps, onlySaves)...)
		}
	}
}

// unpacked returns all that is in a bundle.
func unpacked(t *testing.T, file string) string {
	t.Helper()
	in, err := os.Open(file)
	require.NoError(t, err)
	defer in.Close()
	z, err := zstd.NewReader(in)
	require.NoError(t, err)
	defer z.Close()
	data, err := io.ReadAll(z)
	require.NoError(t, err)
	return string(data)
}

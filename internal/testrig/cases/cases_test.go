package cases

import (
	"bytes"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/testrig/build"
	"github.com/lastwrite/lastwrite/internal/testrig/cli"
)

var (
	program = flag.String("program", "", "the lastwrite to test (default: build it)")
	folder  = flag.String("cases", "", "run the cases FAMILY/CASE of this folder instead of the stored ones")
)

// countVariable names a file that gets a line with the number of cases that ran.
const countVariable = "LASTWRITE_TEST_COUNTS"

// maxFastArchive selects the cases of the fast tier. All of them would take many minutes.
const maxFastArchive = 8 << 10

func TestCases(t *testing.T) {
	fixtures.Linux(t)
	cases := selectCases(t)
	require.NotEmpty(t, cases)
	built := build.LocalProgramOr(t, *program)

	var own, external atomic.Int32
	t.Cleanup(func() {
		reportCount(t, fmt.Sprintf("ran %d cases of the repository and %d external ones", own.Load(), external.Load()))
	})

	for _, c := range cases {
		t.Run(c.Name, func(t *testing.T) {
			t.Parallel()
			if c.IsExternal {
				external.Add(1)
			} else {
				own.Add(1)
			}
			runCase(t, built, c)
		})
	}
}

// selectCases returns those of the tier. A case that -run names runs in any tier.
func selectCases(t *testing.T) (selected []fixtures.StoredCase) {
	if *folder != "" {
		return fixtures.StoredIn(t, *folder)
	}

	isNamed := strings.Contains(flag.Lookup("test.run").Value.String(), "/")
	wantsSlow := fixtures.IsFullTier()
	wantsFast := !wantsSlow || os.Getenv(fixtures.SampleVariable) == "" // CI has run the fast tier before

	for _, c := range fixtures.Stored(t, "corpus", "field", "solved") {
		info, err := os.Stat(c.Archive)
		require.NoError(t, err)

		isFast := !c.IsExternal && info.Size() <= maxFastArchive
		isInTier := isFast && wantsFast || !isFast && wantsSlow
		if c.Truth != nil && (isInTier || isNamed) {
			selected = append(selected, c)
		}
	}
	return selected
}

func reportCount(t *testing.T, line string) {
	t.Log(line)
	if name := os.Getenv(countVariable); name != "" {
		require.NoError(t, os.WriteFile(name, []byte(line+"\n"), 0o600))
	}
}

// A caseRun is one unpacked case.
type caseRun struct {
	*testing.T
	program string
	dir     string
	inputs  []string // NAME=PATH of each entry of dir
}

func runCase(t *testing.T, program string, c fixtures.StoredCase) {
	t.Logf("The case is in %s. To get its inputs: tar -I 'zstd --long=27' -xf %s", c.Dir, c.Archive)
	want, err := readTruth(c)
	require.NoError(t, err)

	r := &caseRun{T: t, program: program, dir: c.Unpack(neutralDirs{t})}
	r.inputs = r.namedEntries(r.dir, func(os.DirEntry) bool { return true })
	before, err := cli.ReadTree(r.dir)
	require.NoError(t, err)

	report := r.analyze(r.inputs)
	assert.Equal(t, report.stdout, r.run(report.args...).stdout, "two analyses must give the same bytes")
	compareVerdict(report, want)
	r.compareNodes(report, want)
	for _, check := range want.Checks {
		r.check(check, report)
	}

	after, err := cli.ReadTree(r.dir)
	require.NoError(t, err)
	assert.Equal(t, before, after, "the inputs must not change")
}

// neutralDirs keeps the name of a case out of its paths. The program prints them, and a pattern could match that name.
type neutralDirs struct{ *testing.T }

func (n neutralDirs) TempDir() string {
	dir, err := os.MkdirTemp("", "c") //nolint:usetesting // see the type
	require.NoError(n, err)
	n.Cleanup(func() { assert.NoError(n, os.RemoveAll(dir)) })
	return dir
}

func (r *caseRun) namedEntries(dir string, keep func(os.DirEntry) bool) (inputs []string) {
	entries, err := os.ReadDir(dir)
	require.NoError(r, err)
	for _, e := range entries {
		if keep(e) {
			inputs = append(inputs, e.Name()+"="+filepath.Join(dir, e.Name()))
		}
	}
	return inputs
}

// A result is a finished command.
type result struct {
	args           []string
	dir            string // its working directory, which was empty
	status         int
	stdout, stderr string
	failures       []string
}

// run starts the program. At the end of the test, the expectations that the result has failed are printed with its screen.
func (r *caseRun) run(args ...string) *result {
	res := &result{args: args, dir: neutralDirs{r.T}.TempDir()}
	r.execute(res)
	r.Cleanup(func() {
		if len(res.failures) > 0 {
			r.Errorf("$ lastwrite %s\n%s\n\n%s", r.shorten(strings.Join(args, " ")), strings.Join(res.failures, "\n"), r.shorten(r.screen(res)))
		}
	})

	// Some checks accept an answer with a doubt, so they would not notice.
	res.expect(!strings.Contains(res.stderr, "LWX021"), "the audit vetoes no plan")
	return res
}

func (r *caseRun) execute(res *result) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(r.Context()), 5*time.Minute)
	defer cancel()

	var stdout, stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, r.program, res.args...)
	cmd.Dir, cmd.Stdout, cmd.Stderr = res.dir, &stdout, &stderr
	cmd.Env = []string{"TZ=UTC", "TMPDIR=" + os.TempDir(), "HOME=" + res.dir, "GOGC=400"}
	err := cmd.Run()

	// A check that only forbids a text would pass on the output of a killed program.
	res.status, res.stdout, res.stderr = cmd.ProcessState.ExitCode(), stdout.String(), stderr.String()
	require.GreaterOrEqual(r, res.status, 0, "lastwrite %q: %v", res.args, err)
}

// screen returns what a person would have seen: for an analysis as JSON, that is its text.
func (r *caseRun) screen(res *result) string {
	if rest, isJSON := strings.CutPrefix(strings.Join(res.args, "\n"), "analyze\n-o\njson\n"); isJSON {
		res = &result{args: strings.Split("analyze\n"+rest, "\n"), dir: res.dir}
		r.execute(res)
	}
	return fmt.Sprintf("%.20000s%s[exit status %d]", res.stdout, res.stderr, res.status)
}

func (r *caseRun) shorten(text string) string { return strings.ReplaceAll(text, r.dir+"/", "") }

func (res *result) expect(holds bool, format string, args ...any) bool {
	if !holds {
		res.failures = append(res.failures, "expected: "+fmt.Sprintf(format, args...))
	}
	return holds
}

func (r *caseRun) analyze(inputs []string) *result {
	res := r.run(append([]string{"analyze", "-o", "json"}, inputs...)...)
	hasAnswer := res.status == 0 || res.status == 1 || res.status == 4
	if !res.expect(hasAnswer && json.Valid([]byte(res.stdout)), "a report, and status 0, 1 or 4") {
		r.FailNow()
	}

	res.expect(strings.HasPrefix(res.document().at("schema").text(), "lastwrite.report/"), "the schema of a report")
	return res
}

func (res *result) document() value { return value(res.stdout) }

package command

import (
	"bytes"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/restore"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/analysis/conclude"
	"github.com/lastwrite/lastwrite/internal/repair"
	"github.com/lastwrite/lastwrite/kit/lists"
)

var (
	sendLine     = regexp.MustCompile(`(?m)^  tar -C .* -cf - -- (\S+) \| ssh -- (.+) 'sudo mkdir`)
	notSentLine  = regexp.MustCompile(`(?m)^NOT SENT.*`)
	stepHostLine = regexp.MustCompile(`^# Step \d+ on ([^:\n]+)`)
	copyOnHost   = regexp.MustCompile(`/root/OUT/([\w.:-]+)`)
)

// assertSendsUsedCopies compares the transfers in notes with the paths in their steps, and returns their number.
func assertSendsUsedCopies(t *testing.T, notes string) int {
	t.Helper()
	head, steps, _ := strings.Cut(notes, "\nSTEPS")

	sent := map[copyTransfer]bool{}
	for _, m := range sendLine.FindAllStringSubmatch(head, -1) {
		sent[copyTransfer{m[1], strings.TrimPrefix(strings.Trim(m[2], "'"), "HOST-OF-")}] = true
	}

	used := map[copyTransfer]bool{}
	for step := range strings.SplitSeq(steps, "\n\n") {
		for _, m := range copyOnHost.FindAllStringSubmatch(step, -1) {
			for host := range strings.SplitSeq(stepHostLine.FindStringSubmatch(step)[1], ", ") {
				used[copyTransfer{m[1], host}] = true
			}
		}
	}

	assert.Equal(t, used, sent, head)
	assert.NotRegexp(t, `(?m)^[^#\n]*[^/#\n]OUT/`, steps, "a relative path")
	return len(sent)
}

// notesOfStored returns the notes of a plan that has been through a plan file.
func notesOfStored(t *testing.T, a *invocation.Analysis, p *analyze.Plan) string {
	t.Helper()
	var stored bytes.Buffer
	require.NoError(t, (&repair.File{Schema: repair.Schema, Plan: *p}).Write(&stored))
	f, err := repair.Read(&stored)
	require.NoError(t, err)
	return string(notesText(f, &installer{}, a, "/srv/new"))
}

func TestNotesSendOnlyUsedCopies(t *testing.T) {
	fixtures.FullTier(t)
	for _, family := range []string{"cowsql", "galera", "manticore", "manticore-tables", "wesql", "wesql-synthetic"} {
		for _, name := range fixtures.Sample(fixtures.Cases(family), 1) {
			t.Run(family+"/"+name, func(t *testing.T) {
				t.Parallel()
				a := analyseTest(t, []invocation.Argument{{Path: fixtures.Open(t, family, name).Dir}})

				for _, c := range a.Result.Clusters {
					for _, p := range lists.Where(c.Plans, func(p analyze.Plan) bool { return len(p.Steps) > 0 }) {
						notes := notesOfStored(t, a, &p)
						assertSendsUsedCopies(t, notes)
						assertNamesUnusedCopies(t, notes, &p)

						isInPlace := p.Placement != nil && !answer.TakesCopies(&p) && !p.Restored
						assert.Equal(t, isInPlace, strings.Contains(notes, "ON THE ORIGINAL HOSTS"), p.ID)
					}
				}
			})
		}
	}
}

// assertNamesUnusedCopies checks the line NOT SENT against the Work of the commands, which the notes do not read.
func assertNamesUnusedCopies(t *testing.T, notes string, p *analyze.Plan) {
	t.Helper()
	isTaken := map[string]bool{}
	for _, c := range lists.Where(p.Installed().Commands, func(c analyze.Command) bool { return c.Work != nil }) {
		node, _, _ := strings.Cut(c.Spec.Object.Takes, "/")
		isTaken[node] = true
	}

	for _, node := range conclude.RepairedNodes(p) {
		isNamed := regexp.MustCompile(` ` + regexp.QuoteMeta(node) + `[ ,.]`).MatchString(notSentLine.FindString(notes))
		assert.Equal(t, !isTaken[node], isNamed, "%s in plan %s", node, p.ID)
	}
}

func TestNotesOfEarlierPlans(t *testing.T) {
	a := analyseTest(t, []invocation.Argument{{Path: fixtures.Open(t, "cowsql", "clean-stop").Dir}})

	for _, name := range []string{"plan-1.json", "plan-2.json"} {
		stored, err := os.ReadFile("../../../internal/repair/testdata/" + name)
		require.NoError(t, err)
		f, err := repair.Read(bytes.NewReader(stored))
		require.NoError(t, err)

		assert.Equal(t, 3, assertSendsUsedCopies(t, string(notesText(f, &installer{}, a, "/srv/new"))), name)
	}
}

func TestDeliveryTellsNamesApart(t *testing.T) {
	nodes := []string{"db", "db1", "db10", "db 2", "db's", "db's $x", "db/global", "10.0.0.1:9001"}
	p := &analyze.Plan{Steps: lists.Map(nodes, func(node string) analyze.Step { return analyze.Step{Op: analyze.Copy, Node: node} })}

	for _, node := range nodes {
		run := recovery.Line("cp -a %s /data", "OUT/"+node)
		p.Commands = []analyze.Command{{Node: "a", Run: run}, {Node: "b", Run: recovery.Line("sh -c %s", run)}}

		assert.Equal(t, []copyTransfer{{node, "a"}, {node, "b"}}, newDelivery(p, "/srv/new", false).transfers)
		assert.Empty(t, newDelivery(p, "/srv/new", true).transfers)
	}
}

func TestLocalStepsNeedNoTransfer(t *testing.T) {
	staging := restore.NewStaging(&recovery.Host{}, "point")
	staging.Add(analyze.KeptFile{Paths: []string{"OUT/n1"}})

	for _, c := range []analyze.Command{
		{Run: staging.Actions(1)[0].Code.Block()},
		{Node: "n1", Run: "tar -C OUT/n1 -cf - . | kubectl exec -i n1 -- tar -xf -", Remote: true},
	} {
		p := &analyze.Plan{Steps: []analyze.Step{{Op: analyze.Copy, Node: "n1"}}, Commands: []analyze.Command{c}}
		d := newDelivery(p, "/srv/new", false)

		assert.Empty(t, d.transfers)
		assert.Empty(t, d.unused)
		assert.NotContains(t, answer.WithOutputPath(c.Run, d.pathFor(p.Commands)), "OUT")
	}
}

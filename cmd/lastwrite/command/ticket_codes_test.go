package command

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/report"
)

// planCodes returns the codes of the plans that have steps.
func planCodes(clusters []analyze.Cluster) (codes []string) {
	for _, c := range clusters {
		for _, p := range c.Plans {
			if len(p.Commands) > 0 {
				codes = append(codes, report.PlanCode(&c, &p))
			}
		}
	}
	return codes
}

func assertDistinctCodes(t *testing.T, clusters []analyze.Cluster) {
	t.Helper()
	for _, c := range clusters {
		owners := map[string]string{}
		for _, p := range c.Plans {
			code := report.PlanCode(&c, &p)
			assert.Empty(t, owners[code], "that plan has the code of %s", p.ID)
			owners[code] = p.ID
		}
	}
}

// renamed gives the nodes of a case names that sort as its directories do, or in reverse.
func renamed(c *fixtures.Case, isReversed bool) []argument {
	args := nodeArguments(c)
	if isReversed {
		slices.Reverse(args)
	}
	for i := range args {
		args[i].name = fmt.Sprintf("host%c", 'a'+i)
	}
	return args
}

func TestNamesDoNotChangeTheCodes(t *testing.T) {
	fixtures.FullTier(t)
	t.Parallel()
	cases := [][2]string{{"manticore", "split-brain-every-type"}, {"wesql", "split-brain-forced-single"}}
	for _, family := range bundledFamilies {
		for _, name := range fixtures.Sample(fixtures.Cases(family), 2) {
			cases = append(cases, [2]string{family, name})
		}
	}

	for _, c := range cases {
		t.Run(c[0]+"/"+c[1], func(t *testing.T) {
			t.Parallel()
			given := fixtures.Open(t, c[0], c[1])
			forward := analyseTest(t, renamed(given, false)).result.Clusters
			backward := analyseTest(t, renamed(given, true)).result.Clusters
			assert.ElementsMatch(t, planCodes(forward), planCodes(backward))
		})
	}
}

// assertDistinctCodesWhileRunning declares a minority and a majority as running. That can add plans with equal fates.
func assertDistinctCodesWhileRunning(t *testing.T, args []argument, nodes []string) {
	t.Helper()
	for _, running := range [][]string{nodes[:1], nodes[:len(nodes)/2+1]} {
		options := &inputOptions{Quiet: true, LiveOK: true, Texts: true, admitsMissingData: true, rows: noRows, Running: running}
		a, err := analyse(t.Context(), testEnv(t), args, options)
		require.NoError(t, err)
		assertDistinctCodes(t, a.result.Clusters)
		a.close()
	}
}

func TestCodeFromAnEqualPeerSelectsItsSide(t *testing.T) {
	fixtures.FullTier(t)
	t.Parallel()
	args := nodeArguments(fixtures.Open(t, "manticore", "split-brain-every-type"))
	selected := func(o inputOptions) (*analyze.Cluster, *analyze.Plan) {
		a, err := analyse(t.Context(), testEnv(t), args, &o)
		require.NoError(t, err)
		t.Cleanup(a.close)
		return &a.result.Clusters[0], &a.result.Clusters[0].Plans[0]
	}

	for _, side := range analyseTest(t, args).result.Clusters[0].Histories {
		for _, node := range side.Nodes {
			code := report.PlanCode(selected(inputOptions{Choose: node, showsChoice: true}))
			_, plan := selected(inputOptions{Plan: code})
			assert.Contains(t, side.Nodes, plan.Base)
		}
	}
}

func TestPlanIDOfAnEqualNodeSelectsIt(t *testing.T) {
	fixtures.FullTier(t)
	c := fixtures.Open(t, "galera", "all-killed-under-load")
	for _, n := range c.Nodes {
		options := &inputOptions{Quiet: true, Plan: "continue-from-" + n.Name}
		a, err := analyse(t.Context(), testEnv(t), []argument{{path: c.Dir}}, options)
		require.NoError(t, err, n.Name)
		defer a.close()

		require.Len(t, a.result.Clusters[0].Plans, 1)
		assert.Equal(t, n.Name, a.result.Clusters[0].Plans[0].Base)
	}
}

func TestTwinPlansHaveTheirOwnCodes(t *testing.T) {
	t.Parallel()
	args := nodeArguments(fixtures.Field(t, "cowsql", "same-range-twice"))
	c := &analyseTest(t, args).result.Clusters[0]
	require.Len(t, c.Plans, 2)

	for _, p := range c.Plans {
		code := report.PlanCode(c, &p)
		a, err := analyse(t.Context(), testEnv(t), args, &inputOptions{Plan: code})
		require.NoError(t, err)
		t.Cleanup(a.close)
		assert.Equal(t, p.ID, a.result.Clusters[0].Plans[0].ID)
		assert.Equal(t, []string{code}, planCodes(a.result.Clusters))

		p.Proof.HasTwin = false
		_, err = analyse(t.Context(), testEnv(t), args, &inputOptions{Plan: report.PlanCode(c, &p)})
		assert.Error(t, err, "the code of earlier releases fits both")
	}
}

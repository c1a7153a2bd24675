package command

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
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
func renamed(c *fixtures.Case, isReversed bool) []invocation.Argument {
	args := nodeArguments(c)
	if isReversed {
		slices.Reverse(args)
	}
	for i := range args {
		args[i].Name = fmt.Sprintf("host%c", 'a'+i)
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
			forward := analyseTest(t, renamed(given, false)).Result.Clusters
			backward := analyseTest(t, renamed(given, true)).Result.Clusters
			assert.ElementsMatch(t, planCodes(forward), planCodes(backward))
		})
	}
}

// assertDistinctCodesWhileRunning declares a minority and a majority as running. That can add plans with equal fates.
func assertDistinctCodesWhileRunning(t *testing.T, args []invocation.Argument, nodes []string) {
	t.Helper()
	for _, running := range [][]string{nodes[:1], nodes[:len(nodes)/2+1]} {
		options := &invocation.InputOptions{Quiet: true, LiveOK: true, Texts: true, AdmitsMissingData: true, RowUse: invocation.NoRows, Running: running}
		a, err := invocation.Analyse(t.Context(), testEnv(t), args, options)
		require.NoError(t, err)
		assertDistinctCodes(t, a.Result.Clusters)
		a.Close()
	}
}

func TestCodeFromAnEqualPeerSelectsItsSide(t *testing.T) {
	fixtures.FullTier(t)
	t.Parallel()
	args := nodeArguments(fixtures.Open(t, "manticore", "split-brain-every-type"))
	selected := func(o invocation.InputOptions) (*analyze.Cluster, *analyze.Plan) {
		a, err := invocation.Analyse(t.Context(), testEnv(t), args, &o)
		require.NoError(t, err)
		t.Cleanup(a.Close)
		return &a.Result.Clusters[0], &a.Result.Clusters[0].Plans[0]
	}

	for _, side := range analyseTest(t, args).Result.Clusters[0].Histories {
		for _, node := range side.Nodes {
			code := report.PlanCode(selected(invocation.InputOptions{Choose: node, ShowsChoice: true}))
			_, plan := selected(invocation.InputOptions{Plan: code})
			assert.Contains(t, side.Nodes, plan.Base)
		}
	}
}

func TestPlanIDOfAnEqualNodeSelectsIt(t *testing.T) {
	fixtures.FullTier(t)
	c := fixtures.Open(t, "galera", "all-killed-under-load")
	for _, n := range c.Nodes {
		options := &invocation.InputOptions{Quiet: true, Plan: "continue-from-" + n.Name}
		a, err := invocation.Analyse(t.Context(), testEnv(t), []invocation.Argument{{Path: c.Dir}}, options)
		require.NoError(t, err, n.Name)
		defer a.Close()

		require.Len(t, a.Result.Clusters[0].Plans, 1)
		assert.Equal(t, n.Name, a.Result.Clusters[0].Plans[0].Base)
	}
}

func TestTwinPlansHaveTheirOwnCodes(t *testing.T) {
	t.Parallel()
	args := nodeArguments(fixtures.Field(t, "cowsql", "same-range-twice"))
	c := &analyseTest(t, args).Result.Clusters[0]
	require.Len(t, c.Plans, 2)

	for _, p := range c.Plans {
		code := report.PlanCode(c, &p)
		a, err := invocation.Analyse(t.Context(), testEnv(t), args, &invocation.InputOptions{Plan: code})
		require.NoError(t, err)
		t.Cleanup(a.Close)
		assert.Equal(t, p.ID, a.Result.Clusters[0].Plans[0].ID)
		assert.Equal(t, []string{code}, planCodes(a.Result.Clusters))

		p.Proof.HasTwin = false
		_, err = invocation.Analyse(t.Context(), testEnv(t), args, &invocation.InputOptions{Plan: report.PlanCode(c, &p)})
		assert.Error(t, err, "the code of earlier releases fits both")
	}
}

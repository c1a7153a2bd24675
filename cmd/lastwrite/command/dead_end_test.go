package command_test

import (
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/findings"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/report"
)

var (
	// An answer that waits can have its request in the headline.
	namedRequest = regexp.MustCompile(`(?i)\b(upgrade|downgrade|rename|provide|add a copy|run the same|analyze again)\b`)

	conditionalBan = regexp.MustCompile(`\b(before|while|unless|until|if)\b`)
	explainHint    = regexp.MustCompile(`lastwrite explain (LW\w+)`)
	stopAdvice     = regexp.MustCompile(`(?s)## What to do.*\b(Stop|Restart) (all|every|the (server|node|cluster)).*## What it costs`)
)

// memberFlags returns no flags, and each combination of --running and --lost that the checks of a case use.
func memberFlags(c fixtures.StoredCase) []string {
	var truth struct{ Checks []struct{ Text []string } }
	_ = json.Unmarshal(c.Truth, &truth) // not every case has checks

	all := []string{""}
	for _, check := range truth.Checks {
		all = append(all, strings.Join(regexp.MustCompile(`--(running|lost) \S+`).FindAllString(strings.Join(check.Text, " "), -1), " "))
	}
	return slices.Compact(slices.Sorted(slices.Values(all)))
}

// TestNoDeadEnd: a page with an error has steps, a choice or a request for named evidence, and none of its NEVER lines forbids them.
// The same pass checks that the terminal's page has every precondition, order and loss.
func TestNoDeadEnd(t *testing.T) {
	fixtures.FullTier(t)
	cases := fixtures.Stored(t, "corpus", "field", "solved", "unsolved")
	require.Greater(t, len(cases), 30)

	for _, stored := range fixtures.Sample(cases, 80) {
		archive := stored.Archive
		t.Run(stored.Name, func(t *testing.T) {
			t.Parallel()
			for _, flags := range memberFlags(stored) {
				stdout := command.ReportWithCheckedPage(t, archive, strings.Fields(flags)...)
				var d report.Document
				require.NoError(t, json.Unmarshal([]byte(stdout), &d))

				for i := range d.Clusters {
					c := &d.Clusters[i]
					assertWayForward(t, c, d.Clusters)
					assertNothingAskedIsForbidden(t, c)
					if flags == "" {
						assertDiffAgrees(t, c, []string{archive})
					}
				}
			}
		})
	}
}

func assertWayForward(t *testing.T, c *analyze.Cluster, all []analyze.Cluster) {
	t.Helper()
	if !slices.ContainsFunc(c.Findings, func(f analyze.Finding) bool { return f.Severity == analyze.Error }) {
		return
	}

	hasSteps := func(c analyze.Cluster) bool {
		return slices.ContainsFunc(slices.Concat(c.Answer.Now, c.Answer.Then), func(x analyze.Command) bool { return !x.Check })
	}
	isDelegated := strings.Contains(c.Answer.Headline, "Follow the ") && slices.ContainsFunc(all, hasSteps)
	isRequest := c.Answer.Kind == analyze.Wait && namedRequest.MatchString(c.Answer.Headline)
	assert.True(t, hasSteps(*c) || isDelegated || isRequest, "a dead end: %s", c.Answer.Headline)
}

func assertNothingAskedIsForbidden(t *testing.T, c *analyze.Cluster) {
	t.Helper()
	steps := slices.Concat(c.Answer.Now, c.Answer.Then)
	does := func(verb, node string) bool {
		return slices.ContainsFunc(steps, func(x analyze.Command) bool { return strings.HasPrefix(x.Does, verb) && x.On(node) })
	}

	for _, never := range lists.Where(c.Answer.Never, func(x analyze.Command) bool { return !x.Within }) {
		for _, n := range c.Nodes {
			if never.On(n.Name) {
				isAsked := func(x analyze.Command) bool {
					return x.On(n.Name) && never.Run != "" && strings.Contains(x.Run, never.Run)
				}
				assert.False(t, slices.ContainsFunc(steps, isAsked), "%s on %s: %s", never.Run, n.Name, never.Why)
				continue
			}

			for ban := range strings.SplitSeq(never.Why, ", or ") {
				isNamed := slices.Contains(strings.Fields(strings.ReplaceAll(ban, ",", " ")), n.Name)
				switch {
				case never.Node != "" || conditionalBan.MatchString(ban):
				case strings.HasPrefix(ban, "stop") && isNamed:
					assert.EqualValues(t, "serves", n.Status.Service, "only a reply forbids a stop without a condition: %s", ban)
					assert.False(t, does("stop", n.Name) || does("restart", n.Name), ban)
					assertHintsNeedNoStop(t, c)
				case strings.Contains(ban, "bootstrap") && strings.Contains(ban, "any node"):
					assert.False(t, does("bootstrap", n.Name), ban)
				}
			}
		}
	}
}

// assertHintsNeedNoStop reads the pages whose steps an answer tells the reader to follow.
func assertHintsNeedNoStop(t *testing.T, c *analyze.Cluster) {
	t.Helper()
	hints := lists.Map(c.Answer.Now, func(x analyze.Command) string { return x.Run })
	hints = append(hints, lists.Map(c.Plans[0].Basis, func(p analyze.Premise) string { return p.Remedy })...)
	for _, id := range explainHint.FindAllStringSubmatch(strings.Join(hints, "\n"), -1) {
		page, _ := findings.Page(id[1])
		assert.NotRegexp(t, stopAdvice, page, id[1])
	}
}

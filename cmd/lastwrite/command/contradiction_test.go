package command_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/backups/verify"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/report"
)

// A crossCheck compares what the commands say about one stored case.
type crossCheck struct {
	t        *testing.T
	archive  string
	clusters []analyze.Cluster
}

// onceContradicted are the cases of the fast tier.
var onceContradicted = []string{
	"galera/clean-stop-then-boot-doubts-commits",
	"galera/intact-waiter-called-incomplete",
	"galera/standalone-told-to-start-on-a-damaged-redo-log",
	"galera/voted-out-node-has-its-own-rows",
}

// TestNoContradiction: no label, verdict or bundle contradicts a field that lastwrite itself reports.
func TestNoContradiction(t *testing.T) {
	cases := map[string]string{}
	for _, c := range fixtures.Stored(t, "corpus", "field", "solved", "unsolved") {
		cases[c.Name] = c.Archive
	}

	names := append(fixtures.Sample(slices.Sorted(maps.Keys(cases)), fixtures.ByTier(0, 12)), onceContradicted...)
	for _, name := range slices.Compact(slices.Sorted(slices.Values(names))) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			k := &crossCheck{t: t, archive: cases[name]}
			k.clusters = k.analyze(k.archive)
			if len(k.clusters) == 0 {
				return
			}

			for i := range k.clusters {
				c := &k.clusters[i]
				k.checkLabels(c)
				k.checkVerdict(c)
				k.checkRowCounts(c)
			}
			k.checkVerification()
			k.checkStrictBundle()
		})
	}
}

func (k *crossCheck) forbid(isContradiction bool, kind, format string, args ...any) {
	k.t.Helper()
	if isContradiction {
		k.t.Errorf("contradiction [%s] %s", kind, fmt.Sprintf(format, args...))
	}
}

// decode reports false if the command refuses its input.
func (k *crossCheck) decode(into any, args ...string) bool {
	_, stdout, stderr := raftRun(k.t, nil, append(args, "-o", "json")...)
	if stdout != "" {
		require.NoError(k.t, json.Unmarshal([]byte(stdout), into), stderr)
	}
	return stdout != ""
}

func (k *crossCheck) analyze(input string) []analyze.Cluster {
	var d report.Document
	require.True(k.t, k.decode(&d, "analyze", input))
	return d.Clusters
}

func errorIDs(c *analyze.Cluster, node string) []string {
	found := lists.Where(c.Findings, func(f analyze.Finding) bool { return f.Severity == analyze.Error && f.Node == node })
	return lists.Map(found, func(f analyze.Finding) string { return f.ID })
}

func doesNotServe(n *analyze.Node) bool {
	return n.Status != nil && n.Status.Service == nodestate.DoesNotServe
}

var (
	calledMostAdvanced = regexp.MustCompile(`  most advanced( so far)?(  |$)`)
	calledUp           = regexp.MustCompile(`is up on (.*?)(\. |$)`)
)

// checkLabels compares the row of each node, and the headline, with its position and its status.
func (k *crossCheck) checkLabels(c *analyze.Cluster) {
	_, page, _ := raftRun(k.t, nil, "analyze", k.archive, "--cluster", c.ID)
	up := strings.Fields(strings.NewReplacer(",", "", ". ", "").Replace(calledUp.FindString(c.Answer.Headline)))

	for _, n := range c.Nodes {
		row := regexp.MustCompile(`(?m)^  ` + regexp.QuoteMeta(n.Name) + `  .*`).FindString(page)

		// Members that replicate are read at different moments, so their positions prove no lag.
		mayReplicate := n.Status != nil && n.Status.Service != nodestate.NoProcess && !doesNotServe(n)
		isBehind := !mayReplicate && n.Position.Bound == analyze.Exact && slices.ContainsFunc(c.Nodes, func(o *analyze.Node) bool {
			isPeer := slices.Contains(c.Verdict.MostRecent, o.Name) && o.Position.History == n.Position.History
			return isPeer && o.Position.Index > n.Position.Index
		})
		k.forbid(isBehind && calledMostAdvanced.MatchString(row), "label", "a peer is ahead of %q", row)

		isIntact := len(n.Damage)+len(errorIDs(c, n.Name)) == 0
		k.forbid(isIntact && strings.Contains(row, "incomplete files"), "label", "no damage or error explains %q", row)

		k.forbid(doesNotServe(n) && slices.Contains(up, n.Name), "label", "the cluster is up on %s, which does not serve", n.Name)
		k.forbid(doesNotServe(n) && strings.HasSuffix(row, "  running"), "label", "%q looks like a node that serves", row)
	}
}

// checkVerdict compares the answer with the findings, the servers' states and the outages.
func (k *crossCheck) checkVerdict(c *analyze.Cluster) {
	isFine := c.Answer.Kind == analyze.Fine
	isPlainStart := strings.Contains(c.Answer.Headline, "start it as usual")
	k.forbid(isFine && len(errorIDs(c, "")) > 0, "verdict", "fine despite %v", errorIDs(c, ""))
	for _, n := range c.Nodes {
		ids := errorIDs(c, n.Name)
		k.forbid((isFine && n.Member != "no" || isPlainStart) && len(ids) > 0, "verdict", "%q despite %v of %s", c.Answer.Headline, ids, n.Name)
		k.forbid(isFine && doesNotServe(n), "verdict", "fine, but %s does not serve", n.Name)
	}
	if len(c.Plans) == 0 || c.Incident == nil || len(c.Incident.Outages) == 0 {
		return
	}

	doubtsCommits := slices.ContainsFunc(c.Plans[0].Basis, func(p analyze.Premise) bool { return p.ID == analyze.CommitsDurable && p.Risk != "" })
	mayHaveCrashed := slices.ContainsFunc(c.Incident.Outages, func(o analyze.Outage) bool { return o.Kind != analyze.OutageShutdown })
	k.forbid(doubtsCommits && !mayHaveCrashed, "verdict", "all nodes were shut down, but %q", c.Answer.Loses.Text)
}

// checkRowCounts asks diff about each node that the plan replaces while it says that nothing is lost.
func (k *crossCheck) checkRowCounts(c *analyze.Cluster) {
	if c.System != "galera" || c.Answer.Loses.Kind != analyze.LosesNothing || len(c.Plans) == 0 || c.Plans[0].Replay != nil {
		return
	}

	p := &c.Plans[0]
	for _, n := range lists.Where(p.Fates, func(f analyze.NodeFate) bool { return f.Fate.IsReplaced() }) {
		var d analyze.Difference
		k.decode(&d, "diff", k.archive, "--tables", "--node", p.Base, "--node", n.Node)
		for _, table := range d.Sections {
			count := map[string]int{}
			for _, fact := range table.Facts {
				count[fact.Key], _ = strconv.Atoi(fact.Value) // other facts are no numbers
			}

			// The write sets between two positions explain some differences, and may explain the unverified ones.
			surplus := count["rows_b"] - count["rows_a"] - count["explained"] - count["unverified"]
			k.forbid(surplus > 0, "rows", "%s has %d more rows in %s, but %q", n.Node, surplus, table.Title, c.Answer.Loses.Text)
		}
	}
}

// checkVerification compares verify --deep and analyze with each other, and with SQLite's check of what extract writes.
func (k *crossCheck) checkVerification() {
	var verified verify.Result
	k.decode(&verified, "verify", "--deep", k.archive)

	for _, c := range k.clusters {
		for _, n := range c.Nodes {
			v := lists.First(verified.Nodes, func(v verify.Node) bool { return v.Name == n.Name })
			isFine := c.Answer.Kind == analyze.Fine && n.Member != "no"
			k.forbid(isFine && len(v.Problems) > 0, "verify", "analyze says fine, and verify of %s: %s", n.Name, v.How)

			isGivenUp := c.Answer.Kind == analyze.Restore && len(c.Plans) == 0 && len(errorIDs(&c, n.Name)) > 0
			k.forbid(isGivenUp && v.Restorable, "verify", "%s is good, but %q", n.Name, c.Answer.Headline)

			if c.System == "cowsql" && (isFine || v.Restorable) {
				k.forbid(k.isMalformed(n), "extract", "the database of %s is malformed, but analyze says %s and verify %s", n.Name, c.Answer.Kind, v.Verdict)
			}
		}
	}
}

func (k *crossCheck) isMalformed(n *analyze.Node) bool {
	out := filepath.Join(k.t.TempDir(), "rows")
	raftRun(k.t, nil, "extract", k.archive, "--node", n.Name, "--out", out)
	text, err := os.ReadFile(filepath.Join(out, "MANIFEST.json"))
	if err != nil { // a bundle or a spare has no database
		return false
	}

	type database struct{ Integrity *struct{ OK bool } }
	var manifest struct{ Databases []database }
	require.NoError(k.t, json.Unmarshal(text, &manifest))
	return slices.ContainsFunc(manifest.Databases, func(d database) bool { return d.Integrity != nil && !d.Integrity.OK })
}

// checkStrictBundle demands the plan and the states of the files from a bundle, unless that is refused or says that it differs.
func (k *crossCheck) checkStrictBundle() {
	out := filepath.Join(k.t.TempDir(), "ticket.tar.zst")
	raftRun(k.t, nil, "bundle", k.archive, "--redact", "strict", "-o", out)
	if _, err := os.Stat(out); err != nil {
		return
	}

	bundled := k.analyze(out)
	caveats := analyze.Gather(bundled, func(c analyze.Cluster) []analyze.Caveat { return c.Caveats })
	isAdmitted := slices.ContainsFunc(caveats, func(c analyze.Caveat) bool { return c.Kind == analyze.CaveatBundle })
	difference := gocmp.Diff(plansAndStates(k.clusters), plansAndStates(bundled))
	k.forbid(difference != "" && !isAdmitted, "bundle", "-files +bundle:\n%s", difference)
}

// plansAndStates has no names, so neither pseudonyms nor the choice between equal nodes change it.
func plansAndStates(clusters []analyze.Cluster) (facts []string) {
	for _, c := range clusters {
		facts = append(facts, fmt.Sprintf("answer %s, loses %s", c.Answer.Kind, c.Answer.Loses.Kind))
		for _, n := range c.Nodes {
			if n.Status != nil {
				facts = append(facts, fmt.Sprintf("server %s %s", n.Status.State, n.Status.Service))
			}
			if len(c.Plans) > 0 && c.Answer.Kind != analyze.Choose {
				facts = append(facts, fmt.Sprintf("node at %d %s", n.Position.Index, c.Plans[0].FateOf(n.Name)))
			}
		}
	}
	return slices.Sorted(slices.Values(facts))
}

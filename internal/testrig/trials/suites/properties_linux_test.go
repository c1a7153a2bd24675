//go:build trials

package suites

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

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera"
	"github.com/lastwrite/lastwrite/analyze/pipeline"
	"github.com/lastwrite/lastwrite/internal/backups/verify"
	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/report"
)

// checkSnapshots is the second stage.
func checkSnapshots(t *testing.T, dir string) {
	totals, tests := map[string]int{}, map[string]bool{}
	for _, file := range glob(filepath.Join(dir, "*", truthFile)) {
		s := snapshot{dir: filepath.Dir(file)}
		require.NoError(t, json.Unmarshal([]byte(readText(file)), &s))
		for _, n := range s.Nodes {
			if n.lacksInnoDB() {
				*n = node{Errors: n.Errors}
			}
		}
		t.Run(filepath.Base(s.dir), func(t *testing.T) {
			tests[s.Test] = true
			comparison{t, s, totals}.check()
		})
	}
	require.NotEmpty(t, tests, "no snapshot in %s", dir)
	summary := fmt.Sprintf("%6d  tests\n", len(tests))
	for _, name := range slices.Sorted(maps.Keys(totals)) {
		summary += fmt.Sprintf("%6d  %s\n", totals[name], name)
	}
	t.Logf("totals of %s:\n%s", dir, summary)
}

// A comparison holds the analysis of one snapshot against what the servers did.
type comparison struct {
	*testing.T
	snapshot
	totals map[string]int
}

func (c comparison) violatef(kind, format string, args ...any) {
	c.Helper()
	c.totals["violations: "+kind]++
	c.Errorf("%s: %s", kind, fmt.Sprintf(format, args...))
}

func (c comparison) check() {
	names := slices.Sorted(maps.Keys(c.Nodes))
	deep := c.analyze(names, c.dataDir, analyze.Options{Deep: true})
	withLogs := c.analyze(names, func(name string) string { return filepath.Dir(c.errorLog(name)) }, analyze.Options{})
	verified := verify.Clusters(report.Tool{}, deep, nil).Nodes
	for _, name := range names {
		verdict := lists.First(verified, func(n verify.Node) bool { return n.Name == name })
		if truth := c.Nodes[name]; truth.Tables > 0 && len(truth.Complaints) == 0 {
			c.checkHealthy(name, errorsOf(name, slices.Concat(deep, withLogs)), verdict)
		} else {
			c.checkDamaged(name, deep, verdict)
		}
	}
	for _, f := range errorsOf("", slices.Concat(deep, withLogs)) {
		c.checkError(f)
	}
	for _, cluster := range deep {
		c.checkPositions(cluster)
		c.checkWinner(cluster)
	}
}

func (c comparison) analyze(names []string, dir func(name string) string, o analyze.Options) []analyze.Cluster {
	sources := lists.Map(names, func(name string) analyze.Source { return analyze.Folder{Node: name, Dir: os.DirFS(dir(name))} })
	result, err := pipeline.Run(c.Context(), sources, []analyze.System{galera.System{}}, o)
	require.NoError(c, err)
	return result.Clusters
}

func findingsOf(name string, clusters []analyze.Cluster) []analyze.Finding {
	all := analyze.Gather(clusters, func(c analyze.Cluster) []analyze.Finding { return c.Findings })
	return lists.Where(all, func(f analyze.Finding) bool { return f.Node == name })
}

func errorsOf(name string, clusters []analyze.Cluster) []analyze.Finding {
	return lists.Where(findingsOf(name, clusters), func(f analyze.Finding) bool { return f.Severity == analyze.Error })
}

// checkHealthy holds the first property: if the server starts and CHECK TABLE finds nothing,
// every error is confirmed by other evidence, and without an error verify accepts the directory.
func (c comparison) checkHealthy(name string, errors []analyze.Finding, verdict verify.Node) {
	c.totals["healthy directories"]++
	seen := map[string]bool{}
	for _, f := range errors {
		if !seen[f.ID] {
			c.checkError(f)
		}
		seen[f.ID] = true
	}
	delete(seen, "LWG008") // a schema change does not keep a directory from being restored
	if len(seen) == 0 && !verdict.Restorable && !c.hasExternalFiles(name) {
		c.violatef("false error", "verify rejects %s: %s", name, verdict.How)
	}
}

func (c comparison) checkError(f analyze.Finding) {
	if c.isConfirmed(f) {
		c.totals["errors that CHECK TABLE cannot see, confirmed: "+f.ID]++
	} else {
		c.violatef("false error", "%s on %q: %s", f.ID, f.Node, f.Detail)
	}
}

// isConfirmed reports whether the snapshot shows, without the analysis, the state that an error describes.
func (c comparison) isConfirmed(f analyze.Finding) bool {
	log := readText(c.errorLog(f.Node))
	state, _ := realserver.ReadState(c.dataDir(f.Node)) // a missing file confirms nothing
	switch f.ID {
	case "LWG005":
		return strings.LastIndex(log, "--role 'joiner'") > strings.LastIndex(log, "SST succeeded")
	case "LWG007":
		return wasVotedOut(log)
	case "LWG008":
		return state.UUID == realserver.ZeroUUID && !wasVotedOut(log)
	case "LWG014":
		histories := map[string]bool{}
		for name := range c.Nodes {
			if history, seqno := c.position(name); seqno >= 0 {
				histories[history] = true
			}
		}
		return len(histories) > 1
	case "LWG068":
		return c.hasExternalFiles(f.Node)
	}
	return false
}

func wasVotedOut(log string) bool {
	return strings.Contains(log, "Inconsistency detected") || strings.Contains(log, "is inconsistent with group")
}

// hasExternalFiles reports whether a table has a DATA DIRECTORY, which the analysis is not given.
func (c comparison) hasExternalFiles(name string) bool {
	return slices.ContainsFunc(glob(c.dataDir(name)+"/*/*"), func(file string) bool {
		_, err := os.Readlink(file)
		return err == nil || filepath.Ext(file) == ".isl"
	})
}

// checkDamaged holds the second property: if the server does not start or complains about a
// table, verify rejects the directory, or docs/recovery/galera.md lists the miss.
func (c comparison) checkDamaged(name string, clusters []analyze.Cluster, verdict verify.Node) {
	truth := c.Nodes[name]
	c.totals["damaged directories"]++
	if !verdict.Restorable {
		c.totals["damaged directories, rejected"]++
		return
	}
	findings := findingsOf(name, clusters)
	hasFinding := func(ids ...string) bool {
		return slices.ContainsFunc(findings, func(f analyze.Finding) bool { return slices.Contains(ids, f.ID) })
	}
	if !truth.Starts && !hasFinding("LWG054", "LWG061", "LWG140", "LWG143") { // these come with their fix
		c.violatef("miss", "%s does not start: %v", name, truth.Errors)
	}
	for table, complaint := range truth.Complaints {
		switch {
		case strings.Contains(complaint, "has been discarded") && hasFinding("LWG142"):
			c.totals["damaged tables, reported as discarded"]++
		case strings.Contains(complaint, "Unknown storage engine") && !strings.Contains(complaint, "InnoDB"):
			c.totals["damaged tables, missed (known): the options disable their engine"]++
		case c.isOutsideInnoDB(name, table) && !unreadableTable.MatchString(complaint):
			c.totals["damaged tables, missed (known): rows outside InnoDB"]++
		default:
			c.violatef("miss", "%s of %s: %s", table, name, complaint)
		}
	}
}

// unreadableTable matches the complaints that a header or a listing shows without any row.
var unreadableTable = regexp.MustCompile(`marked as crashed|repair failed|doesn't exist|not found|Can't find file|Incorrect (file format|information)`)

func (c comparison) isOutsideInnoDB(name, table string) bool {
	return slices.ContainsFunc(glob(filepath.Join(c.dataDir(name), strings.Replace(table, ".", "/", 1))+"[.#]*"), func(file string) bool {
		return slices.Contains([]string{".MYD", ".MAD", ".CSV", ".ARZ"}, filepath.Ext(file))
	})
}

// checkPositions holds the third property: a recovered position is the one that the server prints.
func (c comparison) checkPositions(cluster analyze.Cluster) {
	for _, n := range cluster.Nodes {
		truth := c.Nodes[n.Name]
		if truth == nil || truth.Position == "" {
			continue
		}
		var facts struct {
			Position string `json:"recovered_position"`
		}
		text, err := json.Marshal(n.Facts)
		require.NoError(c, err)
		require.NoError(c, json.Unmarshal(text, &facts))
		switch facts.Position {
		case "":
			c.totals["positions, given as a bound"]++
		case truth.Position:
			c.totals["positions, exact"]++
		default:
			c.violatef("wrong position", "%s is at %s, not at %s", n.Name, truth.Position, facts.Position)
		}
	}
}

// checkWinner holds the fourth property: no intact member of its history is ahead of the recommended node.
func (c comparison) checkWinner(cluster analyze.Cluster) {
	winner := cluster.Verdict.Recommended
	switch {
	case len(cluster.Nodes) < 2:
		return
	case !cluster.Verdict.Decided:
		c.totals["verdicts, undecided"]++
		return
	}
	c.totals["verdicts checked"]++
	history, seqno := c.position(winner)
	for name, truth := range c.Nodes {
		isIntact := truth.Starts && len(truth.Complaints) == 0 && !wasVotedOut(readText(c.errorLog(name)))
		if h, s := c.position(name); isIntact && (h == history || seqno < 0) && s > seqno {
			c.violatef("wrong winner", "%s is at %d, and %s at %d", winner, seqno, name, s)
		}
	}
}

// position returns the history and the seqno that a start of a node would use, -1 if there is none.
func (c comparison) position(name string) (history string, seqno int64) {
	require.Contains(c, c.Nodes, name)
	history, number, _ := strings.Cut(c.Nodes[name].Position, ":")
	seqno, err := strconv.ParseInt(number, 10, 64)
	if err != nil {
		return "", -1
	}
	if state, err := realserver.ReadState(c.dataDir(name)); err == nil && state.UUID == history {
		seqno = max(seqno, state.Seqno)
	}
	return history, seqno
}

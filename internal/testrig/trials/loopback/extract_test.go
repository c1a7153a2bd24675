//go:build trials

package loopback

import (
	"bytes"
	"cmp"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/rows/handback"
	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// checkExtraction holds a property after an outage: what the most advanced node has and the
// least advanced one lacks, replayed on a copy of the latter, gives the tables of the former.
func (tr *trial) checkExtraction() {
	c := tr.analyze(tr.cluster.Nodes, analyze.Options{})
	exact := lists.Where(c.Nodes, func(n *analyze.Node) bool {
		inSchemaChange := slices.ContainsFunc(c.Findings, func(f analyze.Finding) bool { return f.ID == "LWG008" && f.Node == n.Name })
		return n.Position.Bound == analyze.Exact && !inSchemaChange
	})
	if len(exact) < 2 || len(accusations(c)) > 0 {
		return
	}
	slices.SortFunc(exact, func(a, b *analyze.Node) int { return cmp.Compare(a.Position.Index, b.Position.Index) })
	older, newer := exact[0], exact[len(exact)-1]
	request, _ := handback.NewRequest(newer, older, c.Nodes)
	script, summary := tr.extract(request, handback.Script)
	switch {
	case !summary.Complete():
		tr.totals["extractions with a gap"]++
		return
	case summary.Replayable == 0 && older.Position.Index == newer.Position.Index:
		return
	}
	defer tr.spare.Kill()
	tr.startCopy(newer.Name)
	want := tr.replicatedChecksums()
	compare := func(form string, err error) {
		tr.totals["extractions replayed, "+form]++
		if got := tr.replicatedChecksums(); err != nil || got != want {
			tr.violatef(homes(tr.cluster.Nodes...), "the %s of %s replayed on %s: %v\n%s", form, newer.Name, older.Name, err, difference(want, got))
		}
	}
	tr.startCopy(older.Name)
	if summary.Replayable == 0 {
		compare("empty replay", nil)
		return
	}
	skipped, err := tr.runReplay(script, tr.spare)
	compare("SQL", err)
	tr.totals["extractions replayed, transactions"] += int(summary.Replayable)
	if skipped > 0 { // the binary log stops at such a statement
		return
	}
	log, _ := tr.extract(request, handback.BinlogOnly)
	events, err := exec.CommandContext(tr.Context(), "mariadb-binlog", "--no-defaults", filepath.Join(log, "replay.binlog")).Output()
	require.NoError(tr, err)
	tr.startCopy(older.Name)
	_, err = tr.spare.SQL(tr.Context(), string(events))
	compare("binary log", err)
}

func (tr *trial) extract(r handback.Request, f handback.Format) (dir string, s *handback.Summary) {
	x, err := handback.Open(tr.Context(), r)
	require.NoError(tr, err)
	defer x.Close()
	dir = tr.TempDir()
	s, err = x.Write(tr.Context(), dir, f)
	require.NoError(tr, err)
	return dir, s
}

// startCopy bootstraps the spare server on a copy of a node.
func (tr *trial) startCopy(name string) {
	tr.spare.Kill()
	require.NoError(tr, tr.spare.Adopt(tr.Context(), lists.First(tr.cluster.Nodes, func(n *realserver.Node) bool { return n.Name == name }).Dir))
	state, err := realserver.ReadState(tr.spare.Dir)
	require.NoError(tr, err)
	state.SafeToBootstrap = true
	require.NoError(tr, realserver.WriteState(tr.spare.Dir, state))
	require.NoError(tr, tr.spare.Bootstrap(tr.Context()))
}

func (tr *trial) replicatedChecksums() string {
	const utf8 = "SET NAMES utf8mb4;\n"
	return tr.sql(tr.spare, utf8+tr.sql(tr.spare, utf8+"SELECT CONCAT('CHECKSUM TABLE `', table_schema, '`.`', table_name, '` EXTENDED;') "+
		"FROM information_schema.tables WHERE engine = 'InnoDB' AND table_schema NOT IN ('mysql', 'sys') ORDER BY 1"))
}

// runReplay runs replay.sh as an operator does who finds that each schema change at which it
// stops had also failed in the cluster.
func (tr *trial) runReplay(dir string, n *realserver.Node) (skipped int, err error) {
	args := []string{filepath.Join(dir, "replay.sh")}
	for ; ; skipped++ {
		out, err := exec.CommandContext(tr.Context(), "sh", append(args, n.Client()...)...).CombinedOutput()
		if err == nil {
			return skipped, nil
		}
		if !bytes.Contains(out, []byte("--skip")) {
			return skipped, fmt.Errorf("%w: %s", err, out)
		}
		tr.notef("skipping in the replay: %s", strings.SplitN(string(out), "Check its tables", 2)[0])
		tr.totals["schema changes skipped in a replay"]++
		args = append(args[:1:1], "--skip")
	}
}

// prepareReplay extracts what a plan replays, before any file changes. The result runs its replay step.
func (tr *trial) prepareReplay(plan analyze.Plan) func(*realserver.Node) error {
	if plan.Replay == nil {
		return nil
	}
	nodes := tr.analyze(tr.cluster.Nodes, analyze.Options{}).Nodes
	named := func(name string) *analyze.Node {
		return lists.First(nodes, func(n *analyze.Node) bool { return n.Name == name })
	}
	request, _ := handback.NewRequest(named(plan.Replay.Node), named(plan.Base), nodes)
	request.From.Seqno, request.To.Seqno = int64(plan.Replay.First), int64(plan.Replay.Last)
	dir, summary := tr.extract(request, handback.Script)
	tr.totals["plans carried out, rolled forward"]++
	return func(n *realserver.Node) error {
		skipped, err := tr.runReplay(dir, n)
		if plan.Provided == "" && skipped > 0 || !summary.Complete() {
			return fmt.Errorf("the replay is not what the plan says: %d statements skipped, gaps %v, withheld %v", skipped, summary.Gaps, summary.Withheld)
		}
		return err
	}
}

//go:build trials

package loopback

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
	"github.com/lastwrite/lastwrite/internal/testrig/trials/oracle"
	"github.com/lastwrite/lastwrite/kit/lists"
)

func (tr *trial) ledgerOf(n *realserver.Node, prefix string) ([]int64, error) {
	out, err := n.SQL(tr.Context(), prefix+"SELECT id FROM app.ledger ORDER BY id")
	return lists.Map(strings.Fields(out), func(field string) int64 {
		id, err := strconv.ParseInt(field, 10, 64)
		require.NoError(tr, err)
		return id
	}), err
}

// heldWrites returns the writes that a real server finds in a copy of a node's directory.
func (tr *trial) heldWrites(n *realserver.Node) []int64 {
	defer tr.spare.Kill()
	require.NoError(tr, tr.spare.Adopt(tr.Context(), n.Dir))
	err := tr.spare.StartAlone(tr.Context())
	var ids []int64
	if err == nil {
		ids, err = tr.ledgerOf(tr.spare, "")
	}
	if err != nil {
		tr.notef("a copy of %s has no readable ledger: %.300s", n.Name, err)
		tr.totals["directories without a readable ledger"]++
	}
	return ids
}

// recoverAfterAttempts holds every plan against the writes in the directories, and carries one out.
// It reports whether the cluster is fit for another round.
func (tr *trial) recoverAfterAttempts() bool {
	tr.totals["outages"]++
	before := tr.TempDir()
	defer os.RemoveAll(before)
	var saved []string
	writes := oracle.Writes{Acknowledged: tr.ledger.acknowledged, Attempted: tr.ledger.last, Held: map[string][]int64{}}
	for _, n := range tr.cluster.Nodes {
		saved = append(saved, filepath.Join(before, n.Name))
		require.NoError(tr, realserver.CopyDir(tr.Context(), n.Home, filepath.Join(before, n.Name)))
		writes.Held[n.Name] = tr.heldWrites(n)
		tr.notef("%s has %d writes, and lacks %d acknowledged ones", n.Name, len(writes.Held[n.Name]), len(writes.MissingFrom(writes.Held[n.Name])))
	}
	c := tr.analyze(tr.cluster.Nodes, analyze.Options{})
	given := answer.Answer(&c, nil, "", false)
	isDecision := given.Kind == analyze.Choose || given.Kind == analyze.Wait
	tr.notef("answer (%s): %s (%s)", given.Kind, given.Headline, given.Loses.Text)
	tr.totals[fmt.Sprintf("answers, %s", given.Kind)]++
	plan, ok := tr.choosePlan(c, operatorAction{})
	if !ok {
		tr.violatef(saved, "no plan can be carried out")
		return false
	}
	check := func(p *analyze.Plan, kept []int64) {
		stated := answer.LossesOf(&c, p)
		tr.notef("plan %s: %s; really %d", p.ID, stated.Text, len(writes.MissingFrom(kept)))
		tr.totals["loss statements, "+oracle.FormOf(stated)]++
		if err := writes.CheckStatement(stated, kept); err != nil {
			tr.violatef(saved, "plan %s: %v", p.ID, err)
		}
		if discarded := writes.Discarded(kept); len(discarded) > 0 && !isDecision && p.ID == c.Plans[0].ID {
			tr.violatef(saved, "the default plan %s discards %d acknowledged writes that a directory has", p.ID, len(discarded))
		}
	}
	for _, p := range c.Plans {
		if p.ID != plan.ID && p.Kind != analyze.Wait && p.Replay == nil {
			check(&p, writes.Held[p.Base])
		}
	}
	if err := tr.carryOut(plan); err != nil {
		tr.violatef(saved, "the plan %s fails: %v", plan.ID, err)
		return false
	}
	var kept []int64
	for i, n := range tr.cluster.Nodes {
		ids, err := tr.ledgerOf(n, "SET wsrep_sync_wait = 15; ")
		if err != nil || i > 0 && !slices.Equal(ids, kept) {
			tr.violatef(saved, "after the plan %s, %s has other rows than the first node (%v)", plan.ID, n.Name, err)
			return false
		}
		kept = ids
		tr.removeOriginals(n)
	}
	tr.totals["plans carried out"]++
	check(&plan, kept)
	missing := writes.MissingFrom(kept)
	tr.ledger.acknowledged = slices.DeleteFunc(tr.ledger.acknowledged, func(id int64) bool { return slices.Contains(missing, id) })
	return true
}

package powercut

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost/clusters"
)

// A truth is what the trial knows about an outage, and the program does not.
type truth struct {
	present, lost []*host
	positions     map[string]int64 // as the servers recover them
	// sides has two entries after a fork. One entry is a cluster that serves while other members return.
	sides              []side
	keepsPlainSentence bool // nothing in this outage is a reason for a condition
}

// A side is a set of hosts with the acknowledged writes that only they have.
type side struct {
	hosts  []*host
	writes []string
}

// recover brings the cluster back as the program says, checks all properties, and returns the acknowledged writes that are gone.
func (tr *trial) recover(t truth) (missing []string) {
	kept := side{hosts: t.present}
	if len(t.sides) > 0 {
		kept = pick(tr.random, t.sides...)
	}
	r, hadChoice := tr.decide(t, kept.hosts)
	p := r.plan()
	switch {
	case len(t.sides) > 1 && !hadChoice:
		tr.violatef("a fork decided without the operator", "the plan continues from %s", p.Base)
	case len(t.sides) == 0 && hadChoice:
		tr.violatef("a choice without a fork", "%s", r.Answer.Headline)
	case len(t.sides) > 0 && !slices.Contains(names(kept.hosts), p.Base):
		tr.violatef("a wrong winner", "the plan continues from %s, not from one of %v", p.Base, names(kept.hosts))
	case len(t.sides) == 0:
		tr.checkWinner(r, t.positions)
	}
	for _, h := range tr.auxiliary {
		if fate := p.FateOf(h.Name); fate != analyze.FateUnused {
			tr.violatef("a host taken for a data node", "%s is %q", h.Name, fate)
		}
	}
	tr.execute(r, t.present)
	members := lists.Where(t.present, func(h *host) bool {
		return !slices.Contains(p.Fates, analyze.NodeFate{Node: h.Name, Fate: analyze.FateUnused})
	})
	require.NoError(tr, tr.family.awaitService(members), "the cluster does not serve after the plan")
	tr.dropUnsharedTables(r, members)
	acknowledged := clusters.Missing(tr.acknowledged(), tr.givenUp)
	missing = clusters.Missing(acknowledged, tr.checkTables(members))
	tr.add(tr.familyName+": acknowledged writes looked up", len(acknowledged))
	tr.notef("%d of %d acknowledged writes are missing", len(missing), len(acknowledged))
	if r.Answer.Loses.Text == recovery.PastLossesUnchecked { // the servers have recovered by themselves
		t.keepsPlainSentence = false
	}
	tr.checkStatement(r.Answer.Loses, len(missing), t)
	if gone := len(kept.writes) - len(clusters.Missing(kept.writes, missing)); gone > 0 && tr.isDurable && slices.Contains(names(kept.hosts), p.Base) {
		tr.violatef("the kept side has lost writes", "%d", gone)
	}
	if len(t.sides) > 1 {
		tr.checkOriginals(t.sides, p.Base, members)
	}
	if !tr.Failed() {
		tr.family.tidy(members)
	}
	return missing
}

// violatef fails the trial. The recovery continues, so that the case shows the consequences.
func (tr *trial) violatef(property, format string, args ...any) {
	tr.Helper()
	tr.count("VIOLATIONS: " + property)
	tr.Errorf("%s: %s", property, fmt.Sprintf(format, args...))
}

// checkWinner requires that no node recovers a higher position than the base. The exception is a node that the
// report shows as damaged, if the plan replays its transactions or lists them as lost. In a joint start of encrypted
// nodes the base is only a name: the servers elect the most advanced of those that start together.
func (tr *trial) checkWinner(r report, positions map[string]int64) {
	p := r.plan()
	if len(positions) > 0 {
		tr.count("winners compared with the servers' positions")
	}
	for _, node := range nodesAhead(positions, p.Base) {
		isDamaged := slices.ContainsFunc(r.Findings, func(f finding) bool { return f.Node == node && f.Severity == "error" })
		isDisclosed := p.Replay != nil || slices.ContainsFunc(p.Loses, func(l analyze.Loss) bool { return l.Node == node })
		switch {
		case isDamaged && isDisclosed:
			tr.count("damaged nodes ahead of the base, replayed or listed as lost")
		case tr.isEncrypted && p.FateOf(node) == analyze.FateKept && startsTogether(r.Answer, node, p.Base):
			tr.count("encrypted nodes ahead of the base that started together with it")
		default:
			tr.violatef("a wrong winner", "the plan continues from %s, and %s is ahead: %v", p.Base, node, positions)
		}
	}
}

// startsTogether reports whether the last step before the cluster serves is one plain start of both nodes.
func startsTogether(a analyze.Answer, node, base string) bool {
	steps := lists.Where(a.Now, func(c analyze.Command) bool { return !c.Check })
	if len(steps) == 0 {
		return false
	}
	last := steps[len(steps)-1]
	return strings.HasPrefix(last.Run, "systemctl start") && last.On(node) && last.On(base)
}

// nodesAhead returns the nodes with a higher position than the base. A base without one is behind all.
func nodesAhead(positions map[string]int64, base string) []string {
	reached, isKnown := positions[base]
	return lists.Where(slices.Sorted(maps.Keys(positions)), func(node string) bool { return !isKnown || positions[node] > reached })
}

// checkTables requires readable and equal tables on all members, and returns the writes that all of them have.
func (tr *trial) checkTables(members []*host) (stored []string) {
	var first map[string]string
	for i, h := range members {
		ids, tables, err := tr.family.read(h)
		if err != nil {
			tr.violatef("unreadable tables", "%s: %v", h.Name, err)
			tr.FailNow()
		}
		if i == 0 {
			stored = ids
			first = tables
		}
		if !maps.Equal(first, tables) {
			tr.violatef("different tables", "%s has %v, and %s has %v", members[0].Name, first, h.Name, tables)
		}
		stored = clusters.Missing(stored, clusters.Missing(stored, ids))
	}
	tr.count("recoveries whose tables were compared")
	return stored
}

// The kinds of loss statements.
const (
	plainSentence = "nothing is lost"
	countedLoss   = "a counted loss"
	otherLoss     = "a conditional or unknown loss"
)

// judgeStatement returns the kind of a loss statement, and whether it is true if so many acknowledged writes are missing.
func judgeStatement(loses analyze.Losses, missing int) (kind string, isTrue bool) {
	switch {
	case !loses.Known:
		return otherLoss, true
	case loses.Entries == 0:
		return plainSentence, missing == 0
	}
	return countedLoss, uint64(missing) <= loses.Entries
}

func (tr *trial) checkStatement(loses analyze.Losses, missing int, t truth) {
	kind, isTrue := judgeStatement(loses, missing)
	tr.count("statements: " + kind)
	if missing > 0 {
		tr.count("statements: " + kind + ", with acknowledged writes missing")
	}
	if !isTrue {
		tr.violatef("a loss above the statement", "the answer says %q, and %d acknowledged writes are missing", loses.Text, missing)
	}
	if tr.isDurable && len(t.sides) == 0 && len(t.lost) == 0 {
		tr.count("with durable settings, all members and no fork: " + kind)
	}
	if t.keepsPlainSentence && !tr.isEncrypted && kind != plainSentence { // encrypted files do not show the positions
		tr.violatef("doubt without a reason", "the answer says %q", loses.Text)
	}
}

// checkOriginals requires that the data of a discarded side is still on one of its hosts.
func (tr *trial) checkOriginals(sides []side, base string, members []*host) {
	for _, s := range sides {
		isSaved := slices.ContainsFunc(s.hosts, func(h *host) bool { return !slices.Contains(members, h) || tr.family.hasOriginal(h) })
		if !isSaved && !slices.Contains(names(s.hosts), base) {
			tr.violatef("an overwritten side", "the data of %v was not set aside", names(s.hosts))
		}
	}
}

func TestJudgeStatement(t *testing.T) {
	for _, c := range []struct {
		loses   analyze.Losses
		missing int
		kind    string
		isTrue  bool
	}{
		{analyze.Losses{Known: true}, 0, plainSentence, true},
		{analyze.Losses{Known: true}, 1, plainSentence, false},
		{analyze.Losses{Known: true, Entries: 5}, 5, countedLoss, true},
		{analyze.Losses{Known: true, Entries: 5}, 6, countedLoss, false},
		{analyze.Losses{}, 9, otherLoss, true},
	} {
		kind, isTrue := judgeStatement(c.loses, c.missing)
		assert.Equal(t, c.kind, kind)
		assert.Equal(t, c.isTrue, isTrue, "%+v", c)
	}
}

func TestNodesAhead(t *testing.T) {
	positions := map[string]int64{"a": 7, "b": 9, "c": 9}
	assert.Empty(t, nodesAhead(positions, "b"))
	assert.Equal(t, []string{"b", "c"}, nodesAhead(positions, "a"))
	assert.Equal(t, []string{"a", "b", "c"}, nodesAhead(positions, "unrecoverable"))
}

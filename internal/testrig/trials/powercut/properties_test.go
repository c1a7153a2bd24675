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
	"github.com/lastwrite/lastwrite/internal/testrig/testhost/clusters"
	"github.com/lastwrite/lastwrite/internal/testrig/trials/oracle"
)

// A truth is what the trial knows about an outage, and the program does not.
type truth struct {
	present, lost []*host
	positions     map[string]int64 // as the servers recover them
	// sides has two entries after a fork. One entry is a cluster that serves while other members return.
	sides              []side
	keepsPlainSentence bool // nothing in this outage is a reason for a condition
	wasShutDown        bool // the servers synced all commits before the cut, with any settings
	mayLackCommits     bool // the power failed while acknowledged commits were not synced
	mayHaveDamage      bool // the outage has interrupted a schema change, or filled a disk
	hasFormed          bool // the units started at boot, and have formed a cluster by themselves
}

// A side is a set of hosts with the acknowledged writes that only they have.
type side struct {
	hosts  []*host
	writes []string
}

// recover brings the cluster back as the program says, checks all properties, and returns the acknowledged writes that are gone.
func (tr *trial) recover(t truth) (missing []string) {
	t.mayLackCommits = tr.wasCut && !tr.isDurable && !t.wasShutDown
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
		tr.checkWinner(r, t)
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
	if len(t.sides) == 0 && len(members) < len(t.present) {
		tr.violatef("a member left out", "the plan brings back only %v", names(members))
	}
	require.NoError(tr, tr.family.awaitService(members), "the cluster does not serve after the plan")
	tr.dropUnsharedTables(r, members)
	acknowledged := clusters.Missing(tr.acknowledged(), tr.givenUp)
	stored := tr.checkTables(members)
	missing = clusters.Missing(acknowledged, stored)
	tr.add(tr.familyName+": acknowledged writes looked up", len(acknowledged))
	tr.notef("%d of %d acknowledged writes are missing", len(missing), len(acknowledged))
	tr.checkStatement(r.Answer.Loses, missing, t.protectedWrites(acknowledged, tr.confirmed, kept), t)
	if len(t.lost) == 0 { // otherwise a returning member may start a fork
		tr.confirmed = stored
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

// checkWinner requires that no node recovers a higher position than the base. The exception is an outage that can
// damage a node, if the plan replays its transactions or lists them as lost. In a joint start of encrypted
// nodes the base is only a name: the servers elect the most advanced of those that start together.
func (tr *trial) checkWinner(r report, t truth) {
	p := r.plan()
	positions := t.positions
	if len(positions) > 0 {
		tr.count("winners compared with the servers' positions")
	}
	for _, node := range nodesAhead(positions, p.Base) {
		switch {
		case t.mayBePassedOver(node, p):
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

func (tr *trial) checkStatement(loses analyze.Losses, missing, protected []string, t truth) {
	form := oracle.FormOf(loses)
	tr.count("statements: " + form)
	if len(missing) > 0 {
		tr.count("statements: " + form + ", with acknowledged writes missing")
	}
	if err := oracle.CheckLoss(loses, missing, protected); err != nil {
		tr.violatef("lost writes", "%v", err)
	}
	if tr.isDurable && t.isWhole() {
		tr.count("with durable settings, all members and no fork: " + form)
	}
	if t.isNeedlessDoubt(loses) && !tr.isEncrypted { // encrypted files do not show the positions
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

func TestNodesAhead(t *testing.T) {
	positions := map[string]int64{"a": 7, "b": 9, "c": 9}
	assert.Empty(t, nodesAhead(positions, "b"))
	assert.Equal(t, []string{"b", "c"}, nodesAhead(positions, "a"))
	assert.Equal(t, []string{"a", "b", "c"}, nodesAhead(positions, "unrecoverable"))
}

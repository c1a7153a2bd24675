//go:build trials

package life

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost/clusters"
	"github.com/lastwrite/lastwrite/internal/testrig/trials/operator"
	"github.com/lastwrite/lastwrite/internal/testrig/trials/oracle"
	"github.com/lastwrite/lastwrite/kit/lists"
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
func (l *cutLife) recover(t truth) (missing []string) {
	t.mayLackCommits = l.wasCut && !l.isDurable && !t.wasShutDown
	kept := side{hosts: t.present}
	if len(t.sides) > 0 {
		kept = pick(l.random, t.sides...)
	}
	r, hadChoice := l.decide(t, kept.hosts)
	p := r.Plans[0]
	switch {
	case len(t.sides) > 1 && !hadChoice:
		l.violatef("a fork decided without the operator", "the plan continues from %s", p.Base)
	case len(t.sides) == 0 && hadChoice:
		l.violatef("a choice without a fork", "%s", r.Answer.Headline)
	case len(t.sides) > 0 && !slices.Contains(names(kept.hosts), p.Base):
		l.violatef("a wrong winner", "the plan continues from %s, not from one of %v", p.Base, names(kept.hosts))
	case len(t.sides) == 0:
		l.checkWinner(r, t)
	}
	for _, h := range l.auxiliary {
		if fate := p.FateOf(h.Name); fate != analyze.FateUnused {
			l.violatef("a host taken for a data node", "%s is %q", h.Name, fate)
		}
	}
	l.execute(r, t.present)
	members := lists.Where(t.present, func(h *host) bool {
		return !slices.Contains(p.Fates, analyze.NodeFate{Node: h.Name, Fate: analyze.FateUnused})
	})
	if len(t.sides) == 0 && len(members) < len(t.present) {
		l.violatef("a member left out", "the plan brings back only %v", names(members))
	}
	require.NoError(l, l.database.awaitService(members), "the cluster does not serve after the plan")
	l.dropUnsharedTables(r, members)
	acknowledged := clusters.Missing(l.acknowledged(), l.givenUp)
	stored := l.checkTables(members)
	missing = clusters.Missing(acknowledged, stored)
	l.add(l.familyName+": acknowledged writes looked up", len(acknowledged))
	l.notef("%d of %d acknowledged writes are missing", len(missing), len(acknowledged))
	l.checkStatement(r.Answer.Loses, missing, t.protectedWrites(acknowledged, l.confirmed, kept), t)
	if len(t.lost) == 0 { // otherwise a returning member may start a fork
		l.confirmed = stored
	}
	if len(t.sides) > 1 {
		l.checkOriginals(t.sides, p.Base, members)
	}
	if !l.Failed() {
		l.database.tidy(members)
	}
	return missing
}

// violatef fails the trial. The recovery continues, so that the case shows the consequences.
func (l *cutLife) violatef(property, format string, args ...any) {
	l.Helper()
	l.tally("VIOLATIONS: " + property)
	l.Errorf("%s: %s", property, fmt.Sprintf(format, args...))
}

// checkWinner requires that no node recovers a higher position than the base. The exception is an outage that can
// damage a node, if the plan replays its transactions or lists them as lost. In a joint start of encrypted
// nodes the base is only a name: the servers elect the most advanced of those that start together.
func (l *cutLife) checkWinner(r operator.Report, t truth) {
	p := r.Plans[0]
	positions := t.positions
	if len(positions) > 0 {
		l.tally("winners compared with the servers' positions")
	}
	for _, node := range nodesAhead(positions, p.Base) {
		switch {
		case t.mayBePassedOver(node, p):
			l.tally("damaged nodes ahead of the base, replayed or listed as lost")
		case l.site.has(encrypted) && p.FateOf(node) == analyze.FateKept && startsTogether(r.Answer, node, p.Base):
			l.tally("encrypted nodes ahead of the base that started together with it")
		default:
			l.violatef("a wrong winner", "the plan continues from %s, and %s is ahead: %v", p.Base, node, positions)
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
func (l *cutLife) checkTables(members []*host) (stored []string) {
	var first map[string]string
	for i, h := range members {
		ids, tables, err := l.database.read(h)
		if err != nil {
			l.violatef("unreadable tables", "%s: %v", h.Name, err)
			l.FailNow()
		}
		if i == 0 {
			stored = ids
			first = tables
		}
		if !maps.Equal(first, tables) {
			l.violatef("different tables", "%s has %v, and %s has %v", members[0].Name, first, h.Name, tables)
		}
		stored = clusters.Missing(stored, clusters.Missing(stored, ids))
	}
	l.tally("recoveries whose tables were compared")
	return stored
}

func (l *cutLife) checkStatement(loses analyze.Losses, missing, protected []string, t truth) {
	form := oracle.FormOf(loses)
	l.tally("statements: " + form)
	if len(missing) > 0 {
		l.tally("statements: " + form + ", with acknowledged writes missing")
	}
	if err := oracle.CheckLoss(loses, missing, protected); err != nil {
		l.violatef("lost writes", "%v", err)
	}
	if l.isDurable && t.isWhole() {
		l.tally("with durable settings, all members and no fork: " + form)
	}
	if t.isNeedlessDoubt(loses) && !l.site.has(encrypted) { // encrypted files do not show the positions
		l.violatef("doubt without a reason", "the answer says %q", loses.Text)
	}
}

// checkOriginals requires that the data of a discarded side is still on one of its hosts.
func (l *cutLife) checkOriginals(sides []side, base string, members []*host) {
	for _, s := range sides {
		isSaved := slices.ContainsFunc(s.hosts, func(h *host) bool { return !slices.Contains(members, h) || l.database.hasOriginal(h) })
		if !isSaved && !slices.Contains(names(s.hosts), base) {
			l.violatef("an overwritten side", "the data of %v was not set aside", names(s.hosts))
		}
	}
}

func TestNodesAhead(t *testing.T) {
	positions := map[string]int64{"a": 7, "b": 9, "c": 9}
	assert.Empty(t, nodesAhead(positions, "b"))
	assert.Equal(t, []string{"b", "c"}, nodesAhead(positions, "a"))
	assert.Equal(t, []string{"a", "b", "c"}, nodesAhead(positions, "unrecoverable"))
}

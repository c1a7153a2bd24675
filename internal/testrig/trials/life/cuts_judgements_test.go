//go:build trials

package life

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/testrig/trials/operator"
	"github.com/lastwrite/lastwrite/internal/testrig/trials/oracle"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// The judgements of this file need no host. Each takes its exemptions from the truth, never from the report.

// protectedWrites returns the writes that must survive under any loss statement. confirmed are those that all
// members served after an earlier outage.
func (t truth) protectedWrites(acknowledged, confirmed []string, kept side) []string {
	switch {
	case t.mayLackCommits:
		return confirmed
	case t.isWhole():
		return acknowledged
	}
	return slices.Concat(confirmed, kept.writes)
}

// isWhole reports whether all members are present, and have one history.
func (t truth) isWhole() bool { return len(t.sides) == 0 && len(t.lost) == 0 }

// leftRunning is the statement of a healthy cluster in a report.
const leftRunning = "nothing is discarded"

// isNeedlessDoubt reports whether an outage deserves the plain sentence, and has got another.
func (t truth) isNeedlessDoubt(stated analyze.Losses) bool {
	isPlain := oracle.FormOf(stated) == oracle.NothingLost && (t.hasFormed || stated.Text != leftRunning)
	return t.keepsPlainSentence && !isPlain
}

// mayBePassedOver reports whether a plan may continue without a node that is ahead of its base.
func (t truth) mayBePassedOver(node string, p analyze.Plan) bool {
	isDisclosed := p.Replay != nil || slices.ContainsFunc(p.Loses, func(l analyze.Loss) bool { return l.Node == node })
	return t.mayHaveDamage && isDisclosed
}

// A past is what a healthy cluster has been through.
type past struct {
	hasCrashedUnsynced bool // it has had an outage, and its settings do not sync each commit
	hasAcceptedLoss    bool // the operator has run a script that did not say "Nothing is lost"
}

// isFalseAlarm judges the report on a healthy cluster.
func (p past) isFalseAlarm(r operator.Report) bool {
	text := r.Answer.Loses.Text
	isExpected := text == leftRunning ||
		p.hasCrashedUnsynced && strings.Contains(text, "restarted after a crash") ||
		p.hasAcceptedLoss && strings.HasPrefix(text, "the recovery accepted")
	hasWarning := slices.ContainsFunc(r.Findings, func(f analyze.Finding) bool { return f.Severity != analyze.Info })
	return r.Answer.Kind != analyze.Fine || !isExpected || hasWarning
}

var unsharedTable = regexp.MustCompile(`shop/(\w+)\.frm`)

// confirmUnsharedTables returns the tables that an LWG185 names, if the servers' own lists, by node, show that difference.
func confirmUnsharedTables(f analyze.Finding, listed map[string][]string) ([]string, error) {
	tables := lists.Map(unsharedTable.FindAllStringSubmatch(f.Detail, -1), func(match []string) string { return match[1] })
	own, isMember := listed[f.Node]
	if len(tables) == 0 || !isMember {
		return nil, errors.New("it names no table of a member")
	}
	var all []string
	for _, names := range listed {
		all = append(all, names...)
	}
	for _, table := range tables {
		if slices.Contains(own, table) || !slices.Contains(all, table) {
			return nil, fmt.Errorf("the servers do not differ in %s: %v", table, listed)
		}
	}
	return tables, nil
}

func TestProtectedWrites(t *testing.T) {
	acknowledged := []string{"old", "kept", "other"}
	kept := side{writes: []string{"kept"}}
	for _, c := range []struct {
		name  string
		truth truth
		want  []string
	}{
		{"all members, and every commit synced", truth{}, acknowledged},
		{"failed starts after a clean stop", truth{keepsPlainSentence: false, wasShutDown: true}, acknowledged},
		{"a cluster that formed by itself", truth{hasFormed: true}, acknowledged},
		{"a cut with unsynced commits", truth{mayLackCommits: true}, []string{"old"}},
		{"a lost member", truth{lost: []*host{{}}}, []string{"old", "kept"}},
		{"a fork", truth{sides: []side{kept, {}}}, []string{"old", "kept"}},
		{"a fork with unsynced commits", truth{sides: []side{kept, {}}, mayLackCommits: true}, []string{"old"}},
	} {
		assert.Equal(t, c.want, c.truth.protectedWrites(acknowledged, []string{"old"}, kept), c.name)
	}
}

func TestNeedlessDoubt(t *testing.T) {
	running := analyze.Losses{Known: true, Text: leftRunning}
	conditional := analyze.Losses{Text: "nothing is lost if it is"}
	stopped := truth{keepsPlainSentence: true}
	formed := truth{keepsPlainSentence: true, hasFormed: true}
	assert.False(t, stopped.isNeedlessDoubt(analyze.Losses{Known: true}))
	assert.True(t, stopped.isNeedlessDoubt(running), "the sentence of a running cluster, for one that is down")
	assert.False(t, formed.isNeedlessDoubt(running))
	assert.True(t, formed.isNeedlessDoubt(conditional))
	assert.False(t, truth{}.isNeedlessDoubt(conditional))
}

func TestPassingOverANodeThatIsAhead(t *testing.T) {
	disclosed := analyze.Plan{Loses: []analyze.Loss{{Node: "n2"}}}
	assert.True(t, truth{mayHaveDamage: true}.mayBePassedOver("n2", disclosed))
	assert.False(t, truth{mayHaveDamage: true}.mayBePassedOver("n3", disclosed))
	assert.False(t, truth{}.mayBePassedOver("n2", disclosed), "only the report calls it damaged")
}

func TestFalseAlarm(t *testing.T) {
	const (
		restarted = "nothing that reached a disk is lost. The cluster may have restarted after a crash"
		accepted  = "the recovery accepted that data loss is unknown"
	)
	for _, c := range []struct {
		past     past
		text     string
		findings []analyze.Finding
		isAlarm  bool
	}{
		{past{}, leftRunning, []analyze.Finding{{Severity: analyze.Info}}, false},
		{past{}, leftRunning, []analyze.Finding{{Severity: analyze.Warning}}, true},
		{past{hasCrashedUnsynced: true}, restarted, nil, false},
		{past{hasAcceptedLoss: true}, restarted, nil, true},
		{past{hasAcceptedLoss: true}, accepted, nil, false},
		{past{hasCrashedUnsynced: true}, accepted, nil, true},
	} {
		r := operator.Report{Answer: analyze.Answer{Kind: analyze.Fine, Loses: analyze.Losses{Text: c.text}}, Findings: c.findings}
		assert.Equal(t, c.isAlarm, c.past.isFalseAlarm(r), "%+v", c)
	}
}

func TestConfirmUnsharedTables(t *testing.T) {
	listed := map[string][]string{"n1": {"writes", "changed_1"}, "n2": {"writes"}}
	tables, err := confirmUnsharedTables(analyze.Finding{Node: "n2", Detail: "It lacks shop/changed_1.frm, which n1 has."}, listed)
	assert.NoError(t, err)
	assert.Equal(t, []string{"changed_1"}, tables)
	for _, wrong := range []analyze.Finding{
		{Node: "n1", Detail: "It lacks shop/changed_1.frm, which n2 has."},
		{Node: "n2", Detail: "It lacks shop/writes.frm, which n1 has."},
		{Node: "n2", Detail: "It lacks shop/changed_2.frm, which n1 has."},
		{Node: "n2", Detail: "It lacks mysql/user.frm, which n1 has."},
		{Node: "n3", Detail: "It lacks shop/changed_1.frm, which n1 has."},
	} {
		_, err := confirmUnsharedTables(wrong, listed)
		assert.Error(t, err, "%+v", wrong)
	}
}

package pipeline

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
)

var noon = time.Date(2027, 1, 4, 12, 0, 0, 0, time.UTC)

// scriptFrom is a record that began some minutes after noon, and finished two minutes later.
func scriptFrom(minutes int, loss string) nodestate.Record {
	begun := noon.Add(time.Duration(minutes) * time.Minute)
	return nodestate.Record{Script: "ab", System: "galera", Begun: begun, Finished: begun.Add(2 * time.Minute), Loss: loss}
}

func observedAfter(age time.Duration, records ...nodestate.Record) *analyze.Node {
	n := &analyze.Node{System: "galera"}
	n.Observed.Facts = &nodestate.Facts{Time: noon.Add(age), Records: records}
	return n
}

func TestWhatSettlesAPossibleLoss(t *testing.T) {
	const words = "an SST may have erased writes"
	unfinished := scriptFrom(10, words)
	unfinished.Finished = time.Time{}

	for name, c := range map[string]struct {
		node      *analyze.Node
		isSettled bool
	}{
		"nothing":                        {observedAfter(time.Hour), false},
		"six days":                       {observedAfter(6 * 24 * time.Hour), false},
		"a week":                         {observedAfter(analyze.PossibleLossNotice), true},
		"it was a step of a script":      {observedAfter(time.Hour, scriptFrom(-1, "")), true},
		"a later script announced it":    {observedAfter(time.Hour, scriptFrom(10, "data loss is unknown: "+words+" of n1")), true},
		"a later script was silent":      {observedAfter(time.Hour, scriptFrom(10, "")), false},
		"it announced another loss":      {observedAfter(time.Hour, scriptFrom(10, "loses 3 transactions")), false},
		"it announced an earlier one":    {observedAfter(time.Hour, scriptFrom(-10, words)), false},
		"the script has not finished":    {observedAfter(time.Hour, unfinished), false},
		"the host was not seen, no time": {&analyze.Node{}, false},
	} {
		event := analyze.PastEvent{Kind: analyze.PossibleLoss, Node: c.node, Logged: noon, Words: words}
		assert.Equal(t, c.isSettled, event.Settlement() != "", name)
	}
}

func TestAScriptExplainsOnlyAnEventThatLiesWhollyInScripts(t *testing.T) {
	event := analyze.PastEvent{Kind: analyze.PossibleLoss, Node: observedAfter(time.Hour, scriptFrom(-1, "")), Logged: noon, UTC: noon.Add(-time.Hour)}
	assert.Empty(t, event.Settlement(), "the node was overwritten by hand before")

	event.Node = observedAfter(time.Hour, scriptFrom(-61, ""), scriptFrom(-1, ""))
	assert.NotEmpty(t, event.Settlement())
}

func TestAnAnnouncementFollowsTheEventInEveryPossibleZone(t *testing.T) {
	n := observedAfter(time.Hour, scriptFrom(-30, "erased"))
	n.Observed.Facts.UTCOffset = 3600
	event := analyze.PastEvent{Kind: analyze.PossibleLoss, Node: n, Logged: noon, Words: "erased"}
	assert.Empty(t, event.Settlement(), "the error log may be in UTC")

	n.Observed.Last = &analyze.LastRun{File: analyze.JournalLog}
	assert.NotEmpty(t, event.Settlement())
}

func TestOnlyEvidenceSettlesTrouble(t *testing.T) {
	event := analyze.PastEvent{Kind: analyze.Trouble, Node: observedAfter(1000*time.Hour, scriptFrom(-1, "")), Logged: noon}
	f := analyze.Finding{Severity: analyze.Warning, Impact: analyze.Impact{LossUnknown: "unknown"}}
	f.Settle(event)
	assert.Equal(t, analyze.Warning, f.Severity)

	event.EndedBy = "It has joined since."
	f.Settle(event)
	assert.Equal(t, analyze.Info, f.Severity)
	assert.Zero(t, f.Impact)
}

func TestOnlyWhatAPlanCanDestroyNeedsConsent(t *testing.T) {
	earlierDoubt := func(node string) analyze.Basis {
		return analyze.Basis{analyze.FilesComplete.Of(node).Unknown("something happened").Earlier()}
	}
	kept, emptied := []analyze.NodeFate{{Node: "n2", Fate: analyze.FateKept}}, []analyze.NodeFate{{Node: "n2", Fate: analyze.FateEmptied}}

	for name, c := range map[string]struct {
		plan     analyze.Plan
		destroys bool
	}{
		"nothing":                       {analyze.Plan{Fates: emptied}, false},
		"its own loss":                  {analyze.Plan{Loses: []analyze.Loss{{Entries: 1}}}, true},
		"its own doubt":                 {analyze.Plan{Basis: analyze.Basis{analyze.InHistory.Of("n2").Unknown("it may be ahead")}}, true},
		"an earlier doubt":              {analyze.Plan{Basis: earlierDoubt(""), Fates: kept}, false},
		"and a node that may have rest": {analyze.Plan{Basis: earlierDoubt(""), Fates: emptied}, true},
		"a damaged donor":               {analyze.Plan{Basis: earlierDoubt("n1"), Fates: kept}, true},
		"an earlier loss":               {analyze.Plan{Loses: []analyze.Loss{{Entries: 1, IsEarlier: true, Unextractable: true}}, Fates: kept}, false},
		"one that can still be saved":   {analyze.Plan{Loses: []analyze.Loss{{Entries: 1, IsEarlier: true}}, Fates: kept}, true},
	} {
		c.plan.SumUpBasis()
		assert.Equal(t, c.destroys, c.plan.DestroysData(), name)
	}
}

func TestNoPlanSupersedesAReplay(t *testing.T) {
	stopped, replaying := nodestate.Record{Script: "01", System: "galera"}, nodestate.Record{Script: "02", System: "galera", Replay: 3}
	assert.Equal(t, []string{"01"}, analyze.SupersededScripts([]*analyze.Node{observedAfter(0, stopped, replaying, scriptFrom(0, ""))}))
}

func TestAFinishedScriptSettlesTheDirectoryThatItSetAside(t *testing.T) {
	finished := scriptFrom(0, "")
	finished.Aside = []string{"/var/lib/mysql.before-recovery"}
	unfinished := finished
	unfinished.Finished = time.Time{}

	for name, c := range map[string]struct {
		records  []nodestate.Record
		leftover analyze.Leftover
		isOpen   bool
	}{
		"no record":              {nil, analyze.Leftover{Name: "mysql.before-recovery"}, true},
		"finished":               {[]nodestate.Record{finished}, analyze.Leftover{Name: "mysql.before-recovery"}, false},
		"renamed by a later one": {[]nodestate.Record{finished}, analyze.Leftover{Name: "mysql.before-recovery-17"}, false},
		"another directory":      {[]nodestate.Record{finished}, analyze.Leftover{Name: "mysql.old"}, true},
		"one is unfinished":      {[]nodestate.Record{finished, unfinished}, analyze.Leftover{Name: "mysql.before-recovery"}, true},
		"it is still ahead":      {[]nodestate.Record{finished}, analyze.Leftover{Name: "mysql.before-recovery", Position: analyze.Position{History: "a", Index: 9}}, true},
	} {
		n := observedAfter(time.Hour, c.records...)
		n.Position = analyze.Position{History: "a", Index: 5, Bound: analyze.Exact}
		n.Observed.Leftovers = &analyze.Leftovers{Others: []analyze.Leftover{c.leftover}}
		assert.Equal(t, c.isOpen, len(leftoverPremises(n, n)) > 0, name)
	}
}

package pipeline

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/wallclock"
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

// These records are from before 0.36.0, and have only words.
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
		event := analyze.PastEvent{Kind: analyze.PossibleLoss, Node: c.node, Logged: wallclock.Instant(noon), Cause: nodestate.ReplacedHistory}
		assert.Equal(t, c.isSettled, event.Settlement() != "", name)
	}
}

func TestAScriptExplainsOnlyAnEventThatLiesWhollyInScripts(t *testing.T) {
	event := analyze.PastEvent{Kind: analyze.PossibleLoss, Node: observedAfter(time.Hour, scriptFrom(-1, "")), Logged: wallclock.Instant(noon), UTC: noon.Add(-time.Hour)}
	assert.Empty(t, event.Settlement(), "the node was overwritten by hand before")

	event.Node = observedAfter(time.Hour, scriptFrom(-61, ""), scriptFrom(-1, ""))
	assert.NotEmpty(t, event.Settlement())
}

func TestOnlyEvidenceSettlesTrouble(t *testing.T) {
	event := analyze.PastEvent{Kind: analyze.Trouble, Node: observedAfter(1000*time.Hour, scriptFrom(-1, "")), Logged: wallclock.Instant(noon)}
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
		"renamed by a later one": {[]nodestate.Record{finished}, analyze.Leftover{Name: "mysql.before-recovery-1799070000"}, false},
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

func TestARecordSettlesOnlyOneDirectory(t *testing.T) {
	const (
		plain, history, other = "mysql.before-recovery", "b27fd1b0-087d-11f2-8951-ae745610d8fd", "0a237ccb-0880-11f2-bec0-26c8a068aa99"
	)
	renamedAt := func(minutes int) analyze.Leftover {
		return analyze.Leftover{Name: fmt.Sprint(plain, "-", noon.Add(time.Duration(minutes)*time.Minute).Unix())}
	}
	at := func(history string, index uint64) analyze.Leftover {
		return analyze.Leftover{Name: plain, Position: analyze.Position{History: history, Index: index, Bound: analyze.Exact}}
	}

	script := scriptFrom(0, "")
	script.Node, script.Aside = 1, []string{"/var/lib/" + plain}
	script.AsidePositions = []nodestate.AsidePosition{{Node: 2, History: other}, {Node: 1, History: history, Last: 247}}

	for name, c := range map[string]struct {
		leftovers []analyze.Leftover
		settled   []bool
	}{
		"its own":                          {[]analyze.Leftover{at(history, 247)}, []bool{true}},
		"typed steps came later":           {[]analyze.Leftover{{Name: plain}, renamedAt(60), renamedAt(90)}, []bool{false, true, false}},
		"typed steps came before":          {[]analyze.Leftover{renamedAt(1), {Name: plain}}, []bool{false, true}},
		"counters":                         {[]analyze.Leftover{{Name: plain}, {Name: plain + "-1"}}, []bool{false, true}},
		"the name is used for another one": {[]analyze.Leftover{at(other, 9)}, []bool{false}},
		"and for a later state":            {[]analyze.Leftover{at(history, 248)}, []bool{false}},
	} {
		n := observedAfter(2*time.Hour, script)
		n.Observed.Leftovers = &analyze.Leftovers{Others: c.leftovers}
		assert.Equal(t, c.settled, lists.Map(c.leftovers, n.HasSettledLeftover), name)
	}
}

func TestAnAcceptedLossSettlesThatLossAlone(t *testing.T) {
	accepted := analyze.PastEvent{Kind: analyze.ProvenLoss, Node: &analyze.Node{}, Logged: wallclock.Instant(noon), Cause: nodestate.Overwrite, From: 11, To: 15}
	record := scriptFrom(30, "in any words")
	record.Node, record.LossKeys = 2, []analyze.LossKey{accepted.Key()}
	record.LossKeys[0].Number = 2

	for name, c := range map[string]struct {
		change    func(*analyze.PastEvent, *nodestate.Record)
		isSettled bool
	}{
		"the same":                {func(*analyze.PastEvent, *nodestate.Record) {}, true},
		"its log is gone":         {func(e *analyze.PastEvent, _ *nodestate.Record) { e.Logged = wallclock.Time{} }, true},
		"the cache has forgotten": {func(e *analyze.PastEvent, _ *nodestate.Record) { e.From = 13 }, true},
		"its trace in the log":    {func(e *analyze.PastEvent, _ *nodestate.Record) { e.Cause, e.From, e.To = nodestate.Erasure, 0, 0 }, true},
		"more is lost":            {func(e *analyze.PastEvent, _ *nodestate.Record) { e.To = 16 }, false},
		"an earlier event":        {func(e *analyze.PastEvent, _ *nodestate.Record) { e.Logged = wallclock.Instant(noon.Add(-time.Hour)) }, false},
		"another kind":            {func(e *analyze.PastEvent, _ *nodestate.Record) { e.Cause = nodestate.Quarantine }, false},
		"another node":            {func(_ *analyze.PastEvent, r *nodestate.Record) { r.Node = 1 }, false},
		"an unfinished script":    {func(_ *analyze.PastEvent, r *nodestate.Record) { r.Finished = time.Time{} }, false},
		"words beside other keys": {func(e *analyze.PastEvent, r *nodestate.Record) { e.To, r.Loss = 16, "an SST has erased it" }, false},
	} {
		event, r := accepted, record
		c.change(&event, &r)
		event.Node = observedAfter(time.Hour, r)
		assert.Equal(t, c.isSettled, event.Settlement() != "", name)
	}
}

func TestARenamedDirectoryNeedsALinkToItsScript(t *testing.T) {
	const history = "b27fd1b0-087d-11f2-8951-ae745610d8fd"
	renamed := analyze.Leftover{Name: fmt.Sprint("mysql.before-recovery-", noon.Add(time.Hour).Unix()), Position: analyze.Position{History: history}}

	script := scriptFrom(0, "")
	script.Aside = []string{"/var/lib/mysql.before-recovery"}
	withHistory := script
	withHistory.History = history

	for name, c := range map[string]struct {
		records   []nodestate.Record
		isSettled bool
	}{
		"only its name":             {[]nodestate.Record{script}, false},
		"its cluster UUID":          {[]nodestate.Record{withHistory}, true},
		"a later script renamed it": {[]nodestate.Record{script, scriptFrom(59, "")}, true},
		"that one had ended":        {[]nodestate.Record{script, scriptFrom(30, "")}, false},
	} {
		n := observedAfter(2*time.Hour, c.records...)
		n.Observed.Leftovers = &analyze.Leftovers{Others: []analyze.Leftover{renamed}}
		assert.Equal(t, c.isSettled, n.HasSettledLeftover(renamed), name)
	}
}

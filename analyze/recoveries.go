package analyze

import (
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// abandonedAfter is the age at which an unfinished script no longer belongs to the present incident.
const abandonedAfter = 7 * 24 * time.Hour

// A scriptRun is one recover.sh, with the records of all its hosts merged.
type scriptRun struct {
	nodestate.Record
	isFinal     bool // it has started a server, or has finished without one. Until then it has given up nothing
	isPending   bool // on some host
	isAbandoned bool
	isOutlived  bool // a server that it left up has gone down or lost its quorum since
}

func (run *scriptRun) record() nodestate.Record { return run.Record }

// CurrentRecoveries returns the runs of recover.sh that belong to the present incident, oldest first. An incident
// ends with a finished run, as soon as one of the servers that this run left up has stopped serving.
func CurrentRecoveries(nodes []*Node) []nodestate.Record {
	runs := scriptRuns(nodes)
	for i, run := range slices.Backward(runs) {
		if run.isAbandoned || run.isOutlived && !run.isPending {
			runs = runs[i+1:]
			break
		}
	}
	return lists.Map(runs, (*scriptRun).record)
}

// RecoveriesSince returns the runs of recover.sh that began after a moment, oldest first.
func RecoveriesSince(nodes []*Node, moment time.Time) []nodestate.Record {
	return lists.Map(lists.Where(scriptRuns(nodes), func(run *scriptRun) bool { return run.Begun.After(moment) }), (*scriptRun).record)
}

// SupersededScripts returns the IDs of the unfinished scripts that a plan for these nodes replaces. No later plan takes over a replay.
func SupersededScripts(nodes []*Node) []string {
	unfinished := lists.Where(Gather(nodes, (*Node).records), func(r nodestate.Record) bool {
		return r.Finished.IsZero() && r.Replay == 0 && r.Plan != nodestate.ComparisonPlan
	})
	return lists.Distinct(unfinished, func(r nodestate.Record) string { return r.Script })
}

// DeclaredLost returns the members that the current recoveries have declared lost, and that are none of the nodes.
func DeclaredLost(nodes []*Node) []string {
	lost := Gather(CurrentRecoveries(nodes), func(r nodestate.Record) []string { return r.Lost })
	return lists.Where(lists.Distinct(lost, func(name string) string { return name }), func(name string) bool {
		return !slices.ContainsFunc(nodes, func(n *Node) bool { return n.Name == name || n.Identity.Name == name || n.Identity.Address == name })
	})
}

// AwaitsReplay reports whether a script has started the node's server for a replay, and has not finished that.
func (n *Node) AwaitsReplay() bool {
	runs := CurrentRecoveries([]*Node{n})
	return len(runs) > 0 && runs[len(runs)-1].IsReplayPending
}

// scriptRuns returns the scripts whose decision is final, oldest first.
func scriptRuns(nodes []*Node) []*scriptRun {
	byScript := map[string]*scriptRun{}
	var runs []*scriptRun
	for _, n := range lists.Where(nodes, func(n *Node) bool { return n.Observed.Facts != nil }) {
		for _, r := range n.Observed.Facts.Records {
			if r.System != n.System {
				continue
			}
			if byScript[r.Script] == nil {
				byScript[r.Script] = &scriptRun{Record: r}
				byScript[r.Script].Aside, byScript[r.Script].LossKeys = nil, slices.Clone(r.LossKeys)
				runs = append(runs, byScript[r.Script])
			}
			byScript[r.Script].add(n, r)
		}
	}
	slices.SortStableFunc(runs, func(a, b *scriptRun) int { return a.Begun.Compare(b.Begun) })
	return lists.Where(runs, func(run *scriptRun) bool { return run.isFinal })
}

// add merges the record of one node.
func (run *scriptRun) add(n *Node, r nodestate.Record) {
	run.Aside = append(run.Aside, lists.Map(r.Aside, func(dir string) string { return n.Name + ":" + dir })...)
	isLeftUp := r.Started || n.Name == r.Base && !r.Finished.IsZero()
	run.isFinal = run.isFinal || isLeftUp
	run.Started = run.Started || r.Started
	for i, key := range run.LossKeys {
		if key.Number == r.Node && r.Node != 0 {
			run.LossKeys[i].Node = n.Name
		}
	}
	run.IsReplayPending = run.IsReplayPending || r.IsReplayPending
	if r.Begun.Before(run.Begun) {
		run.Begun = r.Begun
	}
	if r.Finished.IsZero() {
		run.isPending = true
		run.isAbandoned = run.isAbandoned || n.Observed.Facts.ReadAt().Sub(r.Begun) > abandonedAfter
	} else if isLeftUp && !n.Observed.HasServedSince(r.Finished) {
		run.isOutlived = true
	}
	if run.isPending {
		run.Finished = time.Time{}
	} else if r.Finished.After(run.Finished) {
		run.Finished = r.Finished
	}
}

// HasServedSince reports whether the server is up with a quorum, and neither its engine, its uptime nor its log shows a start
// after a moment in UTC. It is false without the facts of the host.
func (o *Observation) HasServedSince(moment time.Time) bool {
	if o.Facts == nil || !o.IsUp() || o.State() == StateNoQuorum {
		return false
	}

	times := o.Facts.EngineTimes
	hasEngineStart := times != nil && !times.Started.IsZero()
	if hasEngineStart && (times.Started.After(moment) || o.Facts.ServerStarted().After(moment)) {
		return false
	}
	if o.Last == nil {
		return true
	}

	// Without its time zone, the log can be hours ahead of the record. The engine's word is then the better one.
	start := o.RunTime(o.Last.Start.Truncate(time.Second))
	return hasEngineStart && !start.Zone.IsKnown() || !start.Latest().After(moment)
}

// HasRunSince reports whether the server that an earlier collection saw running is shown not to have stopped since.
func (o *Observation) HasRunSince(earlier *Observation) bool {
	if o.Facts == nil || earlier.Facts == nil || !o.IsUp() || !earlier.IsUp() {
		return false
	}

	if reply := o.Facts.Reply; reply != nil && reply.Uptime > 0 && !o.Facts.ReadAt().IsZero() && !earlier.Facts.ReadAt().IsZero() {
		return time.Duration(reply.Uptime)*time.Second >= o.Facts.ReadAt().Sub(earlier.Facts.ReadAt()).Truncate(time.Second)
	}

	// A log without a start proves nothing: it may have been rotated since one.
	if o.Last == nil || earlier.Last == nil || !o.History.Last().HasStartLine() {
		return false
	}
	return o.Last.Start.Equal(earlier.Last.Start)
}

// HasReadTablesSince reports whether a script has let the node's server read all its tables since an earlier collection of it.
func (n *Node) HasReadTablesSince(earlier *Node) bool {
	if earlier.Observed.Facts == nil {
		return false
	}
	return slices.ContainsFunc(n.records(), func(r nodestate.Record) bool {
		return r.HasReadTables && r.Finished.After(earlier.Observed.Facts.ReadAt())
	})
}

package analyze

import (
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/kit/wallclock"
)

// A check only states what has happened before the present outage. This file decides whether that is still open.
// People who are alarmed at every outage learn to type yes.

// PossibleLossNotice is how long the mere sign of a loss stays open if nothing settles it. Recoveries by hand leave no record.
const PossibleLossNotice = 7 * 24 * time.Hour

// UnflushedLossNotice is the same for a crash under settings that may lose the last commits. The settings are the only sign of that.
const UnflushedLossNotice = 24 * time.Hour

// A PastKind says what can settle an event.
type PastKind uint8

// The kinds.
const (
	// Trouble is a failed start or transfer, or a forced Primary Component. Only later evidence ends it, never time.
	Trouble PastKind = iota
	// PossibleLoss is a sign that writes were erased. That all members were Synced settles nothing: a stale bootstrap ends that way too.
	PossibleLoss
	// UnflushedLoss is the restart after a crash of all members, which may have cost the last commits.
	UnflushedLoss
	// ProvenLoss is one whose remains are in the node's files, so that every later plan states it. No time settles it.
	ProvenLoss
)

// A PastEvent is something that has happened to one node.
type PastEvent struct {
	Kind PastKind
	Node *Node

	// The times of its parts. Either may be zero.
	Logged wallclock.Time // in the node's log
	UTC    time.Time

	Cause    nodestate.LossCause // "" if no plan announces it
	From, To uint64              // the indexes or seqnos that it has cost, as far as they are known

	EndedBy string // the later evidence that shows its end or explains it, as a sentence; "" if there is none
	Summary string // a clause on a loss that is worth one line after it is settled; "" for a mere sign of one
}

// A SettledLoss is an earlier loss that needs no more action.
type SettledLoss struct {
	Key     LossKey
	At      wallclock.Time
	Summary string
}

// IsAnnouncedBy reports whether a script's plan has stated the loss.
func (l *SettledLoss) IsAnnouncedBy(r nodestate.Record) bool {
	return hasWordsFor(r, l.Key.Cause) || slices.ContainsFunc(r.LossKeys, func(key LossKey) bool { return key.Covers(l.Key) })
}

// Key returns what the record of a script stores when its plan announces the event.
func (e PastEvent) Key() LossKey {
	key := LossKey{Cause: e.Cause, Node: e.Node.Name, From: e.From, To: e.To}
	if at := e.time(); !at.IsZero() {
		key.Event = at.Reading.Unix()
	}
	return key
}

func (e PastEvent) time() wallclock.Time {
	if e.Logged.IsZero() {
		return wallclock.Instant(e.UTC)
	}
	return e.Logged
}

// Settlement returns why the event no longer concerns the operator, as a sentence. It is "" while the event is open.
func (e PastEvent) Settlement() string {
	switch {
	case e.EndedBy != "" || e.Kind == Trouble:
		return e.EndedBy
	case e.wasAnnounced():
		return "A recover.sh that announced it has finished since."
	case e.Kind == ProvenLoss:
		return ""
	case e.isPartOfRecovery():
		return "That was a step of recover.sh, whose plan had compared the nodes and stated its loss."
	case e.IsLongAgo():
		return "That was more than " + prose.Either(e.Kind == UnflushedLoss, "a day", "a week") + " ago."
	}
	return ""
}

// IsLongAgo reports whether the node was observed after the notice for a loss of that kind had ended.
func (e PastEvent) IsLongAgo() bool {
	age := e.Node.Observed.Age(e.time())
	if e.Kind == UnflushedLoss {
		return age > UnflushedLossNotice
	}
	return age >= PossibleLossNotice
}

// isPartOfRecovery reports whether all known times of the event lie within finished scripts on the node's host.
func (e PastEvent) isPartOfRecovery() bool {
	if !e.UTC.IsZero() && !e.Node.ranScriptBetween(e.UTC, e.UTC) {
		return false
	}

	// In a guessed zone, an SST by hand could fall into a script's run.
	at, isKnown := e.time().UTC()
	return isKnown && e.Node.ranScriptBetween(at, at)
}

// dependsOnZone reports whether the event stays open although a script may have run at its time.
func (e PastEvent) dependsOnZone() bool {
	at := e.time()
	return e.Kind == PossibleLoss && !at.IsZero() && !at.Zone.IsKnown() && e.Node.ranScriptBetween(at.Earliest(), at.Latest())
}

// wasAnnounced reports whether the operator has accepted this loss, and has finished that recovery.
func (e PastEvent) wasAnnounced() bool {
	return slices.ContainsFunc(e.Node.finishedRecords(), func(r nodestate.Record) bool {
		isThisEvent := func(key LossKey) bool { return key.Number == r.Node && (key.Covers(e.Key()) || e.isSignOf(key)) }
		return slices.ContainsFunc(r.LossKeys, isThisEvent) || hasWordsFor(r, e.Cause) && e.precedes(r.Begun)
	})
}

// isSignOf reports whether the event is the trace in the log of an overwrite that the gcache has proven. That trace outlasts the gcache.
func (e PastEvent) isSignOf(key LossKey) bool {
	return e.Cause == nodestate.Erasure && key.Cause == nodestate.Overwrite && key.Event != 0 && key.Event == e.Key().Event
}

// precedes reports whether all parts of the event are known to lie before a moment. A script that began earlier has announced another one.
func (e PastEvent) precedes(moment time.Time) bool {
	return !e.time().IsZero() && e.time().Latest().Before(moment) && e.UTC.Before(moment)
}

func (n *Node) finishedRecords() []nodestate.Record {
	return lists.Where(n.records(), func(r nodestate.Record) bool { return !r.Finished.IsZero() })
}

// ranScriptBetween reports whether a finished script was running on the node's host at some time of a span. Records have whole seconds.
func (n *Node) ranScriptBetween(from, to time.Time) bool {
	return slices.ContainsFunc(n.finishedRecords(), func(r nodestate.Record) bool {
		return !to.Before(r.Begun) && !from.Truncate(time.Second).After(r.Finished)
	})
}

// MayHaveRecoveredSince reports whether a script has finished on the node's host after a time of its log, in any zone that this can have.
func (n *Node) MayHaveRecoveredSince(logged wallclock.Time) bool {
	return slices.ContainsFunc(n.finishedRecords(), func(r nodestate.Record) bool {
		return !logged.IsZero() && !logged.Earliest().Truncate(time.Second).After(r.Finished)
	})
}

// Settle turns the finding about an event into a note. An open event stays with the finding, so that a plan can announce it.
func (f *Finding) Settle(e PastEvent) {
	why := e.Settlement()
	if why == "" {
		f.Report(e)
		return
	}

	f.Severity, f.Impact, f.Lead = Info, Impact{}, ""
	f.Detail += " " + why

	// What later evidence or a script's own steps explain was no unnoticed loss.
	if e.Summary != "" && e.EndedBy == "" && (e.Kind == ProvenLoss || !e.isPartOfRecovery()) {
		f.Settled = &SettledLoss{Key: e.Key(), At: e.time(), Summary: e.Summary}
	}
}

// Report adds open events to the finding that describes them.
func (f *Finding) Report(events ...PastEvent) {
	for _, e := range events {
		if e.Cause != "" {
			f.Events = append(f.Events, e.Key())
		}
	}
	if slices.ContainsFunc(events, PastEvent.dependsOnZone) {
		f.Detail += " The time zone of the log is unknown, so nothing shows whether that was a step of recover.sh."
	}
}

// DestroysData reports whether the plan's own steps give up writes, or may. A loss before them counts only if they can destroy its last remains.
func (p *Plan) DestroysData() bool {
	own, past := p.Divided()
	if len(own.Loses) > 0 || own.Unproven != "" {
		return true
	}
	if past == nil || len(past.Loses) == 0 && past.Unproven == "" {
		return false
	}

	canBeSaved := func(l Loss) bool { return !l.Unextractable }
	isOverwritten := func(f NodeFate) bool { return f.Fate != FateKept && f.Fate != FateUnused }

	// A donor can decide on a full transfer, which would copy the damage of its tables over another node.
	isOfNode := func(x Premise) bool { return x.Subject != "" && !x.Holds() }
	return slices.ContainsFunc(past.Loses, canBeSaved) || slices.ContainsFunc(p.Fates, isOverwritten) || slices.ContainsFunc(past.Basis, isOfNode)
}

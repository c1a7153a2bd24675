package cowsql

import (
	"maps"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/internal/format/appobjects"
	"github.com/lastwrite/lastwrite/parse/hostlayout"
)

// A source is one state of a single server's database, analyzed as if there were no other.
type source struct {
	*member
	group   *group
	drafts  []plan.Draft
	keptLog *history              // that the first draft continues
	keptEnd uint64                // the last index of keptLog whose writes the first draft keeps
	objects *appobjects.Inventory // that the first draft keeps; nil if they were not read
}

// A singleServer has one destination, and the sources from which a plan can fill it.
type singleServer struct {
	sources []*source // the destination first, if it exists
	best    *source
}

// newSingleServer compares the groups, each of one directory.
func newSingleServer(groups []*group) *singleServer {
	server := &singleServer{}
	for _, g := range groups {
		s := &source{member: g.members[0], group: g, drafts: g.drafts(), keptLog: g.members[0].Log}
		s.keptEnd = s.end()
		if s.usesIntactState() {
			s.keptEnd = s.Summary.Malformed.IntactAt
		}
		if len(s.drafts) > 0 && s.rollsBack(&s.drafts[0]) {
			_, before, _ := g.rolledBackMember(s.member)
			s.keptLog = before.Log
			s.keptEnd = before.Best.End
		}
		if s.isUsable() && (s.isIncusOrLXD() || len(groups) > 1) {
			s.objects = g.keptObjects(s.member, &s.drafts[0])
		}
		server.sources = append(server.sources, s)
	}
	for _, s := range server.sources {
		s.summarize(server.sources)
	}
	server.best = server.sources[0]
	for _, s := range server.sources[1:] {
		if server.prefers(s, server.best) {
			server.best = s
		}
	}
	return server
}

func (s *source) isServing() bool { return len(s.group.serving) > 0 }

// isUsable reports whether a plan starts the server on data of this source.
func (s *source) isUsable() bool {
	return s.isServing() || len(s.drafts) > 0 && len(s.drafts[0].Promise) > 0 && !s.hasPeers()
}

// keepsMalformed reports whether the first draft leaves the server on a malformed database.
func (s *source) keepsMalformed() bool {
	return s.isMalformed() && !s.usesDump() && !s.usesIntactState() && s.keptLog == s.Log
}

// end returns the last index that the source's log can keep.
func (s *source) end() uint64 {
	if s.Best == nil {
		return 0
	}
	return s.Best.End
}

// summarize records what the rows show, unless a bundle has brought that along.
func (s *source) summarize(all []*source) {
	if s.Kept {
		return
	}
	*s.Summary = SourceSummary{
		Dumps: s.Summary.Dumps, IsSegmentMissing: s.Summary.IsSegmentMissing, IdleSince: s.Summary.IdleSince,
		Integrity: s.Summary.Integrity, Malformed: s.Summary.Malformed,
	}
	s.Summary.Holds = s.countObjects(s.objects)
	s.Summary.DumpHolds = s.countObjects(s.dumpedObjects())
	s.Summary.LogHolds = s.Summary.Holds
	if s.usesDump() {
		s.Summary.LogHolds = s.countObjects(s.loggedObjects())
	}
	if s.objects == nil {
		return
	}
	s.Summary.IsUnused = s.objects.IsUnused()
	s.Summary.Origin = s.objects.Origin
	for _, other := range all {
		if other == s || other.objects == nil {
			continue
		}
		if s.hasWritesOf(other) {
			s.Summary.Supersedes = append(s.Summary.Supersedes, other.sourceName())
		}
		if len(other.objects.NotIn(s.objects)) == 0 {
			s.Summary.HasObjectsOf = append(s.Summary.HasObjectsOf, other.sourceName())
		}
	}
}

// provenEnd is end without the open segments, if db.bin stands in for a lost segment before them: their indexes have shifted.
func (s *source) provenEnd() uint64 {
	if s.usesIntactState() {
		return s.keptEnd
	}
	if s.usesDump() && len(s.Log.Holes) == 0 {
		return min(s.end(), s.Log.lastClosed())
	}
	return s.end()
}

// forkWith returns the first index at which the usable parts of two logs differ, 0 if there is none.
func (s *source) forkWith(other *source) uint64 {
	r := compare(s.keptLog, other.keptLog)
	isDamage := func(d span) bool { // a repair takes a damaged entry as it is, if later ones overwrite its pages
		return d.First == d.Last && d.Last < r.To && (s.hasQuarantined(d.First) || other.hasQuarantined(d.First))
	}
	if diffs := slices.DeleteFunc(r.Diffs, isDamage); len(diffs) > 0 && diffs[0].First <= min(s.provenEnd(), other.provenEnd()) {
		return diffs[0].First
	}
	return 0
}

// hasQuarantined reports whether a start has renamed a damaged segment with this index, and the log has its readable entries again.
func (s *source) hasQuarantined(index uint64) bool {
	return slices.ContainsFunc(s.quarantinedByOnlyVoter(), func(l leftover) bool {
		isRestored := s.hasRestored(l) || s.keptLog != s.Log
		return isRestored && l.File.Name.First <= index && index <= l.File.Name.Last
	})
}

// hasWritesOf reports whether s has everything that users wrote to another source. Both have objects.
func (s *source) hasWritesOf(other *source) bool {
	own := s.objects
	theirs := other.objects
	switch fork := s.forkWith(other); {
	case own.Origin != theirs.Origin:
		return theirs.IsFresh()
	case own.Origin == 0:
		return s.continuesLogOf(other)
	case fork == 0 && (s.isServing() || other.isServing()): // the files of a running server are a lower bound
		return s.isServing()
	case len(tablesAhead(theirs.LastIDs, own.LastIDs)) > 0:
		return false
	case fork > 0:
		return other.idleSince(fork) || s.hasImportedWritesOf(other, fork)
	case other.mayHaveRunApartFrom(s) && len(theirs.NotIn(own)) > 0:
		return false
	}
	hasSameContent := maps.Equal(own.Objects, theirs.Objects) && s.usesDump() // db.bin has no index to compare
	return hasSameContent || len(tablesAhead(own.LastIDs, theirs.LastIDs)) > 0 || s.keptEnd >= other.keptEnd
}

// mayHaveRunApartFrom reports whether no entry ties the server's own log to a source that would replace it. The server
// may have continued from an old backup, and then the higher ids and indexes of that source are of another history.
func (s *source) mayHaveRunApartFrom(other *source) bool {
	return s.isInPlace() && s.keptLog.commandsIn(1, s.keptEnd) > 0 && compare(s.keptLog, other.keptLog).Commands == 0
}

// hasImportedWritesOf reports whether two logs fork only because a repair has replaced entries of s with db.bin, and reused their indexes.
func (s *source) hasImportedWritesOf(other *source, fork uint64) bool {
	precedesFork := func(p *snapshot) bool { return p.isImported() && p.Index < fork }
	if !slices.ContainsFunc(s.pairs, precedesFork) || slices.ContainsFunc(other.pairs, precedesFork) {
		return false
	}
	return len(other.objects.NotIn(s.objects)) == 0 && len(other.objects.ChangedIn(s.objects)) == 0
}

// continuesLogOf compares two sources by their logs alone. Without common entries, only a known old copy counts as an ancestor.
func (s *source) continuesLogOf(other *source) bool {
	isSameHistory := compare(s.Log, other.Log).Commands > 0 || other.isOldCopy() || s.isInPlace() && s.Log.First > other.Log.End
	return isSameHistory && s.forkWith(other) == 0 && s.keptEnd >= other.keptEnd && !other.isServing()
}

// isLaterByName reports whether only the name of another source shows that s has continued from it.
func (s *source) isLaterByName(other *source) bool {
	wereRowsCompared := s.Summary.Origin != 0 && other.Summary.Origin != 0
	hasOutgrownIt := s.isInPlace() && s.Log.First > other.Log.End
	isNamedOld := other.isOldCopy() && other.isUsable() && other.hasWrites()
	return isNamedOld && !wereRowsCompared && !hasOutgrownIt && compare(s.Log, other.Log).Commands == 0
}

// supersedes reports whether nothing usable is lost with another source.
func (s *source) supersedes(other *source) bool {
	wereCompared := s.Kept == other.Kept && len(s.Summary.Holds) > 0 && len(other.Summary.Holds) > 0
	switch {
	case !other.isUsable():
		return true
	case s.keepsMalformed() && !other.keepsMalformed(): // its indexes and ids do not show what it has
		return false
	case wereCompared:
		return slices.Contains(s.Summary.Supersedes, other.sourceName())
	}
	return s.continuesLogOf(other)
}

// isRetired reports whether the server runs without a source, or a recovery has replaced it. That chooses the plan, and proves nothing about the loss.
func (server *singleServer) isRetired(s *source) bool {
	current := server.sources[0]
	isInUse := current.isInPlace() && current.isUsable() && !current.Summary.IsUnused
	switch {
	case s == current || !isInUse:
		return false
	case s.isLeftover(hostlayout.SetAside) && s.isSameDatabaseAs(current): // the recovery has installed its replacement
		return true
	case s.isUsable() && s.supersedes(current):
		return false
	}
	return current.isServing()
}

// isSameDatabaseAs is false if one of two sources comes from a start on an empty directory.
func (s *source) isSameDatabaseAs(other *source) bool {
	if s.Summary.Origin != 0 && other.Summary.Origin != 0 {
		return s.Summary.Origin == other.Summary.Origin
	}
	return compare(s.Log, other.Log).Commands > 0
}

// prefers reports whether a is the better source. Of two histories, that is the one with more instances, then with more objects.
func (server *singleServer) prefers(a, b *source) bool {
	switch {
	case !a.isUsable() || !b.isUsable():
		return a.isUsable() || !b.isUsable() && !b.hasWrites() && a.hasWrites()
	case b.supersedes(a) || server.isRetired(a):
		return false
	case a.keepsMalformed() != b.keepsMalformed():
		return b.keepsMalformed()
	}
	return a.supersedes(b) || slices.Compare(a.weight(), b.weight()) > 0
}

func (s *source) weight() []int {
	total := 0
	for _, c := range s.Summary.Holds {
		total += c.Count
	}
	return []int{countOf(s.Summary.Holds, appobjects.Instance), total}
}

// isRival reports whether the owner has to choose between a source and the best one.
func (server *singleServer) isRival(s *source) bool {
	best := server.best
	if s.keepsMalformed() && best.isMalformed() { // the copy from before its stop
		return false
	}
	hasOwnObjects := !s.Summary.IsUnused && !slices.Contains(best.Summary.HasObjectsOf, s.sourceName())
	return s != best && hasOwnObjects && !best.supersedes(s) && !server.isRetired(s)
}

// givenUp returns the other sources that count for the loss of a plan from s.
func (server *singleServer) givenUp(s *source) []*source {
	return lists.Where(server.sources, func(other *source) bool { return other != s && !server.isRetired(other) })
}

func (s *source) planID() string { return "use-" + directoryName.Replace(s.sourceName()) }

// drafts returns all plans from the best source, and one from each other usable source.
func (server *singleServer) drafts() []plan.Draft {
	best := server.best
	var others []plan.Draft
	for _, s := range server.sources {
		for i := range s.drafts {
			d := &s.drafts[i]
			server.accountForOthers(s, d)
			if len(d.Nodes) > 0 && len(d.Losses) == 0 {
				d.Premises = append(d.Premises, s.logEndPremises()...)
			}
		}
		if s == best {
			continue
		}
		if !s.isUsable() {
			s.drafts = nil
			continue
		}
		s.drafts = s.drafts[:1]
		d := &s.drafts[0]
		d.ID = s.planID()
		d.Secondary = !server.isRival(s)
		if server.isRival(s) {
			offerChoice(d, &best.drafts[0])
		} else if d.Kind == analyze.Choose {
			d.Kind = analyze.Repair
		}
		others = append(others, *d)
	}
	if len(best.drafts) > 0 {
		nameUnfinishedRecovery(&best.drafts[0], best.model, lists.Map(server.sources, func(s *source) *model { return s.model }))
	}
	return slices.Concat(best.drafts, others)
}

// accountForOthers adds to a draft from s what the other sources have beyond it.
func (server *singleServer) accountForOthers(s *source, d *plan.Draft) {
	if len(d.Nodes) == 0 {
		return
	}
	givenUp := server.givenUp(s)
	for _, other := range givenUp {
		isPartOfAnother := slices.ContainsFunc(givenUp, func(third *source) bool {
			isAhead := third.isUsable() && third.supersedes(other) && !other.supersedes(third)
			return third != other && isAhead && !s.supersedes(third)
		})
		if !s.supersedes(other) && !isPartOfAnother {
			text := "the changes that only " + other.sourceName() + " has"
			d.Losses = append(d.Losses, analyze.Loss{Node: other.name(), Text: text, Brief: text, Unextractable: true})
		}
		if s.supersedes(other) && s.isLaterByName(other) {
			d.Conditions = append(d.Conditions, other.sourceName()+" is an earlier state of "+s.sourceName())
		}
		if other.hasUnusableEntriesAfter(s) {
			d.Doubts = append(d.Doubts, other.sourceName()+" has later entries that cannot be applied")
		}
	}
	for _, other := range server.sources {
		if other != s && !slices.Contains(givenUp, other) && (!s.supersedes(other) || other.hasUnusableEntriesAfter(s)) {
			d.Conditions = append(d.Conditions, other.sourceName()+" has no writes that you still need")
		}
		d.Superseded = slices.Concat(d.Superseded, other.group.reported)
		if !slices.ContainsFunc(d.Nodes, func(n plan.Node) bool { return n.Name == other.name() }) {
			evidence := append(other.dataEvidence(), s.dataEvidence()...)
			compared := analyze.InHistory.Of(other.name()).Shown(other.sourceName()+" was compared with "+s.sourceName(), evidence)
			d.Nodes = append(d.Nodes, plan.Node{Name: other.name(), Fate: analyze.FateUnused, Comparison: plan.Ancestor(compared)})
		}
	}
}

func (s *source) hasUnusableEntriesAfter(kept *source) bool {
	reach := s.Node.Position.Index + uint64(len(s.Log.Unplaced))
	return reach > kept.Node.Position.Index && (reach > s.end() || !s.isUsable())
}

// rollsBack reports whether a draft of the source returns to the state before the last start. The first one may have a new ID.
func (s *source) rollsBack(d *plan.Draft) bool {
	return d.ID == "take-back" || d == &s.drafts[0] && s.keptLog != s.Log
}

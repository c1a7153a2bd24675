package plans

import (
	"github.com/lastwrite/lastwrite/analyze/audit"
	"maps"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql/appobjects"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// A Source is one state of a single server's database, analyzed as if there were no other.
type Source struct {
	*state.Member
	Group   *state.Group
	drafts  []plan.Draft
	keptLog *ondisk.History       // that the first draft continues
	keptEnd uint64                // the last index of keptLog whose writes the first draft keeps
	objects *appobjects.Inventory // that the first draft keeps; nil if they were not read
	found   *state.FoundState     // that the first draft installs, nil if it is none of the search
}

// A singleServer has one destination, and the sources from which a plan can fill it.
type singleServer struct {
	Sources []*Source // the destination first, if it exists
	Best    *Source
}

// NewSingleServer compares the groups, each of one directory.
func NewSingleServer(groups []*state.Group) *singleServer {
	server := &singleServer{}
	for _, g := range groups {
		s := &Source{Member: g.Members[0], Group: g, drafts: Drafts(g), keptLog: g.Members[0].Log}
		s.keptEnd = s.end()
		if len(s.drafts) > 0 {
			s.found = foundStateOf(g, &s.drafts[0])
		}
		if s.found != nil {
			s.keptEnd = s.found.End
		}
		if len(s.drafts) > 0 && s.rollsBack(&s.drafts[0]) {
			_, before, _ := g.RolledBackMember(s.Member)
			s.keptLog = before.Log
			s.keptEnd = before.Best.End
		}
		switch {
		case !s.isUsable() || !s.IsIncusOrLXD() && len(groups) == 1:
		case g.Options.Database != nil: // every draft keeps the same file, which tells no two sources apart
			s.objects = s.RepairedObjects()
		default:
			s.objects = keptObjects(g, s.Member, &s.drafts[0])
		}
		server.Sources = append(server.Sources, s)
	}
	for _, s := range server.Sources {
		s.summarize(server.Sources)
	}
	server.Best = server.Sources[0]
	for _, s := range server.Sources[1:] {
		if server.prefers(s, server.Best) {
			server.Best = s
		}
	}
	return server
}

func (s *Source) isServing() bool { return len(s.Group.Serving) > 0 }

// isUsable reports whether a plan starts the server on data of this source.
func (s *Source) isUsable() bool {
	return s.isServing() || len(s.drafts) > 0 && len(s.drafts[0].Promise) > 0 && !s.HasPeers()
}

// keepsMalformed reports whether the first draft leaves the server on a malformed database.
func (s *Source) keepsMalformed() bool {
	return s.IsMalformed() && !s.usesDump() && s.found == nil && s.keptLog == s.Log
}

// isUnproven reports whether the first draft installs a database that only passes SQLite's checks.
func (s *Source) isUnproven() bool { return s.found != nil && !s.found.IsProven }

// end returns the last index that the source's log can keep.
func (s *Source) end() uint64 {
	if s.Best == nil {
		return 0
	}
	return s.Best.End
}

// summarize records what the rows show, unless a bundle has brought that along.
func (s *Source) summarize(all []*Source) {
	if s.Kept {
		return
	}
	s.Summary.ForgetComparisons()
	s.Summary.Holds = s.CountObjects(s.objects)
	s.Summary.DumpHolds = s.CountObjects(s.DumpedObjects())
	s.Summary.LogHolds = s.Summary.Holds
	if s.usesDump() || s.found != nil {
		s.Summary.LogHolds = s.CountObjects(s.LoggedObjects())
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
			s.Summary.Supersedes = append(s.Summary.Supersedes, other.SourceName())
		}
		if len(other.objects.NotIn(s.objects)) == 0 {
			s.Summary.HasObjectsOf = append(s.Summary.HasObjectsOf, other.SourceName())
		}
	}
}

// provenEnd is end without the open segments, if db.bin stands in for a lost segment before them: their indexes have shifted.
func (s *Source) provenEnd() uint64 {
	if s.found != nil && s.found.IsProven && s.found.IsOnOwnLog {
		return s.keptEnd
	}
	if s.usesDump() && len(s.Log.Holes) == 0 {
		return min(s.end(), s.Log.LastClosed())
	}
	return s.end()
}

// forkWith returns the first index at which the usable parts of two logs differ, 0 if there is none.
func (s *Source) forkWith(other *Source) uint64 {
	r := state.Compare(s.keptLog, other.keptLog)
	isDamage := func(d state.Span) bool { // a repair takes a damaged entry as it is, if later ones overwrite its pages
		return d.First == d.Last && d.Last < r.To && (s.hasQuarantined(d.First) || other.hasQuarantined(d.First))
	}
	if diffs := slices.DeleteFunc(r.Diffs, isDamage); len(diffs) > 0 && diffs[0].First <= min(s.provenEnd(), other.provenEnd()) {
		return diffs[0].First
	}
	return 0
}

// hasQuarantined reports whether a start has renamed a damaged segment with this index, and the log has its readable entries again.
func (s *Source) hasQuarantined(index uint64) bool {
	return slices.ContainsFunc(s.QuarantinedByOnlyVoter(), func(l ondisk.Leftover) bool {
		isRestored := s.HasRestored(l) || s.keptLog != s.Log
		return isRestored && l.File.Name.First <= index && index <= l.File.Name.Last
	})
}

// hasWritesOf reports whether s has everything that users wrote to another source. Both have objects.
func (s *Source) hasWritesOf(other *Source) bool {
	own := s.objects
	theirs := other.objects
	switch fork := s.forkWith(other); {
	case own.Origin != theirs.Origin:
		return theirs.IsFresh()
	case (s.found != nil || other.found != nil) && state.SameObjects(own, theirs): // the search does not keep indexes
		return true
	case own.Origin == 0:
		return s.continuesLogOf(other)
	case other.replacementOf(s) != nil, s.wasInstalledWithout(other): // the ids of two histories prove nothing
		return false
	case fork == 0 && (s.isServing() && !other.IsLeftover(hostlayout.SetAside) || other.isServing()):
		// The files of a running server are a lower bound. But it has not continued from what a recovery has replaced.
		return s.isServing()
	case len(state.TablesAhead(theirs.LastIDs, own.LastIDs)) > 0:
		return false
	case fork > 0:
		return idleSince(other.Member, fork) || s.hasImportedWritesOf(other, fork)
	case other.mayHaveRunApartFrom(s) && len(theirs.NotIn(own)) > 0:
		return false
	}
	hasSameContent := maps.Equal(own.Objects, theirs.Objects) && s.usesDump() // db.bin has no index to compare
	return hasSameContent || len(state.TablesAhead(own.LastIDs, theirs.LastIDs)) > 0 || s.keptEnd >= other.keptEnd
}

// replacementOf returns the snapshot with which a recovery has begun a new log for s, in the place of another source. It is nil if there is none.
func (s *Source) replacementOf(other *Source) *ondisk.Snapshot {
	if !other.IsLeftover(hostlayout.SetAside) || !s.isOpenedByServer() || state.Compare(s.keptLog, other.keptLog).Commands > 0 {
		return nil
	}
	return lists.First(s.Pairs, (*ondisk.Snapshot).IsImported)
}

// wasInstalledWithout reports whether that snapshot lacks objects of the other source.
func (s *Source) wasInstalledWithout(other *Source) bool {
	snapshot := s.replacementOf(other)
	if snapshot == nil {
		return false
	}
	installed := objectStates{}.at(s.Member, snapshot.Index)
	return installed != nil && len(other.objects.NotIn(installed)) > 0
}

// isOpenedByServer is IsInPlace, also as of the time of a backup.
func (s *Source) isOpenedByServer() bool { return s.Home() == s.Data }

// mayHaveRunApartFrom reports whether no entry ties the server's own log to a source that would replace it. The server
// may have continued from an old backup, and then the higher ids and indexes of that source are of another history.
func (s *Source) mayHaveRunApartFrom(other *Source) bool {
	return s.IsInPlace() && s.keptLog.CommandsIn(1, s.keptEnd) > 0 && state.Compare(s.keptLog, other.keptLog).Commands == 0
}

// hasImportedWritesOf reports whether two logs fork only because a repair has replaced entries of s with db.bin, and reused their indexes.
func (s *Source) hasImportedWritesOf(other *Source, fork uint64) bool {
	return s.wasRepairedApartFrom(other, fork) && len(other.objects.NotIn(s.objects)) == 0 && len(other.objects.ChangedIn(s.objects)) == 0
}

// wasRepairedApartFrom reports whether only s has the snapshot of a repair before the index at which two logs fork.
func (s *Source) wasRepairedApartFrom(other *Source, fork uint64) bool {
	precedesFork := func(p *ondisk.Snapshot) bool { return p.IsImported() && p.Index < fork }
	return slices.ContainsFunc(s.Pairs, precedesFork) && !slices.ContainsFunc(other.Pairs, precedesFork)
}

// isRepairOf reports whether s is the server's intact log, which a repair has made of a damaged copy.
func (s *Source) isRepairOf(other *Source) bool {
	isIntact := s.IsInPlace() && s.Load.Starts() && !s.IsMalformed()
	return isIntact && !other.Load.Starts() && s.wasRepairedApartFrom(other, other.Log.End+1) && state.Compare(s.Log, other.Log).Commands > 0
}

// continuesLogOf compares two sources by their logs alone. Without common entries, only a known old copy counts as an ancestor.
func (s *Source) continuesLogOf(other *Source) bool {
	isSameHistory := state.Compare(s.Log, other.Log).Commands > 0 || other.IsOldCopy() || s.IsInPlace() && s.Log.First > other.Log.End
	return isSameHistory && s.forkWith(other) == 0 && s.keptEnd >= other.keptEnd && !other.isServing()
}

// isLaterByName reports whether only the name of another source shows that s has continued from it.
func (s *Source) isLaterByName(other *Source) bool {
	wereRowsCompared := s.Summary.Origin != 0 && other.Summary.Origin != 0
	hasOutgrownIt := s.IsInPlace() && s.Log.First > other.Log.End
	isNamedOld := other.IsOldCopy() && other.isUsable() && other.HasWrites()
	return isNamedOld && !wereRowsCompared && !hasOutgrownIt && state.Compare(s.Log, other.Log).Commands == 0
}

// Supersedes reports whether nothing usable is lost with another source.
func (s *Source) Supersedes(other *Source) bool {
	wereCompared := s.Kept == other.Kept && len(s.Summary.Holds) > 0 && len(other.Summary.Holds) > 0
	switch {
	case !other.isUsable():
		return true
	case s.keepsMalformed() && !other.keepsMalformed(): // its indexes and ids do not show what it has
		return false
	case wereCompared:
		return slices.Contains(s.Summary.Supersedes, other.SourceName())
	}
	return s.continuesLogOf(other)
}

// isRetired reports whether the server runs without a source, or a recovery has replaced it. That chooses the plan, and proves nothing about the loss.
func (server *singleServer) isRetired(s *Source) bool {
	current := server.Sources[0]
	isInUse := current.isOpenedByServer() && current.isUsable() && !current.Summary.IsUnused
	switch {
	case s == current || !isInUse:
		return false
	case s.IsLeftover(hostlayout.SetAside) && (s.isSameDatabaseAs(current) || slices.ContainsFunc(current.Pairs, (*ondisk.Snapshot).IsImported)):
		// The recovery has installed its replacement.
		return true
	case server.isBackupOfFormerHistory(s):
		return true
	case s.isUsable() && s.Supersedes(current):
		return false
	}
	return current.isServing()
}

// isBackupOfFormerHistory reports whether a recovery has followed a backup, and the owner has kept its result.
func (server *singleServer) isBackupOfFormerHistory(s *Source) bool {
	current := server.Sources[0]
	precedesRecovery := current.WasRecoveredApartFrom(s.Model) && s.LastWritten().Before(current.LastWritten())
	if !s.IsBackup() || !s.isOpenedByServer() || !precedesRecovery {
		return false
	}

	// A backup that is found after a lossy repair is the better source, unless the recovery has set those very writes aside.
	wasSetAside := slices.ContainsFunc(server.Sources, func(other *Source) bool {
		return other.IsLeftover(hostlayout.SetAside) && other.isUsable() && other.Supersedes(s)
	})
	return current.IsBackup() || !s.Supersedes(current) || wasSetAside && current.Load.Starts()
}

// isSameDatabaseAs is false if one of two sources comes from a start on an empty directory.
func (s *Source) isSameDatabaseAs(other *Source) bool {
	if s.Summary.Origin != 0 && other.Summary.Origin != 0 {
		return s.Summary.Origin == other.Summary.Origin
	}
	return state.Compare(s.Log, other.Log).Commands > 0
}

// prefers reports whether a is the better source. Of two histories, that is the one with more instances, then with more objects.
func (server *singleServer) prefers(a, b *Source) bool {
	switch {
	case !a.isUsable() || !b.isUsable():
		return a.isUsable() || !b.isUsable() && !b.HasWrites() && a.HasWrites()
	case server.isRetired(a):
		return false
	case b.isUnproven() && !a.isUnproven() && a.Supersedes(b):
		return true
	case b.Supersedes(a):
		return false
	case a.keepsMalformed() != b.keepsMalformed():
		return b.keepsMalformed()
	case b.isRepairOf(a): // the owner has decided between them, and has written since
		return a.Supersedes(b)
	}
	return a.Supersedes(b) || slices.Compare(a.weight(), b.weight()) > 0
}

func (s *Source) weight() []int {
	total := 0
	for _, c := range s.Summary.Holds {
		total += c.Count
	}
	return []int{state.CountOf(s.Summary.Holds, appobjects.Instance), total}
}

// isRival reports whether the owner has to choose between a source and the best one.
func (server *singleServer) isRival(s *Source) bool {
	best := server.Best
	if best.Group.Options.Database != nil { // the owner has chosen a third one
		return false
	}
	if s.keepsMalformed() && best.IsMalformed() { // the copy from before its stop
		return false
	}
	if best.isRepairOf(s) { // what that repair gave up is stated as a loss, and has a plan of its own
		return false
	}
	hasOwnObjects := !s.Summary.IsUnused && !slices.Contains(best.Summary.HasObjectsOf, s.SourceName())
	return s != best && hasOwnObjects && !best.Supersedes(s) && !server.isRetired(s)
}

// givenUp returns the other sources that count for the loss of a plan from s.
func (server *singleServer) givenUp(s *Source) []*Source {
	return lists.Where(server.Sources, func(other *Source) bool { return other != s && !server.isRetired(other) })
}

// asOrigin says that a plan continues from this directory, although the report describes another one of its host.
func (s *Source) asOrigin() *audit.Origin {
	origin := &audit.Origin{Node: s.Name(), Source: audit.Sibling, Name: s.SourceName(), HasGaps: s.isUnproven()}
	if !s.usesDump() {
		origin.Through = s.keptEnd
	}
	return origin
}

func (s *Source) PlanID() string { return "use-" + directoryName.Replace(s.SourceName()) }

// Drafts returns all plans from the best source, and one from each other usable source.
func (server *singleServer) Drafts() []plan.Draft {
	best := server.Best
	var others []plan.Draft
	for _, s := range server.Sources {
		for i := range s.drafts {
			d := &s.drafts[i]
			server.accountForOthers(s, d)
			if len(d.Nodes) > 0 && len(d.Losses) == 0 {
				d.Premises = append(d.Premises, logEndPremises(s.Group, s.Member)...)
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
		d.ID = s.PlanID()
		if !s.IsBackup() || s.Name() == best.Name() { // a backup is a node of its own
			d.Origin = s.asOrigin()
		}
		d.Secondary = !server.isRival(s)
		if server.isRival(s) {
			offerChoice(d, &best.drafts[0])
		} else if d.Kind == analyze.Choose {
			d.Kind = analyze.Repair
		}
		others = append(others, *d)
	}
	if len(best.drafts) > 0 {
		NameUnfinishedRecovery(&best.drafts[0], best.Model, lists.Map(server.Sources, func(s *Source) *state.Model { return s.Model }))
	}
	return slices.Concat(best.drafts, others)
}

// accountForOthers adds to a draft from s what the other sources have beyond it.
func (server *singleServer) accountForOthers(s *Source, d *plan.Draft) {
	if len(d.Nodes) == 0 {
		return
	}
	givenUp := server.givenUp(s)
	for _, other := range givenUp {
		isPartOfAnother := slices.ContainsFunc(givenUp, func(third *Source) bool {
			isAhead := third.isUsable() && third.Supersedes(other) && !other.Supersedes(third)
			return third != other && isAhead && !s.Supersedes(third)
		})
		if !s.Supersedes(other) && !isPartOfAnother {
			text := "the changes that only " + other.SourceName() + " has"
			d.Losses = append(d.Losses, analyze.Loss{Node: other.Name(), Text: text, Brief: text, Unextractable: true})
		}
		if s.Supersedes(other) && s.isLaterByName(other) {
			d.Conditions = append(d.Conditions, other.SourceName()+" is an earlier state of "+s.SourceName())
		}
		if other.hasUnusableEntriesAfter(s) {
			d.Doubts = append(d.Doubts, other.SourceName()+" has later entries that cannot be applied")
		}
	}

	retired := lists.Where(server.Sources, func(other *Source) bool {
		return other != s && !slices.Contains(givenUp, other) && (!s.Supersedes(other) || other.hasUnusableEntriesAfter(s))
	})
	losesAllOthers := s.Group.Options.Database != nil && len(d.Losses) > 0 // it gives up whatever that file lacks
	if n := len(retired); n > 0 && !losesAllOthers {
		d.Conditions = append(d.Conditions, prose.Join(lists.Map(retired, (*Source).SourceName))+prose.Verb(n, " has", " have")+" no writes that you still need")
	}

	for _, other := range server.Sources {
		d.Superseded = slices.Concat(d.Superseded, other.Group.Reported)
		if !slices.ContainsFunc(d.Nodes, func(n plan.Node) bool { return n.Name == other.Name() }) {
			evidence := append(dataEvidence(other.Member), dataEvidence(s.Member)...)
			compared := analyze.InHistory.Of(other.Name()).Shown(other.SourceName()+" was compared with "+s.SourceName(), evidence)
			d.Nodes = append(d.Nodes, plan.Node{Name: other.Name(), Fate: analyze.FateUnused, Comparison: plan.Ancestor(compared)})
		}
	}
}

func (s *Source) hasUnusableEntriesAfter(kept *Source) bool {
	reach := s.Node.Position.Index + uint64(len(s.Log.Unplaced))
	if s.found != nil {
		return reach > kept.Node.Position.Index && reach > s.found.End && !s.found.IsRestIdle()
	}
	return reach > kept.Node.Position.Index && (reach > s.end() || !s.isUsable())
}

// rollsBack reports whether a draft of the source returns to the state before the last start. The first one may have a new ID.
func (s *Source) rollsBack(d *plan.Draft) bool {
	return d.ID == "take-back" || d == &s.drafts[0] && s.keptLog != s.Log
}

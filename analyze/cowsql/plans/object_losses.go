package plans

import (
	"cmp"
	"maps"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/checks"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/cowsql/appobjects"
)

// keptObjects returns the objects that a plan from m keeps, nil if they cannot be read.
func keptObjects(g *state.Group, m *state.Member, d *plan.Draft) *appobjects.Inventory {
	switch {
	case len(d.Nodes) > 0 && g.Options.Database != nil:
		return g.GivenObjects
	case len(d.Nodes) == 0, g.Torn != nil:
		return nil
	case len(g.Serving) > 0 && m.Best.Dump != nil: // the server has loaded only the log
		return m.LoggedObjects()
	case foundStateOf(g, d) != nil:
		return foundStateOf(g, d).Objects
	case d.EmbedsDatabase:
		return checks.NewerDump(g, m).DumpedObjects()
	case d.ID == "take-back":
		_, changed, _ := g.RolledBackMember(m)
		return changed.RepairedObjects()
	}
	return m.RepairedObjects()
}

// objectEffects collects what a plan does to the objects that it does not keep as they were last.
type objectEffects map[appobjects.Object]analyze.ObjectEffect

func (e objectEffects) add(effect analyze.ObjectEffect, objects []appobjects.Object) {
	for _, o := range objects {
		e[o] = effect
	}
}

// ObjectLosses compares what each plan keeps with all later states that the files show. A bundle has the counts.
func (server *singleServer) ObjectLosses(plans []analyze.Plan) (all []analyze.ObjectLoss) {
	for _, s := range server.Sources {
		for i := range s.drafts {
			d := &s.drafts[i]
			p := lists.First(plans, func(p analyze.Plan) bool { return p.ID == d.ID })
			if len(p.Loses) == 0 && p.Unproven == "" || s.Group.Options.RanksOnly {
				continue
			}
			if s.Kept {
				all = append(all, lists.Where(s.Summary.Losses, func(l analyze.ObjectLoss) bool { return l.Plan == d.ID })...)
				continue
			}
			for _, loss := range server.effectsOf(s, d).grouped(d.ID) {
				all = append(all, loss)
				loss.Names = nil
				s.Summary.Losses = append(s.Summary.Losses, loss)
			}
		}
	}
	return all
}

func (server *singleServer) effectsOf(s *Source, d *plan.Draft) objectEffects {
	if s.Group.Options.Database != nil {
		return effectsOfReplacement(s.Group, s.Member)
	}

	kept := s.objects
	if kept == nil || d != &s.drafts[0] {
		kept = keptObjects(s.Group, s.Member, d)
	}
	if kept == nil {
		return nil
	}
	effects := objectEffects{}
	compareWith := func(later *appobjects.Inventory, isConsistent bool) {
		if later == nil {
			return
		}
		effects.add(analyze.ObjectDisappears, later.NotIn(kept))
		if isConsistent && later.Origin == kept.Origin {
			effects.add(analyze.ObjectReverts, later.ChangedIn(kept))
		}
	}
	isAhead := func(other *appobjects.Inventory) bool {
		return other != nil && len(state.TablesAhead(other.LastIDs, kept.LastIDs)) > 0
	}

	// The log that a rollback discards has reused the indexes of the dropped entries. It is no later state of the kept one.
	later := s.Member
	if s.rollsBack(d) {
		var since uint64
		_, later, since = s.Group.RolledBackMember(s.Member)
		states := objectStates{}
		effects.addChanges(states.at(s.Member, since-1), states.at(s.Member, s.Log.End), kept, true)
	}
	if salvaged, isConsistent := later.SalvagedObjects(); isAhead(salvaged) || !d.EmbedsDatabase && lostEntries(d) > 0 {
		compareWith(salvaged, isConsistent)
	}
	for _, found := range s.Summary.Found {
		if !covers(kept, found) && isLaterThan(s, d, found) {
			compareWith(found.Objects, true)
		}
	}
	effects.addRebuilt(s.installedBy(d))
	if s.found != nil && d == &s.drafts[0] && s.found.HasLaterWrites {
		compareWith(s.LoggedObjects(), true)
	}
	if dumped := s.DumpedObjects(); isAhead(dumped) || dumped != nil && s.hasBypassedDump() && !s.rollsBack(d) {
		compareWith(dumped, true)

		// A malformed log can have new rows under old ids, and so can one that has continued without the dump.
		mayHaveNewRows := s.IsMalformed() || s.Dump != nil && s.Dump.Since > 0 && !idleSince(s.Member, s.Dump.Since)
		if len(state.TablesAhead(kept.LastIDs, dumped.LastIDs)) == 0 && !mayHaveNewRows {
			effects.add(analyze.ObjectReturns, kept.NotIn(dumped))
		}
	}
	for _, other := range server.givenUp(s) {
		if !s.Supersedes(other) {
			compareWith(other.objects, true)
		}
		if other.hasUnusableEntriesAfter(s) {
			compareWith(other.SalvagedObjects())
		}
	}
	return effects
}

// isLaterThan reports whether a state of the search is ranked above a draft.
func isLaterThan(s *Source, d *plan.Draft, found state.FoundState) bool {
	own := s.installedBy(d)
	return own == nil || own.Sum != found.Sum && found.Sum == s.Summary.Found[0].Sum
}

// installedBy returns the state of the search that a draft installs, nil if there is none. The first draft may have a new ID.
func (s *Source) installedBy(d *plan.Draft) *state.FoundState {
	if d == &s.drafts[0] {
		return s.found
	}
	return foundStateOf(s.Group, d)
}

// addRebuilt adds the objects that a rebuilt state does not have as its pages show them. found may be nil.
func (e objectEffects) addRebuilt(found *state.FoundState) {
	if found != nil {
		e.add(analyze.ObjectDisappears, found.Dropped)
		e.add(analyze.ObjectIsDoubted, found.Doubted)
	}
}

// grouped returns one loss for each effect and kind, the gravest first.
func (e objectEffects) grouped(planID string) (losses []analyze.ObjectLoss) {
	order := []analyze.ObjectEffect{analyze.ObjectDisappears, analyze.ObjectReverts, analyze.ObjectReturns, analyze.ObjectIsDoubted}
	byGroup := func(a, b appobjects.Object) int {
		return cmp.Or(slices.Index(order, e[a])-slices.Index(order, e[b]), appobjects.CompareKinds(a.Kind, b.Kind), cmp.Compare(a.Table, b.Table))
	}
	objects := slices.SortedFunc(maps.Keys(e), func(a, b appobjects.Object) int { return cmp.Or(byGroup(a, b), cmp.Compare(a.Name, b.Name)) })
	for i, o := range objects {
		if i == 0 || byGroup(objects[i-1], o) != 0 {
			losses = append(losses, analyze.ObjectLoss{Plan: planID, Effect: e[o], Kind: o.Kind, Table: o.Table})
		}
		loss := &losses[len(losses)-1]
		loss.Count++
		if o.Kind != appobjects.RowKind {
			loss.Names = append(loss.Names, o.Name)
		}
	}
	return losses
}

package plans

import (
	"cmp"
	"github.com/lastwrite/lastwrite/analyze/audit"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/checks"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql/appobjects"
)

// foundIDs are those of the plans that install the states of the search, in their order.
var foundIDs = []string{"restore-intact-state", "restore-second-state", "restore-third-state"}

// withFoundStates adds a plan for each state of the search that has writes which no other draft keeps.
func withFoundStates(g *state.Group, others []plan.Draft) []plan.Draft {
	w := searchedMember(g)
	if w == nil || !needsSearch(g, w) {
		return others
	}
	states, err := w.FindStates(donorsOf(g, w))
	if !w.Kept {
		w.Summary.Found = addingStates(g, w, states, others)
		w.Summary.Unsearched = prose.If(state.IsLimitOfSearch(err), "%v", err)
		if err != nil && !state.IsLimitOfSearch(err) && len(others) > 0 {
			others[0].Warnings = append(others[0].Warnings, "The files were not searched for a later state: "+err.Error()+".")
		}
	}
	if w.Summary.Unsearched != "" && len(others) > 0 {
		others[0].Title.Suffix += ". The files were not searched for a later state, because " + w.Summary.Unsearched
	}

	var better, smaller []plan.Draft
	for i, found := range w.Summary.Found[:min(len(w.Summary.Found), len(foundIDs))] {
		if w.Kept && isOvertaken(g, found) {
			continue
		}

		// The files of a bundle have content only if "collect --data" has fetched them.
		found.Databases = lists.First(states, func(s state.FoundState) bool { return s.Sum == found.Sum }).Databases
		switch d, err := draftFromFound(g, foundIDs[i], w, found); {
		case err != nil: // no file lists the members, or the database is not one of this product
		case found.IsSmaller:
			smaller = append(smaller, d)
		default:
			better = append(better, d)
		}
	}
	if len(better) > 0 {
		others = arrange(g, better, others)
	}
	return append(others, smaller...)
}

// isOvertaken reports whether the logs of a cluster lead further than a state that a bundle has of one member's files.
func isOvertaken(g *state.Group, found state.FoundState) bool {
	best := g.Newest()
	return len(g.Members) > 1 && best != nil && !best.IsMalformed() && found.End <= best.Best.End
}

// searchedMember returns the member with the latest entries, nil if the operator has to choose between histories.
func searchedMember(g *state.Group) *state.Member {
	if g.ForkReason() != "" || g.Torn != nil || g.Options.Choose != "" {
		return nil
	}
	if len(g.Members) == 1 {
		return g.Members[0]
	}
	return rank.Top(lists.Where(g.Members, func(m *state.Member) bool { return m.IsStarted() && m.Wrong == "" }), (*state.Member).Compare)
}

// needsSearch reports whether no repair of a log gives an intact database with all entries of w.
func needsSearch(g *state.Group, w *state.Member) bool {
	best := cmp.Or(g.Member(g.Verdict.Recommended), g.Newest())
	switch {
	case w.Node.Position.Index == 0 && len(w.Log.Unplaced) == 0:
		return false
	case best == nil, best.Best == nil, best.IsMalformed() && best.Best.Dump == nil:
		return true
	case best != w: // its log has replaced all of w, or is intact instead
		return best.Best.End < w.Node.Position.Index && w.Conflict == 0 && !w.IsMalformed()
	}
	return w.Best.Lost > 0 || w.Best.End < w.Node.Position.Index || w.Log.Floating != "" || checks.HasHiddenGap(w)
}

// donorsOf returns the other directories of the same history.
func donorsOf(g *state.Group, w *state.Member) []*state.Model {
	peers := lists.Where(g.Members, func(m *state.Member) bool { return m != w && m.Wrong == "" && !g.Divided(m, w) })
	if g.OtherSources != nil {
		return g.OtherSources
	}
	return slices.Concat(w.Siblings, lists.Map(peers, func(m *state.Member) *state.Model { return m.Model }))
}

// addingStates returns the states that add something to the drafts, and to the states before them.
func addingStates(g *state.Group, w *state.Member, states []state.FoundState, drafts []plan.Draft) (adding []state.FoundState) {
	if len(states) == 0 {
		return nil
	}

	var kept []*appobjects.Inventory
	for i := range drafts {
		if base := g.Member(drafts[i].Base); base != nil && !keepsMalformedLog(base, &drafts[i]) {
			kept = append(kept, keptObjects(g, base, &drafts[i]))
		}
	}
	kept = lists.Where(kept, func(objects *appobjects.Inventory) bool { return objects != nil })

	for i, found := range states {
		// A proven state with the same objects makes the same promise without a doubt.
		hasProvenTwin := !found.IsProven && slices.ContainsFunc(states[i+1:], func(s state.FoundState) bool {
			return s.IsProven && state.SameObjects(s.Objects, found.Objects)
		})
		isCovered := slices.ContainsFunc(kept, func(objects *appobjects.Inventory) bool { return covers(objects, found) })
		isCoveredByFound := slices.ContainsFunc(adding, func(s state.FoundState) bool { return s.IsProven && covers(s.Objects, found) })
		isEmpty := len(found.Objects.Objects) == 0 || found.Objects.IsFresh() && len(kept) > 0
		if !hasProvenTwin && !isCovered && !isCoveredByFound && !isEmpty {
			adding = append(adding, found)
		}
	}
	return adding
}

// covers reports whether a database has the objects of a state, or is a later one of the same history.
func covers(kept *appobjects.Inventory, found state.FoundState) bool {
	objects := found.Objects
	isLater := len(state.TablesAhead(kept.LastIDs, objects.LastIDs)) > 0 && len(state.TablesAhead(objects.LastIDs, kept.LastIDs)) == 0
	if found.IsBeforeStart { // the start has begun another history, whose ids can have overtaken these
		isLater = isLater && len(objects.NotIn(kept)) == 0
	}
	return isLater || state.SameObjects(kept, objects)
}

// keepsMalformedLog reports whether a draft starts the server on a database that fails SQLite's check.
func keepsMalformedLog(base *state.Member, d *plan.Draft) bool {
	return base.IsMalformed() && !d.EmbedsDatabase && d.ID != "take-back"
}

// arrange puts the drafts of the search first. The operator decides if the first one is not proven, or gives up writes of another history.
func arrange(g *state.Group, found, others []plan.Draft) []plan.Draft {
	for i := range others {
		if others[i].Kind == analyze.Choose { // the first draft has all that these differ in, or becomes an option itself
			others[i].Kind = analyze.Repair
		}
	}

	// Without a source of its own, a draft only asks for files.
	drafts := slices.Concat(found, lists.Where(others, func(d plan.Draft) bool { return len(d.Nodes) > 0 }))
	first := foundStateOf(g, &drafts[0])
	if first.IsProven && !first.HasLaterWrites {
		return drafts
	}

	rival := slices.IndexFunc(drafts[1:], func(d plan.Draft) bool {
		base := g.Member(d.Base)
		keepsPresentLog := !d.EmbedsDatabase && d.ID != "take-back"
		return base != nil && !keepsMalformedLog(base, &d) && (keepsPresentLog || !first.HasLaterWrites)
	})
	if rival >= 0 {
		// The missing file would make both options needless.
		drafts[0].Title.Suffix += prose.If(drafts[1+rival].Title.NamesMissingFile(), ". %s", drafts[1+rival].Title.Opening())
		offerChoice(&drafts[0], &drafts[1+rival])
	}
	return drafts
}

// foundStateOf returns the state that a draft installs, nil if it is no draft of the search.
func foundStateOf(g *state.Group, d *plan.Draft) *state.FoundState {
	base, at := g.Member(d.Base), slices.Index(foundIDs, d.ID)
	if base == nil || at < 0 || at >= len(base.Summary.Found) {
		return nil
	}
	return &base.Summary.Found[at]
}

// draftFromFound makes a state of the search the database of all members.
func draftFromFound(g *state.Group, id string, w *state.Member, found state.FoundState) (p plan.Draft, err error) {
	if found.Databases == nil {
		p, err = draftWithoutData(g, id, w, foundSource(w, found))
	} else {
		p, err = draftFromIntact(g, id, w, foundSource(w, found), found.Databases)
	}

	p.Origin = &audit.Origin{Node: w.Name(), Source: audit.RaftLog, Index: found.End, HasGaps: !found.IsProven, LacksFiles: found.Inputs == nil}
	p.Origin.IsRestIdle = found.IsRestIdle()
	if found.Inputs != nil {
		p.Origin.Index, p.Origin.Files = found.Inputs.Index, found.Inputs.Files
	}

	if found.IsRebuilt {
		p.Doubts = append(p.Doubts, "entries are missing, so the database is rebuilt from its readable rows, and some may be outdated or absent"+
			prose.If(found.AbsentInstances > 0, ", among them up to %s", prose.Count(found.AbsentInstances, "new instance")))
	} else if !found.IsProven {
		p.Doubts = append(p.Doubts, "entries are missing, and their changes may be too, although the database passes SQLite's checks"+
			prose.If(found.IsReindexed, " with rebuilt indexes"))
	}
	switch {
	case found.Entries == 0 && !found.IsOnOwnLog:
		p.Doubts = append(p.Doubts, "the writes after "+found.Base+" are in no intact database")
	case !found.IsBeforeStart && hasDroppedWrites(g, w):
		p.Doubts = append(p.Doubts, "an earlier start has quarantined entries that may not be in it")
	}
	if found.HasLaterWrites {
		const text = "the writes since the start that quarantined segments"
		p.Losses = append(p.Losses, analyze.Loss{Node: w.Name(), Text: text, Brief: text, Unextractable: true})
	}
	return p, err
}

// foundSource says what a state is made of.
func foundSource(w *state.Member, found state.FoundState) string {
	node := prose.Either(w.IsInPlace(), w.Name(), w.SourceName())
	switch {
	case found.IsOnOwnLog && found.IsProven && !found.IsBeforeStart:
		return "the log of " + node + " as of entry " + prose.Number(found.End)
	case found.Entries == 0:
		return found.Base
	case found.IsRebuilt:
		return "the readable rows of " + node
	case found.Base == "":
		return prose.Count(found.Entries, "entry") + " of " + node
	}
	return found.Base + " and " + prose.Count(found.Entries, "later entry") + " of " + node
}

package plans

import (
	"cmp"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql/appobjects"
)

// ObjectLosses says what the plans of a cluster cost in the application's objects. Bundles have no rows, and give none.
func ObjectLosses(g *state.Group, plans []analyze.Plan) (all []analyze.ObjectLoss) {
	if g.Options.RanksOnly {
		return nil
	}
	states := objectStates{}
	for _, p := range plans {
		base := g.Member(p.Base)
		if found := foundStateOf(g, &plan.Draft{ID: p.ID, Base: p.Base}); found != nil && found.IsRebuilt {
			effects := objectEffects{}
			effects.addRebuilt(found)
			all = append(all, effects.grouped(p.ID)...)
			continue
		}

		if base != nil && g.Options.Database != nil {
			all = append(all, effectsOfReplacement(g, base).grouped(p.ID)...)
			continue
		}

		losses := lists.Where(p.Loses, func(l analyze.Loss) bool { return l.From > 0 && !l.Uncommitted && !l.Unextractable })
		if base == nil || len(losses) == 0 || g.Torn != nil {
			continue
		}
		kept := base.RepairedObjects()
		if kept == nil {
			continue
		}
		effects := objectEffects{}
		for _, m := range g.Members {
			switch lost := lostSpan(losses, m); {
			case lost.First == 0:
			case m == base:
				later, isConsistent := m.SalvagedObjects()
				effects.addChanges(kept, later, kept, isConsistent)
			default:
				effects.addChanges(states.at(m, lost.First-1), states.at(m, lost.Last), kept, true)
			}
		}
		all = append(all, effects.grouped(p.ID)...)
	}
	return all
}

// lostSpan returns the range that covers all losses of a member. Equal entries can lie between those of a fork.
func lostSpan(losses []analyze.Loss, m *state.Member) (lost state.Span) {
	for _, l := range lists.Where(losses, func(l analyze.Loss) bool { return l.Node == m.Name() }) {
		lost.First = min(cmp.Or(lost.First, l.From), l.From)
		lost.Last = max(lost.Last, l.To)
	}
	return lost
}

// addChanges adds what the entries between two states did, unless the kept state has the same result. A comparison with
// the kept state alone would also count what the other side of a fork did. Unless isConsistent, after only proves that its objects existed.
func (e objectEffects) addChanges(before, after, kept *appobjects.Inventory, isConsistent bool) {
	if before == nil || after == nil {
		return
	}
	for o, content := range after.Objects {
		earlier, existed := before.Objects[o]
		keptContent, isKept := kept.Objects[o]
		switch {
		case existed && (earlier == content || !isConsistent), isKept && (keptContent == content || !isConsistent):
		case !isKept, !existed && o.Kind == appobjects.RowKind: // each side has given that rowid to another row
			e[o] = analyze.ObjectDisappears
		default:
			e[o] = analyze.ObjectReverts
		}
	}
	if isConsistent {
		e.add(analyze.ObjectReturns, lists.Where(before.NotIn(after), kept.Has))
	}
}

// objectStates keeps the states that several plans compare: each costs a pass over a log.
type objectStates map[logPosition]*appobjects.Inventory

type logPosition struct {
	member *state.Member
	index  uint64
}

// at returns the objects of a member after an entry, nil if they cannot be read.
func (states objectStates) at(m *state.Member, index uint64) *appobjects.Inventory {
	position := logPosition{m, index}
	if _, isKnown := states[position]; !isKnown {
		states[position] = nil
		if r, ok := m.ReplayUpTo(index); ok && r.Last == index {
			states[position] = state.IfComplete(m.InventoryOf(r, nil))
		}
	}
	return states[position]
}

// AdmitUnlistedObjects tells the plans with a loss why its objects are not named.
func AdmitUnlistedObjects(plans []analyze.Plan, base *state.Member) {
	for i := range plans {
		if base != nil && base.IsTooLargeToList && len(plans[i].Loses) > 0 {
			plans[i].Warnings = append(plans[i].Warnings, "The lost rows are not counted, because the database is larger than "+prose.Size(state.MaxImage)+
				". Compare the results of lastwrite extract instead.")
		}
	}
}

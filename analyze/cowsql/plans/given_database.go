package plans

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/audit"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/parse/cowsql/appobjects"
)

// draftFromOperator is the only plan if the operator names a file as the database.
func draftFromOperator(g *state.Group, w *state.Member, f *analyze.DatabaseFile) plan.Draft {
	var p plan.Draft
	databases, err := readDatabases(g, w, f)
	if err == nil {
		p, err = draftFromIntact(g, "restore-database", w, f.Name, databases)
	}
	if err != nil {
		return cannotRestore(f.Name+" cannot be used as the database", err)
	}

	p.Origin = &audit.Origin{Source: audit.Text}
	p.Sought = true // the file is the backup
	g.GivenObjects = w.ObjectsOf(databases)

	replaced := "the database is replaced by " + f.Name
	switch present, isConsistent := presentObjects(g, w); {
	case present == nil:
		p.Doubts = append(p.Doubts, replaced+", which was not compared with it")
	case isConsistent && isBehind(g.GivenObjects, present) && len(present.NotIn(g.GivenObjects)) > 0:
		text := "the changes that " + f.Name + " lacks"
		p.Losses = append(p.Losses, analyze.Loss{Node: w.Name(), Text: text, Brief: text, Unextractable: true})
	case isConsistent && state.SameObjects(present, g.GivenObjects):
		p.Doubts = append(p.Doubts, replaced+", which has the same objects, but may lack other changes")
	default:
		p.Doubts = append(p.Doubts, replaced+", which may lack some of its changes")
	}
	return p
}

// presentObjects returns what the file of --database replaces, nil unless the objects of both can be read.
func presentObjects(g *state.Group, w *state.Member) (objects *appobjects.Inventory, isConsistent bool) {
	if g.GivenObjects == nil {
		return nil, false
	}
	return w.SalvagedObjects()
}

// isBehind reports whether a database has given out fewer IDs than another. Otherwise it may lack an object because that was deleted later.
func isBehind(objects, other *appobjects.Inventory) bool {
	return len(state.TablesAhead(other.LastIDs, objects.LastIDs)) > 0
}

// effectsOfReplacement returns what the file of --database does to the objects of a member.
func effectsOfReplacement(g *state.Group, w *state.Member) objectEffects {
	given := g.GivenObjects
	present, isConsistent := presentObjects(g, w)
	if present == nil || isBehind(present, given) && !isBehind(given, present) { // the file is the later state
		return nil
	}

	effects := objectEffects{}
	effects.add(analyze.ObjectDisappears, present.NotIn(given))
	if isConsistent && present.Origin == given.Origin {
		effects.add(analyze.ObjectReverts, present.ChangedIn(given))
		effects.add(analyze.ObjectReturns, given.NotIn(present))
	}
	return effects
}

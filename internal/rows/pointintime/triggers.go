package pointintime

import (
	"slices"

	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
)

// FireTriggers is the statement with which the operator lets a load fire the triggers of the live tables.
const FireTriggers = "SET @lastwrite_fire_triggers = 1"

// SkipTriggers is the other way past a trigger, which leaves no trace.
const SkipTriggers = "wrap its body in IF @lastwrite_is_loading IS NULL THEN ... END IF"

// Triggers returns the triggers that the tables have at the point, and that a load may fire.
func (p *Plan) Triggers(putBack PutBack) (names []string) {
	for _, t := range p.tables {
		for _, o := range t.triggers {
			if putBack.fires(o) {
				names = append(names, o.Name.String())
			}
		}
		if t.hasUnknownTriggers {
			names = append(names, "of "+t.name().String())
		}
	}
	return names
}

// fires is true for any trigger unless rows are put back. A count stands for the loads that may follow it.
func (p PutBack) fires(trigger *object) bool {
	return trigger.isFiredBy(&ddl.Access{Inserts: true, Updates: p != MissingRows, Deletes: p == ""})
}

func (o *object) isFiredBy(a *ddl.Access) bool {
	fires := map[string]bool{"INSERT": a.Inserts, "UPDATE": a.Updates, "DELETE": a.Deletes, "": true}
	return !o.isDropped && fires[ddl.TriggerEvent(o.Create)]
}

// MayFireTriggers reports whether the triggers do no more than add rows to tables that the load does not restore, such as an audit log.
// A trigger that keeps a total is unsafe whichever tables are selected: a cascade fires no trigger, so the total may still have the row.
// The load asks the same of the live triggers, which the backup may lack.
func (p *Plan) MayFireTriggers(putBack PutBack) bool {
	f := p.schema.newEffectFinder()
	for _, t := range p.tables {
		if t.hasUnknownTriggers && len(p.tables) > 1 {
			return false
		}
		for _, o := range t.triggers {
			if putBack.fires(o) {
				f.follow(o, nil)
			}
		}
	}

	callsRoutine := slices.ContainsFunc(f.objects, func(o *object) bool { return len(o.access().Calls) > 0 })
	writesRestored := slices.ContainsFunc(f.written, func(t *table) bool { return slices.Contains(p.tables, t) })
	return !f.updates && !f.deletes && !callsRoutine && !writesRestored
}

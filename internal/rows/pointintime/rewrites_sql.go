package pointintime

import (
	"fmt"
	"slices"
	"sort"
	"strings"
)

// The table later_N of the load has the rows that later writes concern, each with the number of the run that it follows, and a columnSet.

func (s *stage) laterTable(t *table) string { return fmt.Sprint(s.work(), ".later_", s.numberOf(t)) }

// runsBefore returns how many runs have ended before a group.
func (p *Plan) runsBefore(group int) int {
	return sort.Search(len(p.runs), func(i int) bool { return p.runs[i].last >= group })
}

// recordRewrites directly follows add_table, whose fields it uses.
func (w *changeWriter) recordRewrites(t *table) {
	r := t.rewrites
	if len(r.keys) > 0 || r.hasStatements {
		w.createLaterTable(t)
		written := func(side string) []byte {
			same := r.identity.quoted("")
			for i, name := range same {
				same[i] = "t." + name + " <=> " + side + "." + name
			}
			return literal(fmt.Sprintf("(SELECT BIT_OR(t.lastwrite_columns) FROM later_%d t WHERE %s AND t.lastwrite_run >= @lastwrite_run)",
				w.numberOf(t), strings.Join(same, " AND ")))
		}
		w.call("add_later_steps(%d, %s, %s, 'it was changed later', 'its key was used again later')", w.numberOf(t), written("o"), written("n"))
	}

	if r.unfollowed != 0 {
		const cause = "'a later write may concern it'"
		w.call("add_later_steps(%d, '%d', '%[2]d', %s, %[3]s)", w.numberOf(t), r.unfollowed, cause)
	}
}

// createLaterTable makes no temporary table: MySQL cannot open one for two triggers of a statement, and a retry needs it too.
// But only a temporary one can be created from a query where GTIDs are enforced.
func (w *changeWriter) createLaterTable(t *table) {
	r := t.rewrites
	names := strings.Join(r.identity.quoted(""), ", ")
	shape := w.work() + ".later_shape"
	w.run("DROP TEMPORARY TABLE IF EXISTS %s", shape)
	w.run("CREATE TEMPORARY TABLE %s (lastwrite_number BIGINT UNSIGNED DEFAULT 0 PRIMARY KEY, lastwrite_run INT DEFAULT 0,\n"+
		"  lastwrite_columns BIGINT UNSIGNED DEFAULT 0, KEY (%s)) ENGINE = InnoDB SELECT %s FROM %s LIMIT 0",
		shape, r.identity.index(), names, quoted(w.stagedName(t)))
	w.run("CREATE TABLE %s LIKE %s", w.laterTable(t), shape)

	insert := fmt.Sprintf("INSERT IGNORE INTO %s (lastwrite_number, lastwrite_run, lastwrite_columns, %s)", w.laterTable(t), names)
	var values []byte
	for i, k := range r.keys {
		values = fmt.Appendf(values, ",\n(%d,%d,%d,%s)", i, w.runsBefore(k.group), k.columns, k.values)
		if len(values) >= batchBytes || i == len(r.keys)-1 {
			w.run("%s VALUES%s", insert, values[len(","):])
			values = values[:0]
		}
	}

	if r.hasStatements {
		w.createLaterTriggers(t, insert)
	}
}

// createLaterTriggers needs none for INSERT: the load sees a row that is still there. An UPDATE also fires for a row that it leaves as it is.
// AUTO_INCREMENT in a trigger could take the number that the log has for the statement.
func (w *changeWriter) createLaterTriggers(t *table, insert string) {
	id := t.rewrites.identity
	old := strings.Join(id.quoted("OLD."), ", ")
	updated := fmt.Sprint("@lastwrite_later_columns", w.numberOf(t))
	if id.isKey {
		updated = fmt.Sprintf("IF((%s) <=> (%s), %s, %d)", old, strings.Join(id.quoted("NEW."), ", "), updated, entireRow)
	}

	w.triggerSettings = "" // an earlier load in this session may have left others
	w.withoutLogging(2, func() {
		for _, trigger := range []struct{ event, columns string }{{"UPDATE", updated}, {"DELETE", fmt.Sprint(entireRow)}} {
			name := fmt.Sprint(w.nameOf(t.database), ".", w.prefix, "later_", trigger.event, w.numberOf(t))
			w.run("CREATE TRIGGER %s AFTER %s ON %s FOR EACH ROW\n  %s\n  SELECT UUID_SHORT(), @lastwrite_later_run, %s, %s FROM DUAL WHERE @lastwrite_later_run > 0",
				name, trigger.event, quoted(w.stagedName(t)), insert, trigger.columns, old)
		}
	})
}

// describeToTriggers precedes a replayed statement.
func (w *changeWriter) describeToTriggers(e *effect, isSelected bool) {
	hasTriggers := func(t *table) bool {
		return slices.Contains(w.built, t) && t.rewrites != nil && t.rewrites.hasStatements
	}
	if !slices.ContainsFunc(e.written, hasTriggers) {
		return
	}

	settings := "@lastwrite_later_run = NULL"
	if !isSelected {
		settings = fmt.Sprint("@lastwrite_later_run = ", w.runsBefore(w.group))
		for _, t := range e.written {
			if hasTriggers(t) {
				settings += fmt.Sprintf(", @lastwrite_later_columns%d = %d", w.numberOf(t), t.rewrites.updatedBy(e))
			}
		}
	}
	if settings != w.triggerSettings {
		fmt.Fprintf(w.w, "SET %s;\n", settings)
		w.triggerSettings = settings
	}
}

// isAlteredLater reports whether the stage replays a schema change of a table after the mistake.
func (p *Plan) isAlteredLater(t *table) bool {
	return p.IsUndo() && len(t.changes) > 0 && t.changes[len(t.changes)-1].group > p.runs[len(p.runs)-1].last
}

// keepShapes follows the last run. The live tables are compared with the definitions that the difference has.
func (w *changeWriter) keepShapes() {
	for _, t := range w.built {
		if w.isAlteredLater(t) {
			w.run("CREATE TABLE %s.shape_%d LIKE %s", w.work(), w.numberOf(t), quoted(w.stagedName(t)))
		}
	}
}

// shapeArguments is stagedArguments for the definition at the time of the difference.
func (s *stage) shapeArguments(t *table) string {
	if s.isAlteredLater(t) {
		return fmt.Sprintf("%d, '%s', 'shape_%[1]d'", s.numberOf(t), s.work())
	}
	return s.stagedArguments(t)
}

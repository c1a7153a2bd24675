package pointintime

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
	"github.com/lastwrite/lastwrite/parse/mysql/tabledef"
)

// Copying and comparing a whole table for each run would make the time of a load the product of both. So a table with several runs
// records the keys of the rows that the replay touches: by triggers for statements, and from the images for row events, which fire none.
// After its last run, one comparison of all rows checks that the copy has missed nothing.

// maxTouchedBytes limits the keys that wait for the next comparison. With more, the whole table is compared.
const maxTouchedBytes = 1 << 20

// touchedKeys are those of one table since its copy was last brought up to date.
type touchedKeys struct {
	definition *tabledef.Table
	values     []byte // of row events, each in parentheses after a comma
	isPartial  bool   // other rows may have changed too
	lastRun    *run
	triggers   []string
}

// exactKeyTypes have values that mean the same in every session, and that a dump does not round.
var exactKeyTypes = []rowlog.ColumnType{
	rowlog.Tiny, rowlog.Short, rowlog.Int24, rowlog.Long, rowlog.LongLong, rowlog.Decimal, rowlog.Char, rowlog.VarChar, rowlog.Date, rowlog.DateTime,
}

// keyedDefinition returns nil unless a table has a primary key whose values can be recorded.
func (t *table) keyedDefinition(isMySQL bool) *tabledef.Table {
	// A schema change may have moved the key, and TRUNCATE fires no trigger.
	if t.origin == nil || len(t.changes) > 0 {
		return nil
	}
	text := strings.Join(t.origin.Statements, ";\n")
	d, err := tabledef.ParseSchema(text).Table(t.database.name, t.table, isMySQL)
	if err != nil || len(d.ClusteredKey) == 0 || !ddl.Keywords(text)["PRIMARY"] {
		return nil
	}

	for _, part := range d.ClusteredKey {
		if c := d.Columns[part.Column]; part.PrefixBytes > 0 || c.IsGenerated || !slices.Contains(exactKeyTypes, c.Type) {
			return nil
		}
	}
	return d
}

// names returns the columns of the key in parentheses, each with a prefix.
func (k *touchedKeys) names(prefix string) string {
	name := func(part tabledef.KeyPart) string {
		return prefix + tabledef.QuoteName(k.definition.Columns[part.Column].Name)
	}
	return "(" + strings.Join(lists.Map(k.definition.ClusteredKey, name), ", ") + ")"
}

// addRows takes the keys of a rows event. It reuses the memory of c.
func (k *touchedKeys) addRows(m *tableMap, rows *rowlog.Rows, c *rowlog.Change) {
	if k == nil || k.isPartial {
		return
	}

	err := rows.Each(m.TableMap, c, func() {
		start := len(k.values)
		k.addKey(m, c.Before, nil)
		end := len(k.values)
		if k.addKey(m, c.After, c.Before); slices.Equal(k.values[start:end], k.values[end:]) {
			k.values = k.values[:end]
		}
	})
	k.isPartial = k.isPartial || err != nil || len(k.values) > maxTouchedBytes
}

// addKey takes from the earlier image what a minimal one lacks.
func (k *touchedKeys) addKey(m *tableMap, image, earlier []rowlog.Value) {
	if len(image) == 0 {
		return
	}

	separator := ",("
	for _, part := range k.definition.ClusteredKey {
		i, c := part.Column, &k.definition.Columns[part.Column]
		if i >= len(image) || m.Columns[i].Type != c.Type {
			k.isPartial = true
			return
		}
		v := image[i]
		if v.Absent && len(earlier) > 0 {
			v = earlier[i]
		}
		if v.Absent || v.Null {
			k.isPartial = true
			return
		}

		literal, err := c.AppendSQL(nil, c.AppendStored([]byte{}, v.Bytes))
		k.isPartial = k.isPartial || err != nil
		k.values, separator = append(append(k.values, separator...), literal...), ","
	}
	k.values = append(k.values, ')')
}

func (w *changeWriter) insertTouched(t *table) string {
	return fmt.Sprintf("INSERT IGNORE INTO %s.touched_%d %s VALUES ", w.work(), w.numberOf(t), w.touched[t].names(""))
}

// recordKeys directly follows add_table, whose fields it uses.
func (w *changeWriter) recordKeys(t *table) {
	runs := lists.Where(w.runs, func(r *run) bool { return slices.Contains(r.tables, t) })
	if len(runs) < 2 {
		return
	}
	d := t.keyedDefinition(!w.schema.format.IsMariaDB())
	if d == nil {
		return
	}

	k := &touchedKeys{definition: d, isPartial: true, lastRun: runs[len(runs)-1]} // there is no copy yet
	w.touched[t] = k
	w.call("add_touched_steps(%d, %s)", w.numberOf(t), literal(quoted(w.stagedName(t))))
	if !slices.ContainsFunc(w.occurrences, func(o occurrence) bool { return slices.Contains(o.written, t) }) {
		return
	}

	w.withoutLogging(3, func() {
		before, after := k.names("OLD."), k.names("NEW.")
		for _, trigger := range []struct{ event, keys string }{{"INSERT", after}, {"UPDATE", before + ", " + after}, {"DELETE", before}} {
			name := fmt.Sprint(w.nameOf(t.database), ".", w.prefix, trigger.event, w.numberOf(t))
			k.triggers = append(k.triggers, name)
			w.run("CREATE TRIGGER %s AFTER %s ON %s FOR EACH ROW\n  %s%s", name, trigger.event, quoted(w.stagedName(t)), w.insertTouched(t), trigger.keys)
		}
	})
}

// noteCascades follows each group. A cascade fires no trigger, and is in no event.
func (w *changeWriter) noteCascades() {
	for t, k := range w.touched {
		k.isPartial = k.isPartial || slices.Contains(w.schema.mistake.cascaded[w.group], t)
	}
}

// perform runs a phase for the touched rows, or for all if those are not known.
func (w *changeWriter) perform(t *table, phase string) {
	if k := w.touched[t]; k != nil && !k.isPartial {
		if len(k.values) > 0 {
			w.run("%s%s", w.insertTouched(t), k.values[1:])
		}
		k.values, phase = nil, "re"+phase
	}
	w.call("perform(%d, '%s')", w.numberOf(t), phase)
}

func (w *changeWriter) updateCopy(t *table) {
	w.perform(t, "copy")
	if k := w.touched[t]; k != nil {
		k.values, k.isPartial = nil, false
	}
}

func (w *changeWriter) compareWithCopy(t *table, r *run) {
	w.perform(t, "compare")
	k := w.touched[t]
	if k == nil || k.lastRun != r {
		return
	}
	if !k.isPartial {
		w.call("check_copy(%d)", w.numberOf(t))
	}

	// The stage may go on to replay later statements, whose rows are no part of the difference.
	delete(w.touched, t)
	if len(k.triggers) > 0 && t.rewrites.hasStatements {
		w.withoutLogging(len(k.triggers), func() {
			for _, name := range k.triggers {
				w.run("DROP TRIGGER %s", name)
			}
		})
	}
}

package pointintime

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
	"github.com/lastwrite/lastwrite/parse/mysql/tabledef"
)

// A statement without row events runs in a database of the stage, and each database in its text is replaced by one of those.
// So are those in the triggers, routines and views that it runs. A name that it then cannot find stops the load.

// An installedObject exists in a database of the stage.
type installedObject struct {
	*object
	database *database
}

// hasRows reports whether one of some tables is staged with its rows in the current group.
func (w *changeWriter) hasRows(candidates ...*table) bool {
	return slices.ContainsFunc(candidates, func(t *table) bool { return w.needs[t] != nil && w.needs[t].rows >= w.group })
}

// installObjects precedes a group, because CREATE would commit in the middle of it.
func (w *changeWriter) installObjects() {
	for _, next := range w.occurrences {
		if next.group > w.group {
			break
		}
		if !w.hasRows(next.written...) {
			continue
		}
		if next.version != w.installedAt {
			w.removeObjects()
			w.installedAt = next.version
		}
		for _, o := range next.objects {
			if i := (installedObject{o, next.databases[o.Name.Database]}); !slices.Contains(w.installed, i) {
				w.install(i, next.effect)
			}
		}
	}
}

// install creates an object for the account that loads it: its own definer has no rights in the stage.
func (w *changeWriter) install(o installedObject, e *effect) {
	owner := ""
	if o.table != nil {
		owner = tabledef.QuoteName(w.locations[o.table].table)
	}
	create := ddl.Unbound(o.Create, owner)
	w.interrupt()
	fmt.Fprintf(w.w, "USE %s;\n%s", w.nameOf(o.database), o.Script(w.relocateText(create, e)))
	w.installed = append(w.installed, o)
}

func (w *changeWriter) removeObjects() {
	for _, o := range w.installed {
		w.interrupt()
		// This also fails if the object could not be created, and the statements have run without it.
		w.run("USE %s;\nDROP %s %s", w.nameOf(o.database), strings.ToUpper(o.Kind), tabledef.QuoteName(o.Name.Object))
	}
	w.installed = nil
}

// interrupt commits, and ends the session of the replayed statements.
func (w *changeWriter) interrupt() {
	if w.sql.Commit(); w.sql.EndWrites() {
		w.w.WriteString(tabledef.Session)
	}
}

func (w *changeWriter) relocateText(text string, e *effect) string {
	return ddl.ParseAccess(text, "").Relocate(text, func(name string) string { return w.nameOf(e.databases[name]) })
}

func (w *changeWriter) writeStatement(event *binlog.Event, e *effect) {
	st, _ := rowlog.ParseStatement(event) // Trace has parsed it
	text := w.relocateText(string(st.Text), e)
	if len(e.objects) == 0 { // the client would print the returned rows; a function in the clause could write
		text = ddl.WithoutReturning(text)
	}
	st.Text = []byte(text)
	st.Database = w.nameOf(e.home)
	w.sql.StagedWrite(&st, &w.context, w.hasRows(e.checkedFor...))
	w.counts.Statements++
	w.counts.LongestEvent = max(w.counts.LongestEvent, len(st.Text)*3/2) // hexadecimal takes that much more than base64
}

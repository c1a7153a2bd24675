package cowsql

import (
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/docs/messages"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/sqlite"
)

// nullColumn matches the error of database/sql with which a schema update stops at a NULL.
var nullColumn = regexp.MustCompile(`apply update \d+: .*Scan error on column index \d+, name \\*"([a-z_]+)\\*": converting NULL to string`)

// checkFailedStart reports a start that failed by the daemon's log, although its files
// load. Causes that the message catalogue knows are reported for all families alike.
func checkFailedStart(g *group, w *member) (found check.Problems) {
	rows := slices.Concat(checkMemberRows(g, w), checkSchemaVersions(g, w))
	for _, m := range g.members {
		last := m.Node.Observed.Last
		if last == nil || last.Error == "" || last.Cause != nil || m.Node.Observed.IsUp() {
			continue
		}
		isExplained := len(rows) > 0 || !m.Load.starts() || m.Problems.Has(needsRewrite)
		if isExplained || !m.isStarted() {
			continue
		}
		message := (&messages.Quote{Text: last.Error}).Message()
		p := check.New("LWC093", m.name(), m.place(parse.Span{File: last.File}, last.Error),
			"Its files load, but its last start failed with: %s. Unless that has been fixed, the next start will fail too.", message)
		p.Lead = fmt.Sprintf("The last start of %s failed (%s: \"%s\").", m.name(), path.Base(last.File), message)
		if column := nullColumn.FindStringSubmatch(last.Error); column != nil && g.hasFinalRows(w) {
			p = m.withoutNulls(p, w, column[1])
		}
		if len(p.Fix) == 0 {
			p = p.FixedBy(recovery.Action{Op: recovery.Run, Host: m.host(), Why: "remove the cause of the failed start",
				Text: analyze.Task("Run lastwrite explain on " + path.Base(last.File) + " and follow its advice.")}).Titled("Fix the cause")
		}
		found = append(found, p)
	}
	return found
}

// withoutNulls adds the patch that replaces NULL by an empty text in the columns of a name.
func (m *member) withoutNulls(p check.Problem, w *member, column string) check.Problem {
	if w.Kept {
		return p
	}
	tables, _, _ := w.tables(atEnd) // without them no patch is offered
	isNull := func(row sqlite.Row) bool {
		value, ok := row[column]
		return ok && value == nil
	}
	for _, table := range slices.Sorted(maps.Keys(tables)) {
		rows := lists.Where(tables[table], isNull)
		if len(rows) == 0 || strings.Trim(table, "abcdefghijklmnopqrstuvwxyz_") != "" { // the daemons have no other names
			continue
		}
		update := fmt.Sprintf("UPDATE %s SET %s = '' WHERE %[2]s IS NULL;", table, column)
		tried := m.withPatch(check.Problem{}, w, "Replace NULL in the column "+column, []string{update}, table, func(after map[string][]sqlite.Row) bool {
			return !slices.ContainsFunc(after[table], isNull)
		})
		if len(tried.Fix) == 0 {
			continue
		}
		id, _ := rows[0]["id"].(int64)
		p.Detail += fmt.Sprintf(" The table %s has NULL in %s in %s, the first with id %d.", table, column, prose.Count(len(rows), "row"), id)
		p = p.Titled(tried.FixTitle).FixedBy(slices.Concat(p.Fix, tried.Fix)...)
	}
	return p
}

package pointintime

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// Without --dump-history, an SQL dump has only the current rows of a system-versioned table, and a load gives them a new start.
// The logs can be replayed on those, as long as no change depends on the earlier history or on that start.

func (t *table) lacksHistory() bool { return t.origin != nil && t.origin.LacksHistory }

// checkVersionedRows follows a rows event. A client's DELETE is logged as an update of the end of the row (measured with MariaDB 10.11).
func (s *schema) checkVersionedRows(t *table, operation rowlog.Operation) {
	switch {
	case !t.lacksHistory() || operation == rowlog.Insert:
	case operation == rowlog.Delete:
		s.breakRows(t, "the dump lacks its history (--dump-history), of which rows were deleted")
	case !ddl.Keywords(t.origin.Statements[0])["PRIMARY"]: // the server then compares the start too
		s.breakRows(t, "it has no primary key, and the dump lacks its history (--dump-history), so a row cannot be found that was changed")
	}
}

// checkVersionedWrite follows any change of a table.
func (s *schema) checkVersionedWrite(t *table) {
	if t.origin != nil && t.origin.IsVersionedByID {
		s.breakRows(t, "it is versioned by transaction IDs, which a load does not keep, and was changed")
	}
}

// whyNeedsHistory returns a predicate for a statement that may read the start of such rows, and otherwise "".
// One that uses SYSTEM_TIME is never replayed.
func (e *effect) whyNeedsHistory(text string) string {
	lacking := lists.Where(slices.Concat(e.written, e.read), (*table).lacksHistory)
	if len(lacking) == 0 {
		return ""
	}

	texts := strings.Join(append(lists.Map(e.objects, func(o *object) string { return o.Create }), text), "\n")
	for _, t := range lacking {
		start, _ := ddl.RowStart(t.origin.Statements[0])
		isVisible := slices.Contains(t.columns, strings.ToLower(start))
		if slices.Contains(ddl.Mentions(texts, ""), ddl.NewName("", start)) || isVisible && ddl.SelectsAllColumns(texts) {
			return "reads the history of " + t.name().String() + ", which the dump lacks (--dump-history)"
		}
	}
	return ""
}

// beforeLogs loads the rows of a table without history as of a time before all logged changes.
// The server keeps no version that would end before its start.
func (s *stage) beforeLogs(t *table, load func() error) error {
	if !t.lacksHistory() || !t.isWritten {
		return load()
	}

	s.run("SET timestamp = %d", s.schema.earliest-1)
	defer s.run("SET timestamp = DEFAULT")
	return load()
}

// allowVersionedChanges lets the load repeat an ALTER TABLE that has succeeded. The logs do not have this setting.
func (s *stage) allowVersionedChanges() {
	if slices.ContainsFunc(s.needed, func(t *table) bool { return len(t.changes) > 0 && slices.Contains(t.features, "VERSIONING") }) {
		s.run("SET system_versioning_alter_history = KEEP")
	}
}

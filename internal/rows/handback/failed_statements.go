package handback

import (
	"bufio"
	"bytes"
	"io/fs"
	"iter"
	"maps"
	"regexp"
	"time"

	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/logs/loghistory"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/frm"
)

// Galera replicates a schema change before it runs, so the cache also has those that failed. Where other
// evidence indicates that, the replay still runs the statement, which may have a partial effect, and
// continues after its error. A statement that is suspected wrongly is therefore not lost.

// An object is something that statements create and drop.
type object struct {
	kind string // "" for tables, views, sequences and databases, which have files
	name ddl.Name
}

// A failureFinder follows the schema changes of the lost side in order.
type failureFinder struct {
	*Extraction
	logged   map[string]string // the date on which an error log last reports the failure of a statement
	exists   map[object]bool
	emptied  map[string]bool     // databases that were created or dropped
	previous map[ddl.Name][]byte // the last statement about a table
}

// findFailures returns the evidence for each schema change that seems to have failed at its origin.
func (x *Extraction) findFailures() map[int64]string {
	evidence := map[int64]string{}
	if len(x.lost.changes.statements) == 0 || !x.decoder.outputFormat().IsMariaDB() { // MySQL has no handlers outside of stored programs
		return evidence
	}
	f := failureFinder{x, map[string]string{}, map[object]bool{}, map[string]bool{}, map[ddl.Name][]byte{}}
	for _, n := range x.lost.peers {
		for _, name := range n.ErrorLogs {
			f.readErrorLog(n.FS, name)
		}
	}
	for _, t := range x.lost.changes.statements {
		if t.hasRows || t.seqno <= x.lost.shared {
			continue
		}
		if why := f.evidence(t); why != "" {
			evidence[t.seqno] = why
		}
		f.apply(t, evidence[t.seqno] != "")
	}
	return evidence
}

var loggedFailure = regexp.MustCompile(`^(\d{4}-\d\d-\d\d) .* on query\. Default database: '.*?'\. Query: '(.*?)(', [^']*)?$`)

// logKey returns the part of a statement that one line of an error log has.
func logKey(text []byte) string {
	line, _, _ := bytes.Cut(text[:min(len(text), 200)], []byte("\n"))
	return string(bytes.TrimSpace(line))
}

// readErrorLog ignores errors: without this evidence the replay stops at the statement.
func (f *failureFinder) readErrorLog(fsys fs.FS, name string) {
	file, err := fsys.Open(name)
	if err != nil {
		return
	}
	defer file.Close()

	text, err := loghistory.Decode(file)
	if err != nil {
		return
	}
	for lines := bufio.NewScanner(text); lines.Scan(); {
		if !bytes.Contains(lines.Bytes(), []byte(" on query. ")) {
			continue
		}
		if m := loggedFailure.FindSubmatch(lines.Bytes()); m != nil {
			f.logged[logKey(m[2])] = max(f.logged[logKey(m[2])], string(m[1]))
		}
	}
}

func (f *failureFinder) evidence(t *transaction) string {
	st, text := t.parsed[0], t.statements[0]
	dayBefore := time.Unix(int64(t.time), 0).UTC().AddDate(0, 0, -1).Format(time.DateOnly) // a log has local time
	switch {
	case f.logged[logKey(text)] >= dayBefore:
		return "an error log reports its failure"
	case f.lost.failed[t.seqno] != nil && f.fork == nil:
		return f.lost.failed[t.seqno].Name + " has a GRA file for it"
	case st.IsConditional || len(st.Targets) == 0:
		return ""
	}
	for o, mustExist := range preconditions(st) {
		if exists, isKnown := f.lookUp(o); isKnown && exists != mustExist {
			return o.name.String() + prose.Either(exists, " already existed", " did not exist")
		}
	}
	switch {
	case len(st.Tables) != 1 || st.OnTables.HasOnly(ddl.Emptied):
	case bytes.Equal(f.previous[st.Tables[0]], text):
		return "it repeats the previous change of its table"
	case f.hadNoEffect(t):
		return "the files of " + f.lost.node.Name + " do not show its effect"
	}
	return ""
}

func objectOf(st *ddl.Statement, name ddl.Name) object {
	if st.IsAboutTables() || st.Kind == "DATABASE" {
		return object{"", name}
	}
	return object{st.Kind, name}
}

// preconditions yields the objects that must exist before a statement, and those that must not.
func preconditions(st *ddl.Statement) iter.Seq2[object, bool] {
	return func(yield func(object, bool) bool) {
		if !st.IsAboutTables() && len(st.Tables) == 1 && !yield(object{"", st.Tables[0]}, true) {
			return
		}
		if st.Kind == "INDEX" || st.Kind == "USER" { // their names are unique only with a table or a host
			return
		}

		// Only the first effect on a name finds it as it was before the statement.
		isSeen := map[ddl.Name]bool{}
		for _, e := range st.OnTargets {
			for i, name := range (ddl.EffectList{e}).Names() {
				isNew := e.Kind == ddl.Created || e.Kind == ddl.Renamed && i == 1
				if !isSeen[name] && !yield(objectOf(st, name), !isNew) {
					return
				}
				isSeen[name] = true
			}
		}
	}
}

func (f *failureFinder) lookUp(o object) (exists, isKnown bool) {
	if exists, isKnown = f.exists[o]; isKnown || f.emptied[o.name.Database] && o.kind != "ROLE" {
		return exists, true
	}
	if f.kept == nil || o.kind != "" {
		return false, false
	}
	return f.kept.hasFile(o.name, f.lost.shared)
}

// hasFile reports whether a table or a database existed after a seqno, if the files of the node show that.
func (s *side) hasFile(name ddl.Name, seqno int64) (exists, isKnown bool) {
	_, exists = s.own.names()[name]
	_, isFullCopy := s.own.names()[ddl.NewName("mysql", "db")]
	isUnchanged := seqno <= s.node.Lower && !s.changes.mayChange(name, span{seqno + 1, s.received()})
	return exists, isFullCopy && isUnchanged && s.node.Defect == ""
}

var changesDefinition = regexp.MustCompile(`(?i)\b(ADD|DROP|MODIFY|CHANGE|INDEX)\b`)

// hadNoEffect compares the files of the lost node with what its last statement about a table should have made of them.
func (f *failureFinder) hadNoEffect(t *transaction) bool {
	st, name := t.parsed[0], t.parsed[0].Tables[0]
	exists, isKnown := f.lost.hasFile(name, t.seqno)
	switch {
	case st.Kind == "TRIGGER":
		return false
	case st.IsAboutTables() && !st.OnTables.Has(ddl.Altered):
		return isKnown && exists != st.OnTables.Has(ddl.Created)
	case f.kept == nil || t.seqno > f.lost.node.Lower || !changesDefinition.Match(t.statements[0]):
		return false
	}
	// Each new .frm file has a version of its own, so equal files mean that no statement has rewritten it.
	before, after := f.kept.own.catalog().File(name), f.lost.own.catalog().File(name)
	if isKnown && f.previous[name] == nil {
		before, after = frm.WithoutVersion(before), frm.WithoutVersion(after)
	}
	return len(before) > 0 && bytes.Equal(before, after) && (len(st.ForeignKeys) == 0 || bytes.Equal(f.kept.own.catalog().File(name), f.lost.own.catalog().File(name)))
}

// apply records the effect of a statement. A DROP of several objects removes those that exist, even if it fails.
func (f *failureFinder) apply(t *transaction, hasFailed bool) {
	st := t.parsed[0]
	if hasFailed && (!st.OnTargets.HasOnly(ddl.Dropped) || len(st.Targets) < 2) {
		return
	}
	for _, name := range st.Tables {
		f.previous[name] = t.statements[0]
	}

	for _, e := range st.OnTargets {
		name := e.Table.Name()
		if e.IsOfDatabase() && (e.Kind == ddl.Dropped || e.Kind == ddl.Created && !e.IsConditional) {
			f.emptied[name.Database] = true
			maps.DeleteFunc(f.exists, func(o object, _ bool) bool { return o.name.Database == name.Database })
		}

		switch e.Kind {
		case ddl.Unknown:
		case ddl.Dropped:
			f.exists[objectOf(st, name)] = false
		case ddl.Renamed:
			f.exists[objectOf(st, name)] = false
			f.exists[objectOf(st, e.Other.Name())] = true
		default:
			f.exists[objectOf(st, name)] = true
		}
	}
}

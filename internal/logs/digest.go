package logs

import (
	"context"
	"iter"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/frm"
)

// A change is what a transaction does to one object. It has no values: they may be passwords or rows.
type change struct {
	verb, database, object string
	newName                ddl.Place // of a renamed table
	isAltered              bool      // its verb does not say that it is renamed
}

// A digest collects the changes of the current transaction.
type digest struct {
	changes []change
	hasMore bool
	tables  map[string]binlog.TableMap // by their IDs
}

const maxChanges = 2

const (
	insertInto = "INSERT INTO"
	deleteFrom = "DELETE FROM"
)

// rowVerbs has the types of rows events (MariaDB/server sql/log_event.h Log_event_type; 39 is MySQL's partial update).
var rowVerbs = map[binlog.Type]string{
	23: insertInto, 30: insertInto, 166: insertInto, 169: insertInto,
	24: "UPDATE", 31: "UPDATE", 39: "UPDATE", 167: "UPDATE", 170: "UPDATE",
	25: deleteFrom, 32: deleteFrom, 168: deleteFrom, 171: deleteFrom,
}

func (d *digest) add(e *binlog.Event) {
	const idSize = 6
	id := string(e.Body[:min(len(e.Body), idSize)])
	switch e.Type {
	case binlog.GTIDType, binlog.MySQLGTIDType, binlog.AnonymousGTIDType, binlog.TaggedGTIDType:
		*d = digest{}
	case binlog.TableMapType:
		if table, ok := binlog.ParseTableMap(e); ok && !d.hasMore {
			if d.tables == nil {
				d.tables = map[string]binlog.TableMap{}
			}
			d.tables[id] = table
		}
	case binlog.QueryType, binlog.QueryCompressedType:
		d.addStatement(e)
	default:
		if verb := rowVerbs[e.Type]; verb != "" {
			d.record(change{verb: verb, database: d.tables[id].Database, object: d.tables[id].Table})
		}
	}
}

func (d *digest) addStatement(e *binlog.Event) {
	s, ok := statementIn(e)
	if !ok {
		return
	}

	var changes []change
	if parsed := ddl.SchemaChange(s.Text, s.Database); parsed == nil {
		changes = rowChanges(ddl.Effects(string(s.Text), s.Database))
	} else if !parsed.IsAboutAccounts() { // their names are not shown
		changes = schemaChanges(parsed)
	}
	if words := binlog.Classify(s.Text).Words(); len(changes) == 0 && words != "" {
		changes = []change{{verb: words}}
	}

	for _, c := range changes {
		d.record(c)
	}
}

func rowChanges(effects ddl.EffectList) (changes []change) {
	for _, e := range effects {
		if e.Kind != ddl.Unknown {
			changes = append(changes, change{verb: e.Words, database: e.Table.Database, object: e.Table.Object})
		}
	}
	return changes
}

// schemaChanges returns one change for each object of a statement. The names keep their case, which may tell two tables apart.
func schemaChanges(s *ddl.Statement) (changes []change) {
	for _, p := range s.Places {
		if p.Role == ddl.Subject || p.Role == ddl.Partner {
			changes = append(changes, change{verb: s.Words(), database: p.Database, object: p.Object, isAltered: s.OnTargets.Has(ddl.Altered)})
		} else if p.Role == ddl.Successor && len(changes) > 0 {
			changes[len(changes)-1].newName = p
		}
	}
	return changes
}

func (d *digest) record(c change) {
	switch {
	case slices.Contains(d.changes, c):
	case len(d.changes) < maxChanges:
		d.changes = append(d.changes, c)
	default:
		d.hasMore = true
	}
}

// describe words the transaction that has just ended, and adds its names.
func (d *digest) describe(x Transaction, names *analyze.Names) string {
	name := func(database, object string) string {
		names.Add(analyze.DatabaseName, database)
		names.Add(analyze.TableName, object)
		return strings.Trim(database+"."+object, ".")
	}
	texts := lists.Map(d.changes, func(c change) string {
		text := strings.TrimSpace(c.verb + " " + name(c.database, c.object))
		if c.newName.Object != "" {
			text += prose.Either(c.isAltered, " RENAME TO ", " TO ") + name(c.newName.Database, c.newName.Object)
		}
		return text
	})

	what := prose.Either(len(texts) == 0, "a transaction", strings.Join(texts, "; ")) + prose.If(d.hasMore, "; ...")
	return Clock(x.Time) + "  " + what + prose.If(x.GTIDText() != "", " (GTID %s)", x.GTIDText())
}

// A Subject is the databases of a backup. Logs that change only others are of another server.
type Subject struct {
	Databases       []string // as names or as directories; with none, all logs fit
	IsOfApplication func(database string) bool
}

// A relation says whose databases some transactions change.
type relation struct{ hasOwn, hasOther bool }

func (s *Subject) newRelation() relation { return relation{hasOwn: len(s.Databases) == 0} }

func (r *relation) add(s *Subject, d *digest) {
	for _, c := range d.changes {
		r.hasOwn = r.hasOwn || slices.Contains(s.Databases, c.database) || slices.Contains(s.Databases, frm.FileName(c.database))
		r.hasOther = r.hasOther || c.database != "" && s.IsOfApplication(c.database)
	}
}

func (r *relation) isForeign() bool { return r.hasOther && !r.hasOwn }

// IsForeignTo reports whether logs change databases of an application, but none of the subject.
func (s *Subject) IsForeignTo(ctx context.Context, logs iter.Seq[*Log]) bool {
	r := s.newRelation()
	for l := range logs {
		if r.hasOwn {
			break
		}

		var d digest
		_, _ = l.walkEvents(ctx, d.add, func(Transaction) bool { // the replay reports what cannot be read
			r.add(s, &d)
			r.hasOwn = r.hasOwn || d.hasMore // a change that was not kept may be one
			return !r.hasOwn
		})
	}
	return r.isForeign()
}

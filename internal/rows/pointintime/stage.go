package pointintime

import (
	"bufio"
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"

	"github.com/lastwrite/lastwrite/internal/rows/replay"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/sqltext"
	"github.com/lastwrite/lastwrite/parse/mysql/tabledef"
)

// A Part is what a Loader writes of a table.
type Part int

// The parts.
const (
	Definition  Part = iota // without rows
	Contents                // the definition and the rows
	Constraints             // foreign keys that its CREATE TABLE lacks
)

// A Loader writes a part of a table in the backup, for the current database. It passes each definition through relocate.
type Loader func(origin Name, part Part, relocate func(statement string) string) error

// A Source supplies the tables of the backup.
type Source struct {
	Load Loader
	// Check is called when all files are read. After an error, no table of the server changes.
	Check func(context.Context) error
}

// A Destination says where the tables go. The zero value is their own names, which must be free. It does not apply to an undo.
type Destination struct {
	Into     string // the database for all tables, "" for their own
	Replaces bool   // the tables exist, and get these rows

	PutBack PutBack // the tables exist, and keep their other rows
	Where   string  // the operator's SQL condition for the rows that are put back, "" for all
}

// IsLive reports whether the rows go into tables that exist.
func (d Destination) IsLive() bool { return d.Replaces || d.PutBack != "" }

// Flag returns the flag of dump that selects the destination, "" for the zero value.
func (d Destination) Flag() string {
	switch {
	case d.Replaces:
		return "--replace"
	case d.PutBack != "":
		return "--put-back"
	case d.Into != "":
		return "--into"
	}
	return ""
}

// A Result says what the SQL does.
type Result struct {
	Rows, Statements, SchemaChanges int64 // from the logs
	LongestEvent                    int   // in bytes
	InSystemZone                    int64 // the statements that used the time zone of their server's system

	Auxiliary []Name // the tables whose rows are only staged to replay the others
	Saved     []Name // the copies of the replaced tables
	// StopsFilteredReplicas says why the tables cannot be copied out of the stage, "" if they are.
	StopsFilteredReplicas string

	Retry string // the SQL that finishes an undo after a conflict on Galera
}

// A stage builds some tables in databases of its own.
type stage struct {
	*Plan
	Destination
	w              *bufio.Writer
	digest, prefix string
	counts         *Result

	built     []*table // they get their names
	needed    []*table // with those that they depend on
	needs     map[*table]*need
	byName    map[Name]location // all names that the needed tables have at some time
	databases []*database
	absent    []*database // of the parents that are not staged; the load does not create them
	isCopied  bool
}

const startOfLoad = "SET default_storage_engine = InnoDB, sql_safe_updates = 0, sql_select_limit = DEFAULT, autocommit = 1, @lastwrite_withheld = 0;\n" +
	"SET " + UnknownZone + " = NULL;\n" + replay.StartCountingErrors

// Write writes the SQL, for a session with tabledef.Session. The caller ends it with EndOfLoad. After an error, the SQL removes what it has built,
// and the caller makes it fail.
func (p *Plan) Write(ctx context.Context, w *bufio.Writer, to Destination, from Source) (*Result, error) {
	s := &stage{Plan: p, Destination: to, w: w, digest: p.digest(to), counts: &Result{}}
	s.prefix = prefixOf(s.digest)
	w.WriteString(startOfLoad)
	if len(p.tables) == 0 { // the database has only other objects, or nothing
		return s.counts, from.Check(ctx)
	}

	write := s.create
	if to.IsLive() || p.IsUndo() {
		write = s.merge
	}
	if err := write(ctx, from); err != nil {
		return nil, err
	}
	return s.counts, nil
}

func (p *Plan) digest(to Destination) string {
	identity := fmt.Append(nil, p.Tables(), p.Point, to.Into)
	if to.PutBack != "" { // the results of one request must not stop another
		identity = fmt.Append(identity, p.schema.backup.Name, to.PutBack, to.Where)
	}
	for _, r := range p.runs {
		identity = fmt.Append(identity, r.start, r.last-r.first)
	}
	return fmt.Sprintf("%.4x", sha256.Sum256(identity))
}

func prefixOf(digest string) string { return "lastwrite_" + digest + "_" }

// create builds tables that do not exist, and gives them their names.
func (s *stage) create(ctx context.Context, from Source) error {
	for _, t := range slices.Concat(s.tables, s.unreplayed) {
		s.refuseExisting(s.target(t.name()), "dump again with --replace or with --into NEW_DATABASE")
	}
	s.refuseOtherZone()
	s.refuseRemains(nil)
	if s.Into == "" { // see publish.go
		s.logRows()
	}
	s.disarmAfterError()

	for _, areSequences := range []bool{true, false} { // a default can refer to a sequence by its final name
		s.built = lists.Where(s.tables, func(t *table) bool { return t.isSequence == areSequences })
		if len(s.built) == 0 {
			continue
		}

		err := s.build(ctx, from)
		if err == nil {
			s.publish()
		}
		s.dropDatabases()
		if err != nil {
			return err
		}
	}
	return nil
}

func (s *stage) logRows() {
	s.execute("IF(@@log_bin AND @@binlog_format <> 'ROW', 'SET binlog_format = ROW', NULL)")
}

func (s *stage) dropDatabases() {
	s.w.WriteString("SET foreign_key_checks = 0;\n")
	for _, d := range s.databases {
		fmt.Fprintf(s.w, "DROP DATABASE IF EXISTS %s;\n", s.nameOf(d))
	}
}

// Check returns an error if the tables cannot go to a destination, or if a client could misread a name.
func (p *Plan) Check(to Destination) error {
	into := to.Into
	byName := map[string]Name{}
	if to.IsLive() && len(p.unreplayed) > 0 {
		return fmt.Errorf("%s is no table of InnoDB, which %s needs; leave it out, or make a copy with --into", p.unreplayed[0].name(), to.Flag())
	}

	needed, _ := needsOf(p.tables)
	for _, t := range slices.Concat(needed, p.unreplayed) {
		if to.Replaces && t.isSelected && (t.isSequence || slices.Contains(t.features, "NEXTVAL")) {
			return fmt.Errorf("%s is or uses a sequence, which %s does not support; make a copy with --into", t.name(), to.Flag())
		}
		if to.IsLive() && t.assumedCollation != "" {
			return fmt.Errorf("%s took the collation of its database, which %s has to know; add --definition with a file that has its CREATE DATABASE",
				t.name(), to.Flag())
		}
		for _, c := range append([]*change{{to: t.first}}, t.changes...) {
			_, isPlainTable := sqltext.Identifier(c.to.table)
			if _, isPlain := sqltext.Identifier(cmp.Or(into, c.to.database.name)); !isPlain || !isPlainTable {
				return fmt.Errorf("%s: %w; leave it out of --table, or take it from restore --rehearse", escape.Text(t.name().String()), sqltext.ErrUnsafe)
			}
		}
		if other, isTaken := byName[t.table]; isTaken && into != "" && t.isSelected {
			return fmt.Errorf("%s and %s cannot both go into %s", other, t.name(), into)
		} else if t.isSelected {
			byName[t.table] = t.name()
		}
	}
	return nil
}

func (s *stage) target(name Name) Name { return Name{cmp.Or(s.Into, name.Database), name.Object} }

func quoted(name Name) string {
	return tabledef.QuoteName(name.Database) + "." + tabledef.QuoteName(name.Object)
}

func literal(text string) []byte {
	return sqltext.AppendText([]byte("_utf8mb4 "), []byte(text), sqltext.Unicode)
}

// nameOf needs no quotes.
func (s *stage) nameOf(d *database) string { return fmt.Sprint(s.prefix, d.number) }

func (s *stage) staged(l location) string { return quoted(Name{s.nameOf(l.database), l.table}) }

func (s *stage) build(ctx context.Context, from Source) error {
	s.needed, s.needs = needsOf(s.built)
	s.byName = map[Name]location{}
	s.databases, s.absent = nil, nil

	// The backup and the replayed statements have unqualified names. If a USE of the stage fails, they must find no table of the application.
	s.w.WriteString("USE information_schema;\n")
	for _, t := range s.needed {
		for _, l := range s.locationsOf(t) {
			s.addDatabase(l.database)
			s.byName[l.name()] = l
		}
	}
	for _, o := range s.schema.occurrences {
		if slices.ContainsFunc(o.written, func(t *table) bool { return s.needs[t] != nil && s.needs[t].rows >= o.group }) {
			for _, name := range slices.Sorted(maps.Keys(o.databases)) {
				s.addDatabase(o.databases[name])
			}
		}
	}
	s.disarmAfterError() // a database may be missing, or belong to another load

	for _, isFirstRound := range []bool{true, false} {
		for _, t := range lists.Where(s.needed, func(t *table) bool { return t.origin != nil }) {
			part := Definition
			if s.needs[t].rows > 0 {
				part = Contents
			}
			if !isFirstRound {
				part = Constraints
			}
			if part != Constraints || len(t.origin.Statements) > 1 {
				s.run("\nUSE %s", s.nameOf(t.first.database))
			}
			relocate := func(text string) string { return s.relocate(t, text) }
			if err := s.beforeLogs(t, func() error { return from.Load(t.origin.Name, part, relocate) }); err != nil {
				return err
			}
		}
	}
	s.allowVersionedChanges()
	if err := s.replayChanges(ctx); err != nil {
		return err
	}
	return from.Check(ctx)
}

// locationsOf returns the names that a table has while it is staged.
func (s *stage) locationsOf(t *table) []location {
	all := []location{t.first}
	for _, c := range t.changes {
		if c.group <= s.needs[t].definition {
			all = append(all, c.to)
		}
	}
	return all
}

func (s *stage) addDatabase(d *database) {
	if slices.Contains(s.databases, d) {
		return
	}
	s.databases = append(s.databases, d)
	s.run("CREATE DATABASE %s%s", s.nameOf(d), d.collation) // it fails beside another load of this file
	if d.isLogged {
		fmt.Fprintf(s.w, "DROP DATABASE %s;\n", s.nameOf(d))
	}
}

// relocate qualifies the parents in a definition of the backup.
func (s *stage) relocate(t *table, text string) string {
	return ddl.Parse(text, t.origin.Name.Database).Rewrite(text, func(_ int, p ddl.Place) string {
		if p.Role != ddl.Parent {
			return ""
		}
		if parent := s.schema.original[nameAt(p)]; parent != nil {
			return s.parent(parent.first.name(), reference{parent.first, parent})
		}
		return s.parent(nameAt(p), reference{})
	})
}

// parent returns the name for a foreign key. A parent that is not staged is simply missing: a key to the live one would keep the
// application from deleting its rows.
func (s *stage) parent(name Name, r reference) string {
	if s.needs[r.target] != nil {
		return s.staged(r.location)
	}
	if successor, isStaged := s.byName[name]; isStaged {
		return s.staged(successor)
	}

	missing := s.schema.locate(name)
	s.absent = appendNew(s.absent, missing.database)
	return s.staged(missing)
}

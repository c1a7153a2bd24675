package pointintime

import (
	"bufio"
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/internal/format/ddl"
	"github.com/lastwrite/lastwrite/internal/format/sqltext"
	"github.com/lastwrite/lastwrite/internal/format/tabledef"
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

// Counts says what the logs have changed in the tables.
type Counts struct {
	Rows, SchemaChanges int64
	LongestEvent        int // in bytes
}

// A stage builds some tables in databases of its own.
type stage struct {
	*Plan
	w      *bufio.Writer
	into   string
	prefix string
	counts *Counts

	built     []*table // they get their names
	needed    []*table // with the templates
	isBuilt   map[*table]bool
	byName    map[Name]*table // the built ones
	databases []*database
}

// Write writes the SQL, for a session with tabledef.Session. With into, the tables get that database instead of their own.
// After an error, the SQL removes what it has built, and fails.
func (p *Plan) Write(ctx context.Context, w *bufio.Writer, into string, load Loader) (*Counts, error) {
	digest := sha256.Sum256(fmt.Append(nil, p.Tables(), p.Point, into))
	s := &stage{Plan: p, w: w, into: into, prefix: fmt.Sprintf("lastwrite_%.4x_", digest), counts: &Counts{}}
	fmt.Fprintf(w, "-- The tables are built in databases named %sN. If a load is interrupted, drop those.\nSET default_storage_engine = InnoDB;\n", s.prefix)
	for _, t := range p.tables {
		s.refuseExisting(s.target(t.name()))
	}
	for _, areSequences := range []bool{true, false} { // a default can refer to a sequence by its final name
		if s.built = lists.Where(p.tables, func(t *table) bool { return t.isSequence == areSequences }); len(s.built) == 0 {
			continue
		}
		err := s.build(ctx, load)
		if err == nil {
			s.publish()
		}
		for _, d := range s.databases {
			fmt.Fprintf(w, "DROP DATABASE IF EXISTS %s;\n", s.nameOf(d))
		}
		if err != nil {
			w.WriteString("SET SESSION sql_mode = 'lastwrite: the dump is incomplete';\n")
			return nil, err
		}
	}
	return s.counts, nil
}

// CheckNames returns an error if two tables would get the same name in the database into, or if a client could misread a name.
func (p *Plan) CheckNames(into string) error {
	byName := map[string]Name{}
	for _, t := range withTemplates(p.tables) {
		for _, c := range append([]*change{{to: t.first}}, t.changes...) {
			_, isPlainTable := sqltext.Identifier(c.to.table)
			if _, isPlain := sqltext.Identifier(cmp.Or(into, c.to.database.name)); !isPlain || !isPlainTable {
				return fmt.Errorf("%s: %w", t.name(), sqltext.ErrUnsafe)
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

// withTemplates adds the tables whose definitions some tables have copied.
func withTemplates(tables []*table) []*table {
	all := slices.Clone(tables)
	for i := 0; i < len(all); i++ {
		if changes := all[i].changes; len(changes) > 0 && changes[0].template != nil && !slices.Contains(all, changes[0].template) {
			all = append(all, changes[0].template)
		}
	}
	return all
}

func (s *stage) target(name Name) Name { return Name{cmp.Or(s.into, name.Database), name.Object} }

func quoted(name Name) string {
	return tabledef.QuoteName(name.Database) + "." + tabledef.QuoteName(name.Object)
}

func literal(text string) []byte {
	return sqltext.AppendText([]byte("_utf8mb4 "), []byte(text), sqltext.Unicode)
}

// nameOf needs no quotes.
func (s *stage) nameOf(d *database) string { return fmt.Sprint(s.prefix, d.number) }

func (s *stage) staged(l location) string { return quoted(Name{s.nameOf(l.database), l.table}) }

// refuseExisting stops the load before it does anything. The server prints the text up to its first comma.
// The existing table must keep its name: its triggers and the foreign keys of its children would follow a rename.
func (s *stage) refuseExisting(name Name) {
	const advice = "leave it in place and dump again with --into NEW_DATABASE"
	message := strings.ReplaceAll("lastwrite: "+name.String()+" exists; "+advice, ",", " ")
	fmt.Fprintf(s.w, "SELECT COUNT(*) INTO @found FROM information_schema.tables WHERE table_schema = %s AND table_name = %s;\n",
		literal(name.Database), literal(name.Object))
	fmt.Fprintf(s.w, "SET SESSION sql_mode = IF(@found = 0, @@SESSION.sql_mode, %s);\n", literal(message))
}

func (s *stage) build(ctx context.Context, load Loader) error {
	s.needed = withTemplates(s.built)
	s.isBuilt = map[*table]bool{}
	s.byName = map[Name]*table{}
	s.databases = nil
	for _, t := range s.built {
		s.isBuilt[t] = true
		s.byName[t.name()] = t
	}
	for _, t := range s.needed {
		s.addDatabase(t.first.database)
		for _, c := range t.changes {
			s.addDatabase(c.to.database)
		}
	}
	for _, isFirstRound := range []bool{true, false} {
		for _, t := range lists.Where(s.needed, func(t *table) bool { return t.origin != nil }) {
			part := Definition
			if s.isBuilt[t] {
				part = Contents
			}
			if !isFirstRound {
				part = Constraints
			}
			if part != Constraints || len(t.origin.Statements) > 1 {
				fmt.Fprintf(s.w, "\nUSE %s;\n", s.nameOf(t.first.database))
			}
			if err := load(t.origin.Name, part, func(text string) string { return s.relocate(t, text) }); err != nil {
				return err
			}
		}
	}
	return s.replayChanges(ctx)
}

func (s *stage) addDatabase(d *database) {
	if slices.Contains(s.databases, d) {
		return
	}
	s.databases = append(s.databases, d)
	fmt.Fprintf(s.w, "CREATE DATABASE %s%s;\n", s.nameOf(d), d.collation) // it fails on the remains of an interrupted load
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

// parent returns the name for a foreign key. It refers to a table that is built too, or else to the server's own.
func (s *stage) parent(name Name, r reference) string {
	if s.isBuilt[r.target] {
		return s.staged(r.location)
	}
	if successor := s.byName[name]; successor != nil {
		return s.staged(successor.location)
	}
	return quoted(s.target(name))
}

// publish gives all tables their names at once. It fails if one of those is taken.
func (s *stage) publish() {
	s.w.WriteString("\n" + tabledef.Session)
	for _, d := range lists.Distinct(s.built, func(t *table) *database { return t.database }) {
		create := tabledef.CreateDatabase(cmp.Or(s.into, d.name), "") + " COLLATE "
		fmt.Fprintf(s.w, "SELECT CONCAT(%s, CONVERT(default_collation_name USING utf8mb4)) INTO @statement\n", literal(create))
		fmt.Fprintf(s.w, "  FROM information_schema.schemata WHERE schema_name = '%s';\n", s.nameOf(d))
		s.w.WriteString("PREPARE statement FROM @statement;\nEXECUTE statement;\n")
	}
	pairs := lists.Map(s.built, func(t *table) string { return s.staged(t.location) + " TO " + quoted(s.target(t.name())) })
	s.w.WriteString("RENAME TABLE " + strings.Join(pairs, ",\n  ") + ";\n")
}

package ddl_test

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
)

// MyISAM makes the tables cheap to create for each form.
const tablesOfForms = `SET default_storage_engine = MyISAM;
	DROP DATABASE IF EXISTS d; DROP DATABASE IF EXISTS e; DROP DATABASE IF EXISTS f; CREATE DATABASE d; CREATE DATABASE e; USE d;
	CREATE TABLE a (id INT PRIMARY KEY, n INT, s VARCHAR(20)) SELECT seq AS id, seq % 2 AS n, 'x' AS s FROM seq_1_to_6;
	CREATE TABLE b LIKE a; INSERT INTO b SELECT * FROM a WHERE id <= 3;
	CREATE TABLE e.a LIKE a; INSERT INTO e.a SELECT * FROM a WHERE id = 1;
	CREATE TABLE high LIKE a; INSERT INTO high VALUES (50, 0, 'x');
	CREATE TABLE ranges (id INT PRIMARY KEY, n INT, s VARCHAR(20)) PARTITION BY RANGE (id)
		(PARTITION p0 VALUES LESS THAN (4), PARTITION p1 VALUES LESS THAN (5), PARTITION p2 VALUES LESS THAN (99));
	INSERT INTO ranges SELECT * FROM a WHERE id > 1;
	CREATE TABLE lists (id INT PRIMARY KEY, n INT, s VARCHAR(20)) PARTITION BY LIST (id) (PARTITION p0 VALUES IN (1, 2), PARTITION p1 VALUES IN (3));
	INSERT INTO lists SELECT * FROM b;
	CREATE TABLE versioned (id INT) WITH SYSTEM VERSIONING; INSERT INTO versioned VALUES (1), (2); DELETE FROM versioned WHERE id = 1;
	CREATE TABLE periods (n INT, s DATE, e DATE, PERIOD FOR p (s, e)); INSERT INTO periods VALUES (1, '2000-01-01', '2009-01-01');
	CREATE VIEW v AS SELECT 1 AS id;
	DELIMITER //
	CREATE FUNCTION wipe() RETURNS INT BEGIN DELETE FROM b; RETURN 1; END//
`

// A state has the tables of a server by their names, and its databases under names without an object.
type state map[ddl.Name]observed

type observed struct {
	definition string
	rows       []string
}

type formServer struct {
	*testing.T
	node *realserver.Node
}

func (s formServer) sql(statements string) string {
	out, err := s.node.SQL(s.Context(), statements)
	require.NoError(s, err)
	return out
}

func (s formServer) observe() state {
	names := s.sql(`SELECT schema_name, '' FROM information_schema.schemata WHERE schema_name IN ('d', 'e', 'f');
		SELECT table_schema, table_name FROM information_schema.tables WHERE table_schema IN ('d', 'e', 'f')`)

	found := state{}
	var tables []ddl.Name
	queries := ""
	for line := range strings.Lines(names) {
		database, table, _ := strings.Cut(strings.TrimSuffix(line, "\n"), "\t")
		found[ddl.NewName(database, table)] = observed{}
		if table != "" {
			tables = append(tables, ddl.NewName(database, table))
			queries += fmt.Sprintf("SHOW CREATE TABLE `%s`.`%s`; SELECT * FROM `%[1]s`.`%[2]s`; SELECT '#';\n", database, table)
		}
	}

	for i, part := range strings.Split(s.sql(queries), "\n#\n")[:len(tables)] {
		lines := strings.Split(part, "\n")
		found[tables[i]] = observed{lines[0], slices.Sorted(slices.Values(lines[1:]))}
	}
	return found
}

// run sends the text unchanged, which the client program would not.
func (s formServer) run(mode, text string) error {
	session, err := s.node.Connect(s.Context())
	require.NoError(s, err)
	defer session.Close()

	require.NoError(s, session.Exec("USE d"))
	require.NoError(s, session.Exec("SET sql_mode = '"+mode+"'"))
	return session.Exec(text)
}

// A forecast is what the effects allow for one table.
type forecast struct {
	observed
	least, most                      int // rows
	hasOtherRows, hasOtherDefinition bool
}

func anyTable() *forecast {
	return &forecast{most: math.MaxInt, hasOtherRows: true, hasOtherDefinition: true}
}

type forecasts map[ddl.Name]*forecast

func (all forecasts) apply(t *testing.T, e ddl.Effect) {
	name, other := e.Table.Name(), e.Other.Name()
	f := all[name]
	switch {
	case e.Kind == ddl.Created && f == nil:
		all[name] = anyTable()
		return
	case e.Kind == ddl.Created, f == nil:
		assert.True(t, e.IsConditional || e.Kind == ddl.Unknown, "the effect on %s is not possible", name)
		return
	}

	switch e.Kind {
	case ddl.Unknown:
		all[name] = anyTable()
	case ddl.Dropped:
		maps.DeleteFunc(all, func(n ddl.Name, _ *forecast) bool {
			return n == name || e.IsOfDatabase() && n.Database == name.Database
		})
	case ddl.Renamed:
		delete(all, name)
		all[other], f.hasOtherDefinition = f, true
	case ddl.Altered:
		f.hasOtherRows, f.hasOtherDefinition = true, true
	case ddl.Exchanged:
		f.least, f.most, all[other] = all[other].least, f.most+all[other].most, &forecast{most: f.most, hasOtherRows: true, hasOtherDefinition: true}
	case ddl.Emptied:
		f.least, f.most = 0, 0
	case ddl.RowsRemoved:
		f.least = 0
	case ddl.Written:
		f.most, f.hasOtherRows = math.MaxInt, true
	}
}

func (all forecasts) check(t *testing.T, after state) {
	require.ElementsMatch(t, slices.Collect(maps.Keys(all)), slices.Collect(maps.Keys(after)), "the tables")
	for name, f := range all {
		now := after[name]
		assert.True(t, f.least <= len(now.rows) && len(now.rows) <= f.most, "%s has %d rows, not %d to %d", name, len(now.rows), f.least, f.most)
		if !f.hasOtherRows {
			assert.Subset(t, f.rows, now.rows, "the rows of %s", name)
		}
		if !f.hasOtherDefinition {
			assert.Equal(t, f.definition, now.definition)
		}
	}
}

// compare fails if the server did something that the effects do not allow, or kept the rows that they remove.
func compare(t *testing.T, effects ddl.EffectList, before, after state) {
	if effects.IsAnywhere() {
		assert.NotEqual(t, before, after, "the form should show why it is not without effect")
		return
	}

	all := forecasts{}
	for name, o := range before {
		all[name] = &forecast{observed: o, least: len(o.rows), most: len(o.rows)}
	}
	for _, e := range effects {
		all.apply(t, e)
		if name := e.Table.Name(); e.Kind == ddl.RowsRemoved && name.Object != "versioned" { // SELECT does not show its history
			assert.NotSubset(t, after[name].rows, before[name].rows, "%s has lost no row", name)
		}
	}
	all.check(t, after)
}

func TestEffectsAgreeWithAServer(t *testing.T) {
	node := realserver.Available(t).NewCluster(t, 1, realserver.Options{}).Nodes[0]
	require.NoError(t, node.StartAlone(t.Context()))
	s := formServer{t, node}
	s.sql(tablesOfForms)
	before := s.observe()

	byMode := maps.Clone(formsByMode)
	byMode[""] = slices.Concat(schemaForms, rowForms, newerForms)
	compared := 0
	for mode, forms := range byMode {
		for _, f := range forms {
			t.Run(f.text, func(t *testing.T) {
				s := formServer{t, node}
				s.sql(tablesOfForms)
				if strings.HasPrefix(f.text, "LOAD") {
					s.sql("USE d; SELECT * FROM a WHERE id > 3 INTO OUTFILE 'rows.txt'")
					defer node.Shell(t.Context(), "rm data/d/rows.txt")
				}

				err := s.run(mode, f.text)
				if err != nil && slices.Contains(newerForms, f) {
					t.Log("this release refuses the form:", err)
					return
				}
				require.NoError(t, err)
				compare(t, ddl.Effects(f.text, "d"), before, s.observe())
				compared++
			})
		}
	}
	t.Logf("compared %d forms", compared)
}

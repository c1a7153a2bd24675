package pointintime

import (
	"fmt"
	"strings"

	"github.com/lastwrite/lastwrite/internal/rows/replay"
	"github.com/lastwrite/lastwrite/internal/rows/sqlout"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
)

// run writes a statement that must succeed.
func (s *stage) run(format string, args ...any) {
	fmt.Fprintf(s.w, format+";\n", args...)
	s.w.WriteString(replay.CountError)
}

// disarmAfterError makes the session read-only if a statement has failed and the client has continued. The server then refuses every
// write, schema change and write lock, before it waits for a lock or replicates anything.
func (s *stage) disarmAfterError() {
	s.execute("IF(" + replay.HasNoErrors + ", NULL, 'SET SESSION TRANSACTION READ ONLY')")
}

// EndOfLoad follows the last statement of a load. It makes a disarmed session usable again, and reports the failure where it is seen.
const EndOfLoad = "SET @statement = IF(" + replay.HasNoErrors + ", 'DO 0', 'SET SESSION TRANSACTION READ WRITE');\n" +
	"PREPARE statement FROM @statement;\nEXECUTE statement;\n" +
	"SET SESSION sql_mode = IF(" + replay.HasNoErrors + ", @@SESSION.sql_mode, 'lastwrite: the load has failed; its first error above is the cause');\n" +
	failIfWithheld

// failIfWithheld keeps a script from taking a partial result for a complete one. It comes last, because the client stops at it.
// The second variable is the earlier name of the switch.
const failIfWithheld = "SET SESSION sql_mode = IF(@lastwrite_withheld AND NOT (" + sqlout.IsPartialAllowed + ") AND IFNULL(@lastwrite_fail_if_withheld, 1),\n" +
	"  CONCAT('lastwrite: the load has committed; rows withheld: ', @lastwrite_withheld), @@SESSION.sql_mode);\n"

// refuseExisting stops the load before it does anything.
func (s *stage) refuseExisting(name Name, advice string) {
	s.stopIf("''", "information_schema.tables WHERE "+isTable(name), name.String()+" exists; "+advice)
}

// refuseRemains stops a load that finds its own databases, and prints the statements that remove them, its tables in other databases,
// and the tables that meet one of some conditions. It does not run those: a second load could then replay into the stage of the first.
func (s *stage) refuseRemains(conditions []string) {
	hasPrefix := func(column string) string { return fmt.Sprintf("LEFT(%s, %d) = '%s'", column, len(s.prefix), s.prefix) }
	databases := "information_schema.schemata WHERE " + hasPrefix("schema_name")
	for _, name := range lists.Distinct(s.tables, func(t *table) string { return t.database.name }) {
		conditions = append(conditions, fmt.Sprintf("table_schema = %s AND %s", literal(name), hasPrefix("table_name")))
	}

	s.run("SET @found = EXISTS (SELECT 1 FROM %s)", databases)
	queries := lists.Map(conditions, func(condition string) string {
		return fmt.Sprintf("SELECT CONCAT('DROP TABLE ', %s, '.', %s, ';') FROM information_schema.tables WHERE %s",
			quotedSQL("table_schema"), quotedSQL("table_name"), condition)
	})
	fmt.Fprintf(s.w, "SELECT * FROM (SELECT 'SET foreign_key_checks = 0;' AS `to remove an interrupted load`\n  UNION ALL %s\n"+
		"  UNION ALL SELECT CONCAT('DROP DATABASE ', %s, ';') FROM %s) remains WHERE @found AND %s;\n",
		strings.Join(queries, "\n  UNION ALL "), quotedSQL("schema_name"), databases, replay.HasNoErrors)
	s.stopIf("''", databases, "another load of this file is running or was interrupted; if it has ended then run the statements above and load again")
}

// stopIf ends the load with a message if a query finds a row, whose one column takes the place of %s. Outside of stored programs only an
// invalid setting raises an error with our text. The server prints that up to its first comma.
func (s *stage) stopIf(column, rest, message string) {
	before, after, _ := strings.Cut(strings.ReplaceAll("lastwrite: "+message, ",", " "), "%s")
	s.run("SET @found = (SELECT CONVERT(%s USING utf8mb4) FROM %s LIMIT 1)", column, rest)
	s.run("SET SESSION sql_mode = IF(@found IS NULL, @@SESSION.sql_mode, CONCAT(%s, @found, %s))", literal(before), literal(after))
}

func (s *stage) refuseOtherServer() {
	for _, check := range s.Origin.Checks() {
		s.run("%s", check)
	}
}

// refuseUnknownChildren stops a load that would restore deleted rows without those that their cascades have removed.
// The children that the backup defines were followed already, so this finds the ones that a partial backup lacks.
func (s *stage) refuseUnknownChildren() {
	if s.schema.backup.IsComplete {
		return
	}

	remedy := prose.Either(s.PutBack == "", replay.UseOtherBackup, "add it to --table and pass its dump too")
	for _, t := range s.built {
		parent := t.name().folded()
		known := lists.Map(s.schema.children[parent], func(k *foreignKey) ddl.Name { return k.child.name().folded() })
		s.run("SET @found = EXISTS (SELECT 1 FROM %s.tasks WHERE number = %d AND phase = 'insert')", s.work(), s.numberOf(t))
		s.executeIf("@found AND "+isGoingOn, "SET @lastwrite_refusal = %s", replay.UncoveredChild(parent, known, remedy))
	}
}

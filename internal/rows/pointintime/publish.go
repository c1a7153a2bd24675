package pointintime

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/internal/rows/replay"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/tabledef"
)

// A replica that filters by database does not get the stage, and would stop at a RENAME TABLE out of it. So the tables are first copied
// into their own database: with binlog_format=ROW, CREATE TABLE ... LIKE a temporary table is logged as a whole definition.

// Only a server with Galera knows the variable wsrep_on.
const (
	sessionVariables = `SELECT '' AS variable_name, '' AS variable_value
  /*M! UNION ALL SELECT * FROM information_schema.session_variables */ /*!50706 UNION ALL SELECT * FROM performance_schema.session_variables */`
	isGaleraOn = "variable_name = 'wsrep_on' AND variable_value = 'ON'"

	// findGalera sets @galera and @can_stream to 1 or NULL. Galera 3 has no streaming replication.
	findGalera = "SET @galera = (SELECT 1 FROM (" + sessionVariables + ") v\n  WHERE " + isGaleraOn + ");\n" +
		"SET @can_stream = (SELECT @galera FROM (" + sessionVariables + ") v\n  WHERE variable_name = 'wsrep_trx_fragment_unit');\n"
)

// uncopiedWords are in the definitions that a temporary table cannot have, or whose rows INSERT ... SELECT does not keep.
var uncopiedWords = []string{
	"PARSER", "PARTITION", "VERSIONING", "COMPRESSED", "KEY_BLOCK_SIZE", "PAGE_COMPRESSED", "COMPRESSION", "ENCRYPTED", "ENCRYPTION", "TABLESPACE",
	"DIRECTORY", "VECTOR", "PERIOD", "SEQUENCE", "NEXTVAL", unusedCollation,
}

const unusedCollation = "UTF8MB4_SINHALA_CI"

// whyNotCopied returns a clause if the tables have to be renamed out of the stage, and otherwise "".
func (s *stage) whyNotCopied() string {
	for _, t := range s.built {
		if t.hasZoneColumns() { // a copy would compute them again
			return t.name().String() + " has a generated column that may depend on the time zone"
		}
		for _, word := range t.features {
			isNamedAnew := word == "CHECK" && !s.schema.format.IsMariaDB() // MySQL gives the constraints of a copy other names
			isHiddenIndex := (word == "INVISIBLE" || word == "IGNORED") && slices.Contains(t.features, "FULLTEXT")
			if isNamedAnew || isHiddenIndex || slices.Contains(uncopiedWords, word) {
				return t.name().String() + " has " + word + " in its definition"
			}
		}
	}
	return ""
}

// noteDefinition records what a statement that defines or changes a table means for later ones.
func (t *table) noteDefinition(text string, isLogged bool) {
	words := ddl.Keywords(text)
	for _, word := range slices.Concat(uncopiedWords, []string{"CHECK", "FULLTEXT", "INVISIBLE", "IGNORED"}) {
		if words[word] {
			t.features = appendNew(t.features, word)
		}
	}
	t.hasDefaultEngine = t.hasDefaultEngine && !words["ENGINE"]
	t.mentionsTimestamps = t.mentionsTimestamps || words["TIMESTAMP"] || words["FROM_UNIXTIME"] || words["UNIX_TIMESTAMP"]
	t.hasLoggedGeneration = t.hasLoggedGeneration || isLogged && (words["STORED"] || words["PERSISTENT"])
	t.counter = cmp.Or(ddl.CounterColumn(text), t.counter)
	t.hasVolatileDefault = t.hasVolatileDefault || ddl.HasVolatileDefault(text)
}

// execute runs the statement that an expression returns, and nothing for NULL.
func (s *stage) execute(expression string) {
	s.prepare("statement", expression)
	s.run("EXECUTE statement")
}

func (s *stage) prepare(name, expression string) {
	s.run("SET @statement = IFNULL(%s, 'DO 0')", expression)
	s.run("PREPARE %s FROM @statement", name)
}

// isTable is the condition for one table in information_schema.
func isTable(name Name) string {
	return fmt.Sprintf("table_schema = %s AND table_name = %s", literal(name.Database), literal(name.Object))
}

// quotedSQL is tabledef.QuoteName for the server.
func quotedSQL(expression string) string {
	return "CONCAT('`', REPLACE(CONVERT(" + expression + " USING utf8mb4), '`', '``'), '`')"
}

// publish gives all tables their names at once.
func (s *stage) publish() {
	s.w.WriteString("\n" + tabledef.Session + "SET group_concat_max_len = 16777216;\n/*!80003 SET information_schema_stats_expiry = 0 */;\n")
	s.disarmAfterError() // the stage may be incomplete
	for _, d := range lists.Distinct(s.built, func(t *table) *database { return t.database }) {
		create := tabledef.CreateDatabase(cmp.Or(s.Into, d.name), "") + " COLLATE "
		s.execute(fmt.Sprintf("(SELECT CONCAT(%s, CONVERT(default_collation_name USING utf8mb4))\n  FROM information_schema.schemata WHERE schema_name = '%s')",
			literal(create), s.nameOf(d)))
	}
	if s.Into == "" {
		s.w.WriteString(findGalera)
	}
	s.refuseTakenConstraints()
	s.disarmAfterError()

	obstacle := s.whyNotCopied()
	if s.isCopied = s.Into == "" && obstacle == ""; s.Into == "" {
		s.counts.StopsFilteredReplicas = cmp.Or(s.counts.StopsFilteredReplicas, obstacle)
	}

	var addKeys []string
	for _, t := range s.built {
		s.use(t)
		if s.isCopied {
			s.copyTable(t)
		}
		s.raiseCounter(t)
		if !s.needsKeys(t) {
			continue
		}

		s.keepIndexNames(t)
		s.prepare(fmt.Sprint("keys", t.number), s.foreignKeys(t, "ADD"))
		addKeys = append(addKeys, fmt.Sprint("EXECUTE keys", t.number))
		if !s.isCopied {
			s.execute(s.foreignKeys(t, "DROP"))
		}
	}

	// The keys follow the names, so that nothing but a finished table refers to a live one. The client sends these as one packet,
	// which the server finishes even if the client ends.
	pairs := lists.Map(s.built, func(t *table) string { return quoted(s.lastName(t)) + " TO " + quoted(s.target(t.name())) })
	last := slices.Insert(addKeys, 0, "RENAME TABLE "+strings.Join(pairs, ",\n  "))
	s.disarmAfterError()
	fmt.Fprintf(s.w, "DELIMITER ;;\n%s;;\nDELIMITER ;\n%s", strings.Join(last, ";\n"), replay.CountError)
	s.disarmAfterError() // the triggers that follow would go to a table that is not ours
}

// needsKeys reports whether a table gets its foreign keys again. A copy has none, and a parent that stays in the stage gives way to the live one.
func (s *stage) needsKeys(t *table) bool {
	return slices.ContainsFunc(t.keys, func(k *foreignKey) bool {
		return s.isCopied || !slices.ContainsFunc(s.built, func(parent *table) bool { return k.Parent == parent.name().folded() })
	})
}

// refuseTakenConstraints stops the load if a table could not get its constraints after its name.
func (s *stage) refuseTakenConstraints() {
	// MariaDB 12.1 made the names of foreign keys local to their tables. Those of CHECK constraints are so too, but not in MySQL.
	const constraints = "information_schema.table_constraints WHERE constraint_type IN ('FOREIGN KEY' /*!80016 , 'CHECK' */) /*M!120100 AND 0 */"
	for _, d := range lists.Distinct(s.built, func(t *table) *database { return t.database }) {
		names := lists.Map(lists.Where(s.built, func(t *table) bool { return t.database == d }), func(t *table) string { return string(literal(t.table)) })
		s.run("SET @names = (SELECT GROUP_CONCAT(HEX(LOWER(constraint_name))) FROM %s\n  AND table_schema = '%s' AND table_name IN (%s))",
			constraints, s.nameOf(d), strings.Join(names, ", "))
		s.stopIf("constraint_name", fmt.Sprintf("%s\n  AND table_schema = %s AND FIND_IN_SET(HEX(LOWER(constraint_name)), @names)",
			constraints, literal(cmp.Or(s.Into, d.name))), "another table has a constraint %s; nothing was created; use --into NEW_DATABASE")
	}
}

// use selects the database that a table gets. replicate_do_db and binlog_do_db judge a schema change by that.
func (s *stage) use(t *table) {
	fmt.Fprintf(s.w, "USE %s;\n", tabledef.QuoteName(s.target(t.name()).Database))
}

func (s *stage) stagedName(t *table) Name { return Name{s.nameOf(t.database), t.table} }

// lastName is the name of a table before it gets its own.
func (s *stage) lastName(t *table) Name {
	if s.isCopied {
		return Name{t.database.name, fmt.Sprint(s.prefix, "new", t.number)}
	}
	return s.stagedName(t)
}

// copyTable leaves the foreign keys out.
func (s *stage) copyTable(t *table) {
	shape := quoted(Name{t.database.name, s.prefix + "shape"})
	template := s.staged(t.location)
	hasFulltext := slices.Contains(t.features, "FULLTEXT")
	if hasFulltext { // a temporary table cannot have those indexes
		template = quoted(Name{s.nameOf(t.database), fmt.Sprint(s.prefix, "shape", t.number)})
		s.run("USE %s;\nCREATE TABLE %s LIKE %s", s.nameOf(t.database), template, s.staged(t.location))
		s.alterFulltext(t, template, "'DROP INDEX ', "+quotedSQL("index_name"))
		s.use(t)
	}
	fmt.Fprintf(s.w, "CREATE TEMPORARY TABLE %s LIKE %s;\n", shape, template)

	// The logged definition lacks the collation of the table, and of the columns that have the same (measured with MariaDB 10.11).
	// So the table has another one for that moment.
	s.run("ALTER TABLE %s DEFAULT COLLATE %s", shape, unusedCollation)
	s.run("CREATE TABLE %s LIKE %s", quoted(s.lastName(t)), shape)
	s.run("DROP TEMPORARY TABLE %s", shape)
	s.execute(fmt.Sprintf("(SELECT CONCAT(%s, CONVERT(table_collation USING utf8mb4))\n  FROM information_schema.tables WHERE %s)",
		literal("ALTER TABLE "+quoted(s.lastName(t))+" DEFAULT COLLATE "), isTable(s.stagedName(t))))
	if hasFulltext {
		s.alterFulltext(t, quoted(s.lastName(t)), fmt.Sprintf("'ADD FULLTEXT ', %s, ' (', GROUP_CONCAT(%s ORDER BY seq_in_index),\n"+
			"  ') COMMENT ', CONVERT(QUOTE(MAX(index_comment)) USING utf8mb4)", quotedSQL("index_name"), quotedSQL("column_name")))
	}
	s.copyRows(s.stagedName(t), s.lastName(t), "TRUE")
}

// alterFulltext changes an empty table by one clause for each FULLTEXT index that t has in the stage.
func (s *stage) alterFulltext(t *table, empty, clause string) {
	s.execute(fmt.Sprintf("(SELECT CONCAT(%s, GROUP_CONCAT(clause)) FROM (SELECT CONCAT(%s) AS clause\n"+
		"  FROM information_schema.statistics WHERE %s AND index_type = 'FULLTEXT' GROUP BY index_name) clauses)",
		literal("ALTER TABLE "+empty+" ALGORITHM = COPY, "), clause, isTable(s.stagedName(t))))
}

// copyRows copies the stored columns if an SQL condition holds.
func (s *stage) copyRows(from, to Name, condition string) {
	s.run("SELECT GROUP_CONCAT(%s) INTO @columns FROM information_schema.columns\n  WHERE %s AND IFNULL(generation_expression, '') = ''",
		quotedSQL("column_name"), isTable(from))

	// In fragments, Galera replicates more than wsrep_max_ws_size, and other writes commit between them.
	s.setFragmentSize("4194304")
	s.execute(fmt.Sprintf("IF(%s, CONCAT_WS(' ', %s, @columns, ') SELECT', @columns, %s), NULL)",
		condition, literal("INSERT INTO "+quoted(to)+" ("), literal("FROM "+quoted(from))))
	s.setFragmentSize("0")
}

// setFragmentSize turns Galera's streaming replication on or off, unless the SQL expression is NULL. A fragment is a write set, and has its limit.
func (s *stage) setFragmentSize(bytes string) {
	s.execute("IF(@can_stream, CONCAT('SET wsrep_trx_fragment_unit = bytes, wsrep_trx_fragment_size = LEAST(@@wsrep_max_ws_size DIV 2, ', " +
		bytes + ", ')'), NULL)")
}

// raiseCounter keeps a table from handing out a number that it has used in the stage, or in the logs after the point.
func (s *stage) raiseCounter(t *table) {
	if t.counter == "" {
		return
	}
	counter := func(name Name) string {
		return "(SELECT auto_increment FROM information_schema.tables WHERE " + isTable(name) + ")"
	}
	s.execute(fmt.Sprintf("CONCAT(%s, GREATEST(%d,\n  %s,\n  IFNULL(%s, 0)))",
		literal("ALTER TABLE "+quoted(s.lastName(t))+" AUTO_INCREMENT = "), t.laterCounter, counter(s.lastName(t)), counter(s.stagedName(t))))
}

// keepIndexNames makes the indexes that logged foreign keys have created ordinary ones. Adding those keys again would rename them.
func (s *stage) keepIndexNames(t *table) {
	if slices.ContainsFunc(t.changes, func(c *change) bool { return c.parsed != nil && len(c.parsed.ForeignKeys) > 0 }) {
		s.execute(fmt.Sprintf("(SELECT CONCAT(%s, GROUP_CONCAT('RENAME INDEX ', %[2]s, ' TO ', %[2]s))\n"+
			"  FROM information_schema.statistics WHERE %[3]s AND non_unique AND seq_in_index = 1)",
			literal("ALTER TABLE "+quoted(s.lastName(t))+" "), quotedSQL("index_name"), isTable(s.lastName(t))))
	}
}

// foreignKeys returns an expression for the ALTER TABLE that adds or drops the foreign keys which a table has in the stage.
// It drops them in the stage, and adds them under the final names.
func (s *stage) foreignKeys(t *table, verb string) string {
	parent := "CASE"
	table := quotedSQL("k.referenced_table_name")
	for _, d := range slices.Concat(s.databases, s.absent) {
		prefix := tabledef.QuoteName(cmp.Or(s.Into, d.name)) + "."
		parent += fmt.Sprintf("\n    WHEN k.referenced_table_schema = '%s' THEN CONCAT(%s, %s)", s.nameOf(d), literal(prefix), table)
	}
	parent += " END"

	columns := func(name string) string { return "GROUP_CONCAT(" + quotedSQL(name) + " ORDER BY k.ordinal_position)" }
	action := func(event string) string { // ALTER TABLE of MariaDB stores an explicit RESTRICT as NO ACTION (measured with 10.11)
		return fmt.Sprintf("IF(MAX(r.%[1]s_RULE) = 'RESTRICT' /*!80000 AND 0 */, '', CONCAT(' ON %[1]s ', CONVERT(MAX(r.%[1]s_RULE) USING utf8mb4)))", event)
	}
	clause := "'DROP FOREIGN KEY ', " + quotedSQL("k.constraint_name")
	altered := s.lastName(t)
	if verb == "ADD" {
		altered = s.target(t.name())
		clause = "'ADD CONSTRAINT ', " + quotedSQL("k.constraint_name") + ",\n  ' FOREIGN KEY (', " + columns("k.column_name") +
			",\n  ') REFERENCES ', MAX(" + parent + "),\n  ' (', " + columns("k.referenced_column_name") +
			",\n  ')', " + action("DELETE") + ",\n  " + action("UPDATE")
	}
	return fmt.Sprintf(`(SELECT CONCAT(%s, GROUP_CONCAT(clause)) FROM (SELECT CONCAT(%s) AS clause
  FROM information_schema.key_column_usage k JOIN information_schema.referential_constraints r ON r.constraint_name = k.constraint_name
  WHERE k.table_schema = '%[3]s' AND k.table_name = %[4]s AND r.constraint_schema = '%[3]s' AND r.table_name = %[4]s
  AND k.referenced_table_name IS NOT NULL GROUP BY k.constraint_name) clauses)`,
		literal("ALTER TABLE "+quoted(altered)+" "), clause, s.nameOf(t.database), literal(t.table))
}

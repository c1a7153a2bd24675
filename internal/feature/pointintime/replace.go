package pointintime

import (
	"fmt"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/internal/feature/replay"
)

// A table of the server is replaced by dropping it, after its rows were copied. If it were renamed, its triggers and the foreign keys of
// its children would follow it. All that could make a statement after the DROP fail is checked before.

// refuseExisting stops the load before it does anything.
func (s *stage) refuseExisting(name Name, advice string) {
	s.stopIf("''", "information_schema.tables WHERE "+isTable(name), name.String()+" exists; "+advice)
}

// savedName is that of the copy with the rows that a replaced table had.
func (s *stage) savedName(t *table) Name {
	const kept = 32 // of 64 characters; MySQL appends to it for the names of constraints
	name := t.table
	if runes := []rune(name); len(runes) > kept {
		name = fmt.Sprint(string(runes[:kept]), t.number)
	}
	return Name{t.database.name, name + "_replaced_" + s.digest}
}

func literals(texts []string) string {
	return strings.Join(lists.Map(texts, func(text string) string { return string(literal(text)) }), ", ")
}

func tableNames(all []*table) string {
	return literals(lists.Map(all, func(t *table) string { return t.table }))
}

// refuseIrreplaceable stops the load before it does anything.
func (s *stage) refuseIrreplaceable() {
	// On Galera, a write from another node waits for our table lock, and our copy waits for that write. Flow control then stops all nodes
	// until the server is killed (measured with MariaDB 11.8). The global value counts too: the appliers run whatever this session has set.
	s.stopIf("''", "("+sessionVariables+" /*M! UNION ALL SELECT * FROM information_schema.global_variables */) v\n  WHERE "+isGaleraOn,
		"--replace locks the table and that can freeze a Galera cluster; nothing was changed; use extract --undo or dump --into NEW_DATABASE and copy the rows back")

	for _, t := range s.tables {
		// The copy of a system-versioned table would lack its history.
		s.stopIf("''", "DUAL WHERE NOT EXISTS (SELECT 1 FROM information_schema.tables WHERE "+isTable(t.name())+" AND table_type = 'BASE TABLE')",
			t.name().String()+" is missing or no plain table; dump it again without --replace")
		s.refuseExisting(s.savedName(t), "it has the rows that an earlier load saved; drop it or give it another name")
	}

	names, groups := byDatabase(s.tables)
	for _, database := range names {
		restored := []string{""}
		for _, o := range s.Objects {
			if o.Kind == triggerKind && o.Name.Database == database && o.Skipped == "" {
				restored = append(restored, o.Name.Object)
			}
		}
		in := func(table, trigger string) string {
			return fmt.Sprintf("information_schema.triggers WHERE trigger_schema = %s\n  AND event_object_table %s (%s) AND trigger_name %s (%s)",
				literal(database), table, tableNames(groups[database]), trigger, literals(restored))
		}
		s.stopIf("trigger_name", in("IN", "NOT IN"), "the trigger %s is not in this dump and would be lost; save its definition and drop it or use --into")
		s.stopIf("trigger_name", in("NOT IN", "IN"), "another table has a trigger %s now; drop that or use --into")
	}
}

// refuseConflicts stops the load if the staged tables do not fit between the others.
func (s *stage) refuseConflicts() {
	// MariaDB 12.1 made the names of foreign keys local to their tables. Those of CHECK constraints are so too, but not in MySQL.
	const constraints = "information_schema.table_constraints WHERE constraint_type IN ('FOREIGN KEY' /*!80016 , 'CHECK' */) /*M!120100 AND 0 */"
	names, groups := byDatabase(s.built)
	var isReplaced []string
	for _, database := range names {
		tables := tableNames(groups[database])
		isReplaced = append(isReplaced, fmt.Sprintf("table_schema = %s AND table_name IN (%s)", literal(database), tables))
		fmt.Fprintf(s.w, "SET @names = (SELECT GROUP_CONCAT(HEX(LOWER(constraint_name))) FROM %s AND table_schema = '%s');\n",
			constraints, s.nameOf(groups[database][0].database))
		s.stopIf("constraint_name", fmt.Sprintf("%s\n  AND table_schema = %s AND table_name NOT IN (%s) AND FIND_IN_SET(HEX(LOWER(constraint_name)), @names)",
			constraints, literal(database), tables), "another table has a constraint %s now; nothing was replaced; use --into")
	}

	// A child needs each column that it refers to with its present type, and at that place in an index.
	const place = "HEX(LOWER(CONCAT_WS('.', %s, %s, %s, %s)))"
	const kind = "SELECT column_name AS name, CONCAT_WS(' ', data_type, column_type LIKE '%unsigned%', collation_name) AS kind " +
		"FROM information_schema.columns WHERE "
	s.w.WriteString("SET @names = '';\n")
	for _, t := range s.built {
		fmt.Fprintf(s.w, "SET @names = CONCAT_WS(',', @names, (SELECT GROUP_CONCAT("+place+") FROM information_schema.statistics\n"+
			"  JOIN (%s) staged ON staged.name = column_name\n  JOIN (%s) live ON live.name = column_name AND live.kind = staged.kind\n  WHERE %s));\n",
			literal(t.database.name), literal(t.table), "column_name", "seq_in_index", kind+isTable(s.stagedName(t)), kind+isTable(t.name()), isTable(s.stagedName(t)))
	}
	replaced := strings.Join(isReplaced, " OR ")
	var isParent []string
	for _, database := range names {
		isParent = append(isParent, fmt.Sprintf("referenced_table_schema = %s AND referenced_table_name IN (%s)", literal(database), tableNames(groups[database])))
	}
	s.stopIf("table_name", fmt.Sprintf("information_schema.key_column_usage WHERE (%s)\n  AND NOT (%s)\n  AND NOT FIND_IN_SET("+place+", @names)",
		strings.Join(isParent, " OR "), replaced, "referenced_table_schema", "referenced_table_name", "referenced_column_name", "ordinal_position"),
		"a foreign key of %s refers to a column or an index that was different at the point; nothing was replaced; use --into")
}

// replace saves the present rows under a lock, so that no write is lost between the copy and the DROP. last gives the new tables their names.
func (s *stage) replace(last []string) {
	var locked, dropped []string
	s.disarmAfterError()
	for _, t := range s.built {
		s.use(t)
		s.run("CREATE TABLE %s LIKE %s", quoted(s.savedName(t)), quoted(t.name()))
		locked = append(locked, quoted(t.name()), quoted(s.savedName(t)), quoted(s.lastName(t)))
		// Under LOCK TABLES, MySQL drops a parent together with its child, and then fails (measured with 8.4).
		dropped = append(dropped, "DROP TABLE "+quoted(t.name()))
		s.counts.Saved = append(s.counts.Saved, s.savedName(t))
	}

	s.disarmAfterError()
	s.run("LOCK TABLES %s WRITE", strings.Join(locked, " WRITE, "))
	for _, t := range s.built {
		s.copyRows(t.name(), s.savedName(t))
		s.raiseCounter(t, t.name())
	}
	s.disarmAfterError() // the rows may not have been saved

	// The client sends these as one packet, so the server finishes them even if the client is interrupted. They also start a new write of ours.
	_ = s.w.Flush() // the last Flush reports it
	fmt.Fprintf(s.w, "DELIMITER ;;\n%s;\nUNLOCK TABLES;\n%s;;\nDELIMITER ;\n", strings.Join(dropped, ";\n"), strings.Join(last, ";\n"))
	s.w.WriteString(replay.CountError + "UNLOCK TABLES;\n") // a refused DROP ends the packet with the lock held
}

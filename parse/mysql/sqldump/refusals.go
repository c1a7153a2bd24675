package sqldump

import (
	"bytes"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/sqltext"
)

// A Refusal is a whole statement that the server of a dump rejects with any settings. The client stops there.
type Refusal struct {
	Kind   RefusalKind // "" if there is none
	Line   int64
	Table  TableName  // or the stored program
	Object ObjectKind // of a program whose end is refused, otherwise ""
}

// A RefusalKind is the predicate of a sentence about a line.
type RefusalKind string

// The kinds of refusals (measured with MySQL 8.4 and MariaDB 10.11). MariaDB's dump program writes the first three for a server of MySQL.
const (
	GeneratedValues RefusalKind = "has values for a generated column, which MySQL refuses (error 3105)"
	BinaryJSON      RefusalKind = "has JSON values in the character set binary, which MySQL refuses (error 3144)"
	ProtectedTable  RefusalKind = "replaces a table of InnoDB's statistics, which MySQL refuses (error 3554)"
	VirtualDatabase RefusalKind = "changes information_schema or performance_schema, which the server refuses (error 1044)"
)

// A job that appends the rows to a dump of the definitions gets these (measured with MariaDB 10.11). The server does not refuse the second.
const (
	RepeatedTrigger RefusalKind = "creates a trigger for the second time, which the server refuses (error 1359)"
	TriggeredRows   RefusalKind = "has rows after a trigger of their table, so the load would change or add rows"
)

// BinaryAddresses is no refusal either: the server only warns (measured with MariaDB 10.11).
const BinaryAddresses RefusalKind = "has UUIDs or IP addresses in the character set binary, which the server stores as NULL"

// HidingProgram is no refusal of the server: the client would run a part of the program's text with the privileges of the load.
const HidingProgram RefusalKind = "ends a stored program that could hide another statement"

func (p *parser) clientSyntax() sqltext.Syntax {
	return sqltext.Syntax{IsMySQL: !strings.Contains(p.Server, "MariaDB"), LacksEscapes: p.lacksEscapes}
}

// checkProgram reports whether a routine, trigger or event is a HidingProgram.
func (p *parser) checkProgram(text []byte) bool {
	if !p.clientSyntax().MayHideInProgram(text) {
		return false
	}

	name := TableName{Table: p.database}
	if places := ddl.Parse(string(text), p.database).Places; len(places) > 0 {
		name = nameAt(places[0])
	}
	p.refuse(HidingProgram, name)
	return true
}

// checkTrigger follows the triggers of each table through the load. CREATE TABLE ends them.
func (p *parser) checkTrigger(trigger Object, create []byte) {
	t := p.tables[TableName{trigger.Database, trigger.On}]
	if t == nil || p.Program != Mysqldump {
		return
	}

	head := string(create[:min(len(create), HeadSize)])
	if slices.Contains(t.triggers, trigger.Table) && !p.dropsTriggers {
		p.refuse(RepeatedTrigger, t.name)
	}
	t.triggers = append(t.triggers, trigger.Table)
	t.hasInsertTrigger = t.hasInsertTrigger || ddl.NewPhrase(head).Has("INSERT", "ON")
}

func (p *parser) refuse(kind RefusalKind, table TableName) {
	if p.Refusal.Kind == "" {
		p.Refusal = Refusal{Kind: kind, Line: p.in.line(), Table: table}
	}
}

// isOfMySQL reports whether the dump states a server of MySQL, of a major release or a later one. Servers that only speak its protocol
// state their own name after its version.
func (p *parser) isOfMySQL(major int) bool {
	number, _, _ := strings.Cut(p.Server, ".")
	isOther := func(name string) bool { return strings.Contains(strings.ToLower(p.Server), name) }

	// A proxy can state any version, but only MariaDB has its tables of accounts.
	const firstOfMariaDB = 10
	isInRange := toInt(number) >= major && toInt(number) != firstOfMariaDB && p.tables[TableName{"mysql", "global_priv"}] == nil
	return isInRange && !slices.ContainsFunc([]string{"maria", "maxscale", "tidb", "vitess", "oceanbase"}, isOther)
}

// checkDefinition looks at the creation of a table. mysqldump itself writes only the rows of InnoDB's statistics.
func (p *parser) checkDefinition(t *table) {
	isStatistics := t.name.Database == "mysql" && (t.name.Table == "innodb_index_stats" || t.name.Table == "innodb_table_stats")
	switch {
	case p.Server == "":
	case t.name.Database == "information_schema", t.name.Database == "performance_schema":
		p.refuse(VirtualDatabase, t.name)
	case isStatistics && p.isOfMySQL(8):
		p.refuse(ProtectedTable, t.name)
	}
}

// checkValues looks at the first rows of the INSERT that begins here.
func (p *parser) checkValues(t *table) {
	const lookahead = 32 << 10
	isBinary := p.charset == "binary"
	if isBinary && p.Program == Mysqldump && slices.ContainsFunc(t.columns, column.isAddress) {
		for number, c := range t.columnsOf(p.in.peek(lookahead)) {
			if c.isAddress() && !c.isGenerated {
				p.refuseValue(BinaryAddresses, t, number)
			}
		}
	}

	isSuspect := func(c column) bool { return c.isGenerated || c.isJSON && isBinary }
	if p.Program != Mysqldump || !slices.ContainsFunc(t.columns, isSuspect) || !p.isOfMySQL(5) {
		return
	}

	text := p.in.peek(lookahead)
	columns := t.columnsOf(text)
	for v := range valuesOf(text) {
		if v.number >= len(columns) {
			return
		}

		switch c, value := columns[v.number], text[v.start:v.end]; {
		case c.isGenerated && !bytes.EqualFold(value, []byte("DEFAULT")):
			p.refuseValue(GeneratedValues, t, v.number)
		case c.isJSON && isBinary && hasPrefix(value, "'"):
			p.refuseValue(BinaryJSON, t, v.number)
		}
	}
}

func (p *parser) refuseValue(kind RefusalKind, t *table, number int) {
	p.refuse(kind, t.name)
	if p.RefusedValues == nil {
		p.RefusedValues = map[TableName]RefusedValues{}
	}
	if p.RefusedValues[t.name] == nil {
		p.RefusedValues[t.name] = RefusedValues{}
	}
	p.RefusedValues[t.name][number] = kind
}

// columnsOf returns the columns for which an INSERT has values, nil if its text ends within their list.
func (t *table) columnsOf(insert []byte) []column {
	_, rest, _ := bytes.Cut(insert, []byte(" INTO "))
	if _, rest = cutName(rest); hasPrefix(rest, ".") {
		_, rest = cutName(rest[len("."):])
	}
	if rest = bytes.TrimLeft(rest, " \r\n"); !hasPrefix(rest, "(") {
		return slices.DeleteFunc(slices.Clone(t.columns), func(c column) bool { return c.isInvisible })
	}

	var named []column
	for rest = rest[len("("):]; len(named) < len(t.columns); rest = bytes.TrimPrefix(rest[len(","):], []byte(" ")) {
		var name string
		name, rest = cutName(rest)
		at := slices.IndexFunc(t.columns, func(c column) bool { return c.name == name })
		if at < 0 {
			return nil
		}

		named = append(named, t.columns[at])
		if !hasPrefix(rest, ",") {
			return named
		}
	}
	return nil
}

// RefusedValues says why the server refuses some values in each row of a table, by their numbers from 0.
type RefusedValues map[int]RefusalKind

// Repair returns an INSERT that stores the same rows, and that the server accepts.
func (r RefusedValues) Repair(insert string) string {
	if len(r) == 0 {
		return insert
	}

	var repaired strings.Builder
	copied := 0
	for v := range valuesOf([]byte(insert)) {
		switch r[v.number] {
		case GeneratedValues:
			repaired.WriteString(insert[copied:v.start] + "DEFAULT")
			copied = v.end
		case BinaryJSON, BinaryAddresses:
			repaired.WriteString(insert[copied:v.start] + "CONVERT(" + insert[v.start:v.end] + " USING utf8mb4)")
			copied = v.end
		default:
		}
	}
	return repaired.String() + insert[copied:]
}

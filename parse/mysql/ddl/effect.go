package ddl

import (
	"slices"
	"strings"
)

// An EffectKind is what a statement does to one object.
type EffectKind uint8

// The kinds. Those from Altered on leave the object in place, and may find nothing to change.
const (
	Unknown     EffectKind = iota // anything may have happened
	Created                       // with any rows that the statement copies into it
	Dropped                       // a database with all its tables
	Renamed                       // to Other
	Altered                       // its definition, and with that perhaps its values. Every ALTER starts with this effect
	Exchanged                     // one of its partitions and the table Other swap their rows
	Emptied                       // no row is left
	RowsRemoved                   // any number of them
	Written                       // rows are added or changed; one of REPLACE can take the place of several
)

// An Effect is one thing that a statement does.
type Effect struct {
	Kind  EffectKind
	Table Place // without Object for a database. It is zero if an Unknown effect may reach any table
	Other Place

	IsConditional  bool // the statement also succeeds if there is nothing to create, drop, rename or alter
	IsOfPartitions bool // RowsRemoved takes all rows of some partitions
	IsInsert       bool // Written adds rows. Only ON DUPLICATE KEY UPDATE changes others

	// Words stand before the table in the description of a statement that changes rows, such as DELETE FROM.
	Words string

	mark   string
	isSole bool
}

// IsAnywhere reports whether the effect may reach tables that the statement does not name.
func (e Effect) IsAnywhere() bool { return e.Kind == Unknown && e.Table == Place{} }

// IsOfDatabase reports whether the object is a database.
func (e Effect) IsOfDatabase() bool { return e.Table.Object == "" && !e.IsAnywhere() }

// MayChange reports whether the effect may reach a table.
func (e Effect) MayChange(table Name) bool {
	dropsDatabase := e.Kind == Dropped && e.Table.Name() == Name{Database: table.Database}
	return e.IsAnywhere() || dropsDatabase || e.Table.Name() == table || e.Other.Name() == table
}

// An EffectList is in the order in which the server carries the effects out.
type EffectList []Effect

// Effects returns what a statement that succeeded in a default database did to tables, views, sequences and databases.
// It is the one place that decides this. The list is empty only for a statement that is known to change none; temporary
// tables and those in which the server keeps its accounts and programs do not count.
//
// The text does not show what the statement did through views, triggers, stored functions and foreign keys.
func Effects(text, database string) EffectList {
	if IsSchemaChange(text) {
		return Parse(text, database).OnTables
	}
	return rowEffects(text, database)
}

func unknownEffects() EffectList { return EffectList{{Kind: Unknown}} }

// Has reports whether an effect is of one of some kinds.
func (all EffectList) Has(kinds ...EffectKind) bool {
	return slices.ContainsFunc(all, func(e Effect) bool { return slices.Contains(kinds, e.Kind) })
}

// HasOnly reports whether there are effects, and all are of one kind.
func (all EffectList) HasOnly(kind EffectKind) bool {
	return len(all) > 0 && !slices.ContainsFunc(all, func(e Effect) bool { return e.Kind != kind })
}

// IsAnywhere reports whether the statement may change tables that it does not name.
func (all EffectList) IsAnywhere() bool { return slices.ContainsFunc(all, Effect.IsAnywhere) }

// Names returns the tables and databases of the effects.
func (all EffectList) Names() (names []Name) {
	for _, e := range all {
		if !e.IsAnywhere() {
			names = append(names, e.Table.Name())
		}
		if e.Other != (Place{}) {
			names = append(names, e.Other.Name())
		}
	}
	return names
}

// MayChange reports whether an effect may reach a table.
func (all EffectList) MayChange(table Name) bool {
	return slices.ContainsFunc(all, func(e Effect) bool { return e.MayChange(table) })
}

// Sole returns the effect of an INSERT or REPLACE, or of an UPDATE or DELETE without a join or WITH. Its table is the first in the text.
func (all EffectList) Sole() (_ Effect, ok bool) {
	if len(all) != 1 || !all[0].isSole {
		return Effect{}, false
	}
	return all[0], true
}

// transactionVerbs start the statements that only control a transaction, apart from BEGIN, which can also start a block.
var transactionVerbs = wordSet("COMMIT ROLLBACK SAVEPOINT RELEASE XA")

// effectsOnTables needs the effects on the targets.
func (s *Statement) effectsOnTables(text string) EffectList {
	switch {
	case s.IsTemporary:
		return nil
	case s.IsAboutTables(), s.Kind == "DATABASE":
		return s.OnTargets
	case len(s.Tables) > 0: // of an index or a trigger
		return EffectList{{Kind: Altered, Table: s.Places[1]}}
	case s.Kind == "INDEX":
		return unknownEffects()
	case s.Kind != "", s.IsMaintenance(), s.IsAboutAccounts(), transactionVerbs[s.Verb], s.Verb == "INSTALL", s.Verb == "UNINSTALL":
		return nil
	case s.Verb == "CREATE", s.Verb == "ALTER", s.Verb == "DROP": // such as ALTER INSTANCE
		return unknownIn(s.Mentions)
	case s.Verb == "REPAIR": // it discards the rows that it cannot read
		return unknownIn(s.Mentions)
	}

	p := NewPhrase(text)
	switch {
	case p.IsEmpty() && strings.Count(text, "/*") <= strings.Count(text, "*/"): // an open comment means that the text is cut
		return nil
	case p.Accept("SET", "PASSWORD"), p.Accept("SET", "DEFAULT", "ROLE"), p.Accept("START", "TRANSACTION"):
		return nil
	case p.Accept("BEGIN") && p.IsEmpty():
		return nil
	}
	return unknownEffects()
}

func unknownIn(names []Name) (effects EffectList) {
	for _, name := range names {
		effects = append(effects, Effect{Kind: Unknown, Table: Place{Database: name.Database, Object: name.Object}})
	}
	return effects
}

// effectsOnTargets needs the places of a statement of a known kind.
func (s *Statement) effectsOnTargets(text string) (effects EffectList) {
	isCut := func(p Place) bool { return p.end == 0 }
	if slices.ContainsFunc(s.Places, isCut) || s.Verb == "RENAME" && s.IsAboutTables() && len(s.Places)%2 == 1 {
		return unknownEffects()
	}

	subject := s.Places[0]
	switch s.Verb {
	case "CREATE":
		if s.Replaces {
			effects = EffectList{s.dropOf(subject)}
		}
		return append(effects, Effect{Kind: Created, Table: subject, IsConditional: s.IsConditional && !s.Replaces})
	case "DROP":
		for _, p := range s.Places {
			if p.Role == Subject {
				effects = append(effects, s.dropOf(p))
			}
		}
	case "RENAME":
		for i := 1; i < len(s.Places); i += 2 {
			effects = append(effects, Effect{Kind: Renamed, Table: s.Places[i-1], Other: s.Places[i], IsConditional: s.IsConditional})
		}
	case "TRUNCATE":
		return EffectList{{Kind: Emptied, Table: subject, mark: Truncates}}
	case "ALTER":
		effects = EffectList{{Kind: Altered, Table: subject, IsConditional: s.IsConditional}}
		if s.Kind == "TABLE" {
			effects = s.addAlterations(effects, text)
		}
	}
	return effects
}

func (s *Statement) dropOf(p Place) Effect {
	e := Effect{Kind: Dropped, Table: p, IsConditional: s.IsConditional}
	if s.Kind != "VIEW" { // it has no rows
		e.mark = Drops
	}
	return e
}

// storingEngines keep the rows that ALTER TABLE copies. Others discard them, or show those of another table.
var storingEngines = wordSet("MYISAM ARIA MEMORY HEAP CSV ARCHIVE ROCKSDB S3")

// addAlterations adds what ALTER TABLE does beside changing the definition (MariaDB/server sql/sql_yacc.yy alter_commands).
func (s *Statement) addAlterations(effects EffectList, text string) EffectList {
	subject := s.Places[0]
	for clause := range afterTableName(text).Split(",") {
		if ahead := *clause; ahead.Accept("DROP") && isColumn(ahead) {
			effects[0].mark = Drops
		}
		effects = append(effects, s.effectsOfClause(clause)...)
	}

	// IGNORE skips the rows that violate the new definition (sql/sql_table.cc copy_data_between_tables).
	if p := NewPhrase(text); p.Has("IGNORE", "TABLE") || p.Has("IGNORE", "ONLINE", "TABLE") {
		effects = append(effects, Effect{Kind: RowsRemoved, Table: subject})
	}
	if engine := OtherEngine(text); engine != "" && !storingEngines[strings.ToUpper(engine)] {
		effects = append(effects, Effect{Kind: Unknown, Table: subject})
	}

	// Of several new names, the last one counts. It may also be the old one.
	if name, ok := s.lastPlace(Successor); ok && (name.Database != subject.Database || name.Object != subject.Object) {
		effects = append(effects, Effect{Kind: Renamed, Table: subject, Other: name, IsConditional: s.IsConditional})
	}
	return effects
}

func (s *Statement) effectsOfClause(clause *Phrase) EffectList {
	subject := s.Places[0]
	partner, hasPartner := s.lastPlace(Partner)
	switch {
	case clause.Accept("TRUNCATE", "PARTITION", "ALL"):
		return EffectList{{Kind: Emptied, Table: subject, mark: Truncates}}
	case clause.Accept("TRUNCATE", "PARTITION"):
		return EffectList{{Kind: RowsRemoved, Table: subject, IsOfPartitions: true, mark: Truncates}}
	case clause.Accept("DROP", "PARTITION"):
		return EffectList{{Kind: RowsRemoved, Table: subject, IsOfPartitions: true, mark: Drops}}
	case hasPartner && clause.Accept("EXCHANGE", "PARTITION"):
		return EffectList{{Kind: Exchanged, Table: subject, Other: partner}}
	case hasPartner && clause.Accept("CONVERT", "PARTITION"):
		return EffectList{{Kind: RowsRemoved, Table: subject, IsOfPartitions: true}, {Kind: Created, Table: partner}}
	case hasPartner && clause.Accept("CONVERT", "TABLE"):
		return EffectList{{Kind: Written, Table: subject, IsInsert: true}, {Kind: Dropped, Table: partner}}

	// The rows whose values no new list has are lost without an error (sql/ha_partition.cc copy_partitions).
	case clause.StartsWithAny("REORGANIZE") && clause.Has("VALUES", "IN"):
		return EffectList{{Kind: RowsRemoved, Table: subject}}
	case clause.Accept("DROP", "SYSTEM", "VERSIONING"): // the rows of its history
		return EffectList{{Kind: RowsRemoved, Table: subject}}
	case clause.StartsWithAny("DISCARD", "IMPORT", "REPAIR", "EXCHANGE"), clause.Accept("UNION"):
		return EffectList{{Kind: Unknown, Table: subject}}
	}
	return nil
}

func (s *Statement) lastPlace(role Role) (Place, bool) {
	for _, p := range slices.Backward(s.Places) {
		if p.Role == role {
			return p, true
		}
	}
	return Place{}, false
}

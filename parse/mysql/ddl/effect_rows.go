package ddl

import (
	"slices"
	"strings"
)

// rowEffects is Effects for a statement that is no schema change. It keeps only the tokens that name tables: the rest can have a gigabyte.
func rowEffects(text, database string) EffectList {
	if e, ok := insertEffect(text, database); ok {
		return EffectList{e}
	}
	text, isClear := withClearQuotes(text)
	if !isClear {
		return unknownEffects()
	}

	p, isLimited := frontOf(text)
	w := rowWriter{database: database, isLimited: isLimited}
	p.skipAnalyze()
	if p.Accept("WITH") {
		w.skipCommonTables(p)
	}

	var effects EffectList
	switch {
	case p.Accept("UPDATE"):
		effects = w.update(p)
	case p.Accept("DELETE"):
		effects = w.delete(p)
	case p.Accept("LOAD"):
		effects = w.load(p)
	}

	// A server logs SELECT, DO and CALL only if a routine has written.
	isUnnamed := func(e Effect) bool { return e.Table.Object == "" }
	if len(effects) == 0 || slices.ContainsFunc(effects, isUnnamed) {
		return unknownEffects()
	}
	return effects
}

// insertEffect reads only the first tokens. ok is false for any other statement than INSERT and REPLACE.
func insertEffect(text, database string) (e Effect, ok bool) {
	p := headOf(text)
	p.skipAnalyze()
	switch {
	case p.Accept("INSERT"):
		e = Effect{Kind: Written, IsInsert: true, Words: "INSERT INTO", isSole: true}
	case p.Accept("REPLACE"):
		e = Effect{Kind: Written, Words: "REPLACE INTO", isSole: true}
	default:
		return e, false
	}

	p.skipAll("LOW_PRIORITY", "DELAYED", "HIGH_PRIORITY", "IGNORE", "INTO")
	e.Table = p.table(database)
	return e, e.Table.Object != ""
}

// frontEnds are the keywords after which UPDATE, DELETE and LOAD name no table that they change.
var frontEnds = wordSet("SET WHERE ORDER LIMIT RETURNING SELECT ;")

// frontOf returns the tokens before the first of frontEnds, and whether WHERE or LIMIT restricts the statement. Those of a subquery do not.
func frontOf(text string) (front *Phrase, isLimited bool) {
	front = &Phrase{text, make([]token, 0, headTokens)}
	depth, previous, isInFront := 0, "", true
	for t := range eachStatementToken(text) {
		if t.isSkipped() {
			continue
		}

		word := t.keyword()
		switch {
		case word == "(":
			depth++
		case word == ")":
			depth--
		case depth > 0, previous == ".", previous == "@", previous == "FOR": // t.limit, @where, USE INDEX FOR ORDER BY
		case word == "WHERE", word == "LIMIT":
			return front, true
		case frontEnds[word]:
			isInFront = false
		}

		if isInFront {
			front.tokens = append(front.tokens, t)
		}
		if previous = word; word == "." && t.start > 0 && endsWithNumber(text[:t.start]) { // SET a = 1. WHERE b
			previous = ""
		}
	}
	return front, false
}

func endsWithNumber(text string) bool {
	rest := strings.TrimRight(text, "0123456789")
	return len(rest) < len(text) && (rest == "" || !isWordByte(rest[len(rest)-1]))
}

// A rowWriter reads the tables of UPDATE, DELETE and LOAD.
type rowWriter struct {
	database     string
	isLimited    bool
	commonTables []string // the names that WITH defines
}

func (w *rowWriter) skipCommonTables(p *Phrase) {
	p.Accept("RECURSIVE")
	w.commonTables = append(w.commonTables, p.Next())
	for !p.IsEmpty() && !p.StartsWithAny("UPDATE", "DELETE") {
		if p.Accept(",") {
			w.commonTables = append(w.commonTables, p.Next())
		} else {
			p.Skip()
		}
	}
}

// update takes every table of a join as written, because only their definitions tell whose columns it sets.
func (w *rowWriter) update(p *Phrase) (effects EffectList) {
	p.skipAll("LOW_PRIORITY", "IGNORE")
	sources := w.sources(p, 0)
	for _, s := range sources {
		if s.isQuery {
			continue
		}

		e := Effect{Kind: Written, Table: s.table, Words: "UPDATE", isSole: len(sources) == 1 && w.commonTables == nil}
		if len(sources) == 1 && !s.isPart && !w.isLimited {
			e.mark = "UPDATE ALL"
		}
		effects = append(effects, e)
	}
	return effects
}

// delete reads DELETE FROM table, DELETE targets FROM join, and DELETE FROM targets USING join.
func (w *rowWriter) delete(p *Phrase) (effects EffectList) {
	ignoresErrors := p.Has("IGNORE", "FROM") || p.Has("IGNORE", "QUICK") || p.Has("IGNORE", "LOW_PRIORITY")
	p.skipAll("LOW_PRIORITY", "QUICK", "IGNORE")

	var targets *Phrase
	switch {
	case !p.Accept("FROM"):
		targets = p.until("FROM")
	case p.Has("USING"):
		targets = p.until("USING")
	default:
		return w.deleteFromOne(p, ignoresErrors)
	}

	sources := w.sources(p, 0)
	for target := range targets.Split(",") {
		effects = append(effects, Effect{Kind: RowsRemoved, Table: w.resolve(target, sources), Words: "DELETE FROM"})
	}
	return effects
}

func (w *rowWriter) deleteFromOne(p *Phrase, ignoresErrors bool) EffectList {
	splitsRows := p.Has("FOR", "PORTION") // it inserts the periods that remain
	sources := w.sources(p, 0)
	if len(sources) != 1 {
		return nil
	}

	e := Effect{Kind: RowsRemoved, Table: sources[0].table, Words: "DELETE FROM", isSole: w.commonTables == nil}
	if splitsRows {
		return EffectList{e, {Kind: Written, Table: e.Table, Words: e.Words}}
	}
	if !w.isLimited && !sources[0].isPart {
		e.mark = "DELETE ALL"
		if !ignoresErrors { // IGNORE leaves the rows that a foreign key protects
			e.Kind = Emptied
		}
	}
	return EffectList{e}
}

// resolve returns the table that a target of DELETE stands for, and zero if it is not found.
func (w *rowWriter) resolve(target *Phrase, sources []source) Place {
	if n := len(target.tokens); n > 2 && target.tokens[n-1].keyword() == "*" {
		target.tokens = target.tokens[:n-2]
	}
	if len(target.tokens) != 1 {
		return target.table(w.database)
	}

	// Aliases differ by their case unless lower_case_table_names is set.
	name := target.tokens[0]
	at := slices.IndexFunc(sources, func(s source) bool { return s.alias == name.text })
	if at < 0 {
		at = slices.IndexFunc(sources, func(s source) bool { return strings.EqualFold(s.alias, name.text) })
	}
	switch {
	case at >= 0:
		return sources[at].table
	case name.keyword() == "HISTORY" && len(sources) == 1: // DELETE HISTORY FROM
		return sources[0].table
	}
	return Place{}
}

func (w *rowWriter) load(p *Phrase) EffectList {
	replaces := p.Has("REPLACE", "INTO")
	p.until("INTO")
	if !p.Accept("TABLE") {
		return nil
	}
	return EffectList{{Kind: Written, Table: p.table(w.database), IsInsert: !replaces, Words: "LOAD DATA INTO"}}
}

// A source is one item of a join.
type source struct {
	table   Place
	alias   string // or else the name of the table
	isQuery bool   // it has no table
	isPart  bool   // only some partitions, or a portion of a period
}

// afterSource has the keywords that can stand where an alias does.
var afterSource = wordSet("JOIN INNER CROSS LEFT RIGHT NATURAL STRAIGHT_JOIN ON USING USE IGNORE FORCE FOR")

// deepestJoin bounds the time for nested parentheses. A server joins at most 61 tables (sql/sql_const.h MAX_TABLES).
const deepestJoin = 64

// sources consumes a join (sql/sql_yacc.yy join_table_list).
func (w *rowWriter) sources(p *Phrase, depth int) (all []source) {
	if depth > deepestJoin {
		return []source{{}}
	}

	for !p.IsEmpty() {
		p.Accept("{", "OJ")
		if !p.StartsWithAny("(") {
			all = append(all, w.source(p))
		} else if group := p.Group(); group.StartsWithAny("SELECT", "WITH", "VALUES", "TABLE") {
			all = append(all, source{isQuery: true})
		} else {
			all = append(all, w.sources(group, depth+1)...)
		}

		for !p.IsEmpty() && !p.Accept(",") && !p.Accept("JOIN") && !p.Accept("STRAIGHT_JOIN") {
			if !p.Accept("FOR", "JOIN") { // of an index hint
				p.Skip()
			}
		}
	}
	return all
}

func (w *rowWriter) source(p *Phrase) source {
	s := source{table: p.table(w.database)}
	isCommon := s.table.start == s.table.objectStart && slices.Contains(w.commonTables, s.table.Object)
	if isCommon || p.StartsWithAny("(") { // JSON_TABLE and LATERAL
		return source{isQuery: true}
	}

	if p.Accept("PARTITION") {
		s.isPart = true
		p.Skip()
	}
	s.isPart = s.isPart || p.Accept("FOR", "PORTION")

	s.alias = s.table.Object
	if p.Accept("AS") || !p.IsEmpty() && p.tokens[0].isName() && !afterSource[p.tokens[0].keyword()] {
		s.alias = p.Next()
	}
	return s
}

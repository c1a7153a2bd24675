package pointintime

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/tabledef"
)

// A PutBack says which rows of a backup the live tables get. It removes none of theirs.
type PutBack string

// The kinds of it. The zero value is none.
const (
	CountOnly   PutBack = "count"   // no live row changes
	MissingRows PutBack = "missing" // those whose key the live table lacks
	LinkedRows  PutBack = "linked"  // also the references to those that ON DELETE SET NULL has cleared
	AllRows     PutBack = "all"     // also those that differ
)

// putBackProcedures is the file that only such a load installs.
const putBackProcedures = "9_put_back.sql"

const differencesTable = "differences (number INT PRIMARY KEY, missing_rows BIGINT, differing_rows BIGINT)"

// LeaveOutSequences is for a load that puts rows back, which bring their own values.
// A sequence that went back would hand out its numbers again.
func (p *Plan) LeaveOutSequences() error {
	isSequence := func(t *table) bool { return t.isSequence }
	p.KeptSequences = lists.Map(lists.Where(slices.Concat(p.tables, p.unreplayed), isSequence), func(t *table) Name { return t.name() })
	p.tables, p.unreplayed = slices.DeleteFunc(p.tables, isSequence), slices.DeleteFunc(p.unreplayed, isSequence)

	if len(p.KeptSequences) > 0 && len(p.tables)+len(p.unreplayed) == 0 {
		return fmt.Errorf("%s is a sequence, which --put-back leaves as it is; select the tables that use it", escape.Text(p.KeptSequences[0].String()))
	}
	return nil
}

// compareWithLive takes the live tables as the later state, and prints the counts before any row changes.
// The transaction compares each live row again, so it withholds one that a client writes meanwhile.
func (s *stage) compareWithLive() {
	s.run("SET @lastwrite_run = 1")
	s.createTemporaryTable(differencesTable)
	for _, t := range s.built {
		s.compareWith(t, t.name())
		if s.Where != "" {
			s.executeIf(isGoingOn, "CALL %s.apply_condition(%d, %s)", s.work(), s.numberOf(t), literal(s.Where))
		}
		s.executeIf(isGoingOn, "CALL %s.narrow(%d, %t)", s.work(), s.numberOf(t), s.PutBack == AllRows)
	}
	if s.PutBack == LinkedRows {
		s.relink()
	}
	s.executeIf(isGoingOn, "CALL %s.print_differences(%t)", s.work(), s.PutBack != CountOnly)
}

// relink has to share the load with the missing rows. Once those are back, a cleared reference looks like a later write.
func (s *stage) relink() {
	for _, parent := range s.built {
		for _, k := range s.clearingKeys(parent) {
			columns, parentColumns := lists.Map(k.Columns, tabledef.QuoteName), lists.Map(k.ParentColumns, tabledef.QuoteName)
			s.executeIf(isGoingOn, "CALL %s.relink(%d, %s, %d, %s, %s)", s.work(), s.numberOf(k.child), literal(strings.Join(columns, ", ")),
				s.numberOf(parent), literal(strings.Join(parentColumns, ", ")), literal(strings.Join(columns, " = NULL, ")+" = NULL"))
		}
	}
}

// clearingKeys returns the foreign keys with ON DELETE SET NULL that lead from one of the tables to a parent.
func (p *Plan) clearingKeys(parent *table) []*foreignKey {
	return lists.Where(p.schema.children[parent.name().folded()], func(k *foreignKey) bool {
		return k.OnDelete == ddl.SetNull && len(k.Columns) > 0 && len(k.ParentColumns) > 0 && slices.Contains(p.tables, k.child)
	})
}

// ClearsReferences reports whether a DELETE in one of the tables can set columns of one of them to NULL.
func (p *Plan) ClearsReferences() bool {
	return slices.ContainsFunc(p.tables, func(t *table) bool { return len(p.clearingKeys(t)) > 0 })
}

// noteWhetherResultsStay sets @found. A load that has nothing to show keeps nothing: a second one would only find no missing rows.
func (s *stage) noteWhetherResultsStay() {
	if s.PutBack == CountOnly {
		s.w.WriteString("SET @found = FALSE;\n")
		return
	}
	s.executeIf(isApplied, "SELECT @lastwrite_withheld OR IFNULL(SUM(differing_rows), 0) INTO @found FROM %s.differences", s.work())
}

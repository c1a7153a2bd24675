package pointintime

// A PutBack says which rows of a backup the live tables get. It removes none of theirs.
type PutBack string

// The kinds of it. The zero value is none.
const (
	CountOnly   PutBack = "count"   // no live row changes
	MissingRows PutBack = "missing" // those whose key the live table lacks
	AllRows     PutBack = "all"     // also those that differ
)

// putBackProcedures is the file that only such a load installs.
const putBackProcedures = "9_put_back.sql"

const differencesTable = "differences (number INT PRIMARY KEY, missing_rows BIGINT, differing_rows BIGINT)"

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
	s.executeIf(isGoingOn, "CALL %s.print_differences(%t)", s.work(), s.PutBack != CountOnly)
}

// noteWhetherResultsStay sets @found. A load that has nothing to show keeps nothing: a second one would only find no missing rows.
func (s *stage) noteWhetherResultsStay() {
	if s.PutBack == CountOnly {
		s.w.WriteString("SET @found = FALSE;\n")
		return
	}
	s.executeIf(isApplied, "SELECT @lastwrite_withheld OR IFNULL(SUM(differing_rows), 0) INTO @found FROM %s.differences", s.work())
}

// Package independence decides whether a row change or a schema change commutes with a set of others.
//
// A change makes claims: on the values of its unique keys, on the parents that it refers to, on the tables
// that its cascades reach. Where a value is not known, it claims the entire table. It is independent only
// if none of its claims opposes one of the set.
package independence

import (
	"github.com/twmb/murmur3"

	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// A Cause is the reason why two changes are not independent.
type Cause string

// The causes.
const (
	SameRow       Cause = "same row"
	UniqueKey     Cause = "unique key"
	ForeignKey    Cause = "foreign key"
	Cascade       Cause = "cascade"
	Sequence      Cause = "sequence"
	SchemaChange  Cause = "schema change"
	WithheldID    Cause = "withheld ID"
	UnknownKeys   Cause = "unknown keys"
	Certification Cause = "certification key"
)

// A role is the way in which a change uses a subject.
type role uint64

const (
	owns      role = iota // opposes owns
	changes               // opposes reliesOn
	reliesOn              // opposes changes
	endangers             // is opposed by isExposed, but not the reverse
	isExposed
)

// A Claim is one condition for the independence of a change.
type Claim struct {
	Cause   Cause
	Key     string         // the name of a unique key, or the other table of a foreign key
	Columns []int          // of Image, nil if the claim is not about values
	Image   []rowlog.Value // valid as long as the row is

	subject uint64
	role    role
}

// subjectOf hashes the name of something that changes can claim. A collision only withholds a change.
func subjectOf(aspect string, name ddl.Name) uint64 {
	return murmur3.StringSum64(aspect + "\x00" + name.Database + "\x00" + name.Object)
}

// The aspects of a table that are claimed as a whole.
const (
	definition   = "definition"    // changed by schema changes; all rows rely on it
	existence    = "existence"     // changed by schema changes; statements that name the object rely on it
	content      = "content"       // changed by rows whose keys are not known; all rows rely on it
	parentRows   = "parent rows"   // changed with any referenced row; children whose values are not known rely on it
	indirectly   = "indirectly"    // changed by cascades through other tables; uncertified rows rely on it
	leftovers    = "leftovers"     // changed by a withheld cascade, whose child rows stay
	cascadedRows = "cascaded rows" // changed by all cascades; those that write rows rely on it
	drawnValues  = "drawn values"  // of a sequence
)

// A Set has the claims of some transactions, each with the last seqno that made it.
type Set map[uint64]int64

// Add records a claim.
func (s Set) Add(c Claim, seqno int64) { s[c.subject+uint64(c.role)] = seqno }

// Opponent returns the seqno of a claim that opposes c, 0 if there is none.
func (s Set) Opponent(c Claim) int64 {
	if c.role == isExposed {
		return 0
	}
	return s[c.subject+uint64([...]role{owns: owns, changes: reliesOn, reliesOn: changes, endangers: isExposed}[c.role])]
}

// CertificationClaims visits the claims for a key with which Galera certified a transaction.
func CertificationClaims(hash uint64, isWrite bool, visit func(Claim)) {
	visit(Claim{Cause: Certification, subject: hash << 2, role: reliesOn})
	if isWrite {
		visit(Claim{Cause: Certification, subject: hash << 2, role: changes})
	}
}

// DrawClaim returns the claim of a row that may have a value from a sequence.
func DrawClaim(sequence ddl.Name) Claim {
	return Claim{Cause: Sequence, Key: sequence.String(), subject: subjectOf(drawnValues, sequence), role: reliesOn}
}

// StatementClaims visits the claims of a statement.
func (s *Schema) StatementClaims(st *ddl.Statement, visit func(Claim)) {
	if st.IsMaintenance() {
		return
	}
	claim := func(aspect string, name ddl.Name, r role) {
		visit(Claim{Cause: SchemaChange, subject: subjectOf(aspect, name), role: r})
	}
	tables := st.Tables
	switch {
	case st.IsAboutAccounts():
		claim(existence, ddl.Name{}, owns)
	case st.Kind == "DATABASE":
		tables = st.Targets
	case st.Kind == "":
		tables = st.Mentions
	}
	for _, name := range st.Mentions {
		claim(existence, name, reliesOn)
	}
	for _, name := range st.Targets {
		claim(existence, name, changes)
		claim(definition, ddl.Name{Database: name.Database}, reliesOn)
	}
	for _, name := range tables {
		claim(definition, name, changes)
		claim(definition, name, reliesOn)
		claim(drawnValues, name, changes)
		if st.Defines() {
			continue
		}
		for _, k := range s.byParent[name] {
			claim(definition, k.Child, changes)
		}
	}
	if st.OnTargets.Has(ddl.Altered) { // existing rows become children
		for _, k := range st.ForeignKeys {
			claim(definition, k.Parent, changes)
			claim(indirectly, k.Child, reliesOn)
		}
	}
}

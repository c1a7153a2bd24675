// Package health has the one rule that decides, for all families, whether a cluster is "healthy" and a recovery is
// "confirmed": every member answers, has a quorum, keeps up and has room to write, one of them takes writes, no rows
// are known to differ, and the history continues.
package health

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A Condition is one part of the rule.
type Condition string

// The conditions.
const (
	IsPresent        Condition = "present"
	Answers          Condition = "answers"
	HasQuorum        Condition = "quorum"
	Commits          Condition = "commits"
	IsSynced         Condition = "synced"
	IsInService      Condition = "in service"
	KeepsUp          Condition = "keeps up"
	TakesQueries     Condition = "queries"
	HasWriter        Condition = "writer"
	HasSameRows      Condition = "same rows"
	HasRoom          Condition = "room"
	IsIntact         Condition = "intact"
	ContinuesHistory Condition = "history"
	HasEarlierWrites Condition = "earlier writes"
)

// A Gap is a condition that fails, or that was not seen to hold.
type Gap struct {
	Member    string // "" for the whole cluster
	Condition Condition
	IsUnseen  bool
	// Fix has imperative sentences. It is "" if there is nothing to fix, or if another diagnosis names the cause and its fix.
	Fix string
	// RestartIf is the condition under which the server needs a restart after Fix, "" if it never does.
	RestartIf string

	one, many string // what follows the name of one member, or of several
}

// Gaps are the result of the rule. A cluster is healthy only if there are none.
type Gaps []Gap

// A Cluster is the evidence that the rule weighs.
type Cluster struct {
	Members []Member
	Absent  []string // members without any evidence

	// HasDifferentRows says that a comparison has found a table different, and that nothing shows a repair.
	HasDifferentRows bool
	// BrokenHistory has a clause for each sign that the members do not continue one history, or the earlier one.
	BrokenHistory []string
	// EarlierLosses has a clause for each sign that the history may lack writes from before an outage.
	EarlierLosses []string
	// IsHistoryUnseen says that the comparison of the histories has no result.
	IsHistoryUnseen bool
}

// Check applies the rule.
func (c Cluster) Check() (gaps Gaps) {
	for _, name := range c.Absent {
		gaps = append(gaps, Gap{
			Member: name, Condition: IsPresent, one: "was neither collected nor declared lost", many: "were neither collected nor declared lost",
		})
	}
	for i := range c.Members {
		gaps = append(gaps, c.Members[i].Check()...)
	}

	gaps = append(gaps, c.CheckWriter()...)
	if c.HasDifferentRows {
		gaps = append(gaps, Gap{Condition: HasSameRows, one: "the members have different data"})
	}

	for _, clause := range c.BrokenHistory {
		gaps = append(gaps, Gap{Condition: ContinuesHistory, one: clause})
	}
	for _, clause := range c.EarlierLosses {
		gaps = append(gaps, Gap{Condition: HasEarlierWrites, IsUnseen: true, one: clause})
	}
	if c.IsHistoryUnseen {
		gaps = append(gaps, Gap{Condition: ContinuesHistory, IsUnseen: true, one: "the files do not show that all nodes are in one history"})
	}
	return gaps
}

// CheckWriter returns a gap if all members have answered that they refuse writes. Read-only members beside a writer are normal.
func (c Cluster) CheckWriter() Gaps {
	if len(c.Absent) > 0 { // one of them may be the writer
		return nil
	}

	hasReadOnly := false
	for _, m := range c.Members {
		reply := m.reply()
		if !reply.IsReadOnly && !reply.RejectsQueries {
			return nil
		}
		hasReadOnly = hasReadOnly || reply.IsReadOnly && !reply.RejectsQueries
	}
	if !hasReadOnly { // each member has a gap of its own
		return nil
	}

	return Gaps{{
		Condition: HasWriter, one: "no member takes writes",
		Fix: "Unless the cluster is meant to be read-only, run SET GLOBAL read_only = OFF on the member that clients write to. " +
			"If a proxy or an operator chooses that member, let it do so. Check the option files for read_only and super_read_only too.",
	}}
}

// Failed returns the gaps that the evidence shows.
func (gaps Gaps) Failed() Gaps { return lists.Where(gaps, func(g Gap) bool { return !g.IsUnseen }) }

// Fixable returns the gaps that have a Fix.
func (gaps Gaps) Fixable() Gaps { return lists.Where(gaps, func(g Gap) bool { return g.Fix != "" }) }

// OfMembers returns the gaps that concern single members.
func (gaps Gaps) OfMembers() Gaps {
	return lists.Where(gaps, func(g Gap) bool { return g.Member != "" })
}

// In returns the gaps in some conditions.
func (gaps Gaps) In(conditions ...Condition) Gaps {
	return lists.Where(gaps, func(g Gap) bool { return slices.Contains(conditions, g.Condition) })
}

// Members names each member that has one of the gaps.
func (gaps Gaps) Members() []string {
	return lists.Distinct(gaps.OfMembers(), func(g Gap) string { return g.Member })
}

// Clauses describes the gaps. Members that have the same one share a clause.
func (gaps Gaps) Clauses() (clauses []string) {
	for _, predicate := range lists.Distinct(gaps, func(g Gap) string { return g.one }) {
		same := Gaps(lists.Where(gaps, func(g Gap) bool { return g.one == predicate }))
		if names := same.Members(); len(names) > 0 {
			predicate = prose.Join(names) + " " + prose.Verb(len(names), predicate, same[0].many)
		}
		clauses = append(clauses, predicate)
	}
	return clauses
}

// About is String for a sentence that follows the names of some members. If they all have the same gap, it does not repeat them.
func (gaps Gaps) About(members ...string) string {
	if len(gaps.Clauses()) != 1 || !slices.Equal(gaps.Members(), members) {
		return gaps.String()
	}
	return prose.Verb(len(members), "It "+gaps[0].one, "They "+gaps[0].many)
}

// String joins the clauses.
func (gaps Gaps) String() string { return strings.Join(gaps.Clauses(), "; ") }

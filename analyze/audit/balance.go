package audit

import (
	"cmp"
	"slices"
)

// A Fate is what a plan makes of some entries.
type Fate string

// The fates. "Nothing is lost" allows only the first two.
const (
	Kept       Fate = "kept"       // they are in the result
	Superseded Fate = "superseded" // they were never committed, have no data, or the result has their effect
	Lost       Fate = "lost"
	Unread     Fate = "unread" // the input does not show which of the others it is
)

// A Range is a line of a balance: entries, write sets or rows that the input holds or proves, with their fate.
type Range struct {
	Nodes  []string `json:"nodes"`
	Source Source   `json:"source" redact:"keep"`
	Name   string   `json:"name,omitempty"` // of a file, a directory or a table
	// First and Last are 0 if nothing proves the indexes.
	First uint64 `json:"first,omitempty"`
	Last  uint64 `json:"last,omitempty"`
	Term  uint64 `json:"term,omitempty"` // the last one, for entries without indexes
	// Writes is how many of them at least have data.
	Writes uint64 `json:"writes,omitempty"`
	// IsSetAside says that it is of a directory or a segment that a person or a recovery has renamed.
	IsSetAside bool `json:"set_aside,omitempty"`

	Fate   Fate   `json:"fate" redact:"keep"`
	Reason Reason `json:"reason,omitempty" redact:"keep"`
}

// A Reason says why a range has its fate, as a clause.
type Reason string

// The reasons of unread ranges that have a statement of their own.
const (
	AfterDump Reason = "a server may have written after it"
	// MayBeMisnamed is for a last segment whose name is one entry too high, as dqlite has left it (k3s-io/k3s issue 1639).
	MayBeMisnamed  Reason = "only the name of the file has it"
	NoOpenSegment  Reason = "no log has an entry of it, and open segments are missing"
	IncompleteDump Reason = "it is incomplete, and was not compared"
	// OnlyInStateFile is for a cluster UUID that only grastate.dat has.
	OnlyInStateFile Reason = "no table or gcache has its cluster UUID"
)

// The other reasons.
const (
	afterEnd        Reason = "after the end of the kept data"
	otherEntries    Reason = "the kept data has other entries there"
	otherHistory    Reason = "of another cluster UUID"
	otherRows       Reason = "the kept data has other rows"
	inNoFile        Reason = "no file has them"
	dropped         Reason = "a start has dropped them"
	higherIDs       Reason = "it has ids that the kept data lacks"
	noData          Reason = "they have no data"
	outvoted        Reason = "a later leader has all that was committed"
	onlyReceived    Reason = "received, and not committed here"
	sameRows        Reason = "the kept data has their rows"
	foundByCheck    Reason = "see the loss of the plan"
	bypassed        Reason = "the log has gone on without its pages"
	countedInTables Reason = "the commits in the tables stand for them"
	truncated       Reason = "a leader has had them removed"
	inNoTable       Reason = "no table has them"
	malformed       Reason = "they give a malformed database"
	housekeeping    Reason = "only the daemon's own state"
	copyOfLog       Reason = "not compared; it was written from this log"
	olderState      Reason = "an earlier state"
	givenUp         Reason = "given up earlier"
	noMajority      Reason = "no majority can have written in it"
	baseRuns        Reason = "the running cluster has them"
	renumbered      Reason = "under other indexes"
	notPlaced       Reason = "nothing shows their place"
	notCompared     Reason = "not compared"
	endNotProven    Reason = "only a start shows whether they were committed"
	termWithoutLogs Reason = "no log has an entry of it"
	notInBundle     Reason = "the bundle does not say"
)

// IsMissing reports whether the result is not shown to have all that matters of the range.
func (r Range) IsMissing() bool { return r.Fate == Lost || r.Fate == Unread }

// A Balance has every range of the input, with its fate under one plan. It is empty for a plan without a base.
type Balance []Range

// BalanceOf gives each range of a ledger its fate.
func BalanceOf(l *Ledger, p *Plan) Balance { return newAudit(l, p).balance() }

func (a *audit) balance() (b Balance) {
	if a.base == nil {
		return nil
	}

	r := a.result()
	places := map[line]int{} // nodes with the same range share it
	for _, n := range a.Nodes {
		if n.IsOutsider && n != a.base {
			continue
		}
		var own Balance
		for _, x := range slices.Concat(r.stateRanges(n), r.logRanges(n), r.tableRanges(n), r.holdingRanges(n)) {
			x.Nodes = []string{n.Name}
			own = own.extended(x)
		}
		for _, x := range own {
			if at, isKnown := places[x.line()]; isKnown {
				b[at].Nodes = append(b[at].Nodes, n.Name)
			} else {
				places[x.line()], b = len(b), append(b, x)
			}
		}
	}
	b = r.withStatedLosses(slices.Concat(b, r.rangesAfterDump(), r.termRanges()))

	// What is missing comes last, and so stands together.
	order := []Fate{Kept, Superseded, Unread, Lost}
	slices.SortStableFunc(b, func(x, y Range) int { return cmp.Compare(slices.Index(order, x.Fate), slices.Index(order, y.Fate)) })
	return b
}

// extended adds a range of a node, to the last one if it continues that.
func (b Balance) extended(x Range) Balance {
	if len(b) == 0 || x.First == 0 {
		return append(b, x)
	}

	last := &b[len(b)-1]
	if last.Last+1 != x.First || last.kind() != x.kind() {
		return append(b, x)
	}
	last.Last = x.Last
	last.Writes += x.Writes
	return b
}

// A kind is what two ranges have in common if one can continue the other, and a line if they differ only in their nodes.
type (
	kind struct {
		source Source
		name   string
		fate   Fate
		reason Reason
	}
	line struct {
		kind
		first, last, term, writes uint64
	}
)

func (r Range) kind() kind { return kind{r.Source, r.Name, r.Fate, r.Reason} }

func (r Range) line() line { return line{r.kind(), r.First, r.Last, r.Term, r.Writes} }

// Missing returns the ranges that are lost or unread.
func (b Balance) Missing() Balance {
	return slices.DeleteFunc(slices.Clone(b), func(r Range) bool { return !r.IsMissing() })
}

// LostBeyond returns the lost ranges that another plan keeps, if that plan loses nothing which this one keeps.
func (b Balance) LostBeyond(other Balance) (beyond Balance) {
	if len(other) == 0 { // that plan has no result
		return nil
	}

	own, theirs := b.Missing(), other.Missing()
	for _, r := range theirs {
		// A gap is in no result, and two findings may be about different data.
		if r.Source != Gap && (r.Source == Finding || !own.covers(r)) {
			return nil
		}
	}

	for _, r := range own {
		if r.Fate == Lost && r.Source != Gap && r.Source != Finding && !theirs.covers(r) {
			beyond = append(beyond, r)
		}
	}
	return beyond
}

// covers reports whether the balance has all of a range, for each of its nodes.
func (b Balance) covers(r Range) bool {
	for _, node := range r.Nodes {
		isCovered := slices.ContainsFunc(b, func(x Range) bool {
			isSameFile := x.Source == r.Source && x.Name == r.Name && slices.Contains(x.Nodes, node)
			hasIndexes := x.First <= r.First && r.Last <= x.Last
			return isSameFile && hasIndexes && (r.First > 0 || r.Writes <= x.Writes)
		})
		if !isCovered {
			return false
		}
	}
	return true
}

// Unlisted returns the missing ranges for which a plan lists no loss, or a smaller one.
func (b Balance) Unlisted(l *Ledger, p *Plan) (unlisted Balance) {
	a := newAudit(l, p)
	for _, r := range b.Missing() {
		// The other rules check the counts of numbered entries.
		writes := uint64(1)
		if r.Source == OpenSegment && r.Fate == Lost {
			writes = max(1, r.Writes)
		}
		isListed := func(name string) bool { return a.admits(l.node(name), writes) }
		if r.Source != Finding && !slices.ContainsFunc(r.Nodes, isListed) {
			unlisted = append(unlisted, r)
		}
	}
	return unlisted
}

// checkBalance vetoes a plain "Nothing is lost" beside a range that is lost or unread.
func (a *audit) checkBalance() {
	if !a.plan.DeniesLoss {
		return
	}
	if missing := a.balance().Unlisted(a.Ledger, a.plan); len(missing) > 0 {
		n := a.node(missing[0].Nodes[0])
		a.veto(Balanced, n, "data of "+n.Name+" is "+string(missing[0].Fate)+", but the plan denies any loss")
	}
}

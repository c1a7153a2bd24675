package handback

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/internal/rows/independence"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// A Summary accounts for every seqno of an extraction. It has names of tables, and no rows.
type Summary struct {
	Node    string `json:"node"`
	NotIn   string `json:"not_in"` // "" if bounds alone selected
	History string `json:"history"`
	First   int64  `json:"first_seqno"`
	Last    int64  `json:"last_seqno"` // below First if the selection is empty
	Since   string `json:"first_time"`
	Until   string `json:"last_time"`

	Transactions  int64 `json:"transactions"` // committed, replayable or not
	SchemaChanges int64 `json:"schema_changes"`
	ViewChanges   int64 `json:"view_changes"`
	Discarded     int64 `json:"discarded"`  // failed certification or rolled back
	Fragments     int64 `json:"fragments"`  // of streamed transactions, without their last
	NotLogged     int64 `json:"not_logged"` // in no cache, and without an event in a complete binary log
	Shared        int64 `json:"shared"`     // transactions that NotIn has too, although the histories had parted
	Gaps          []Gap `json:"gaps"`

	Replayable int64      `json:"replayable"` // transactions and schema changes in the replay files
	Withheld   []Withheld `json:"withheld"`
	Tables     []*Table   `json:"tables"`
	Conflicts  []Total    `json:"conflicts"` // the transactions that are withheld as conflict or dependent
	// FailedAtOrigin has the seqnos of the schema changes whose errors do not stop the replay.
	FailedAtOrigin []int64 `json:"failed_at_origin"`
	// ForkedAt is the first seqno of a split brain, 0 if there is none. Kept counts the
	// transactions and schema changes of NotIn from there on.
	ForkedAt int64    `json:"forked_at"`
	Kept     int64    `json:"kept"`
	Sources  []string `json:"sources"`
	Notes    []string `json:"notes"`
	MySQL    bool     `json:"-"` // the events are those of MySQL and Percona
	// IsKeptRunning says that NotIn may have newer rows than its copy.
	IsKeptRunning bool `json:"-"`
	// Confirmation is the statement that must precede replay.sql, "" if all its old rows can be checked.
	Confirmation string `json:"-"`
	// UnsafeSeqno is the transaction that ends the replay because SQL cannot express it, 0 if none does. The load then fails before its first change.
	UnsafeSeqno int64 `json:"-"`

	targetNote   string // about the check of the server
	tables       map[string]*Table
	sources      map[string]bool
	since, until uint32
}

// A Gap is a range of seqnos whose content is not available.
type Gap struct {
	First  int64      `json:"first_seqno"`
	Last   int64      `json:"last_seqno"`
	Reason prose.Text `json:"reason"`
}

// A Reason says why transactions are withheld.
type Reason string

// The reasons.
const (
	Conflict    Reason = "conflict"
	Dependent   Reason = "dependent"
	AfterGap    Reason = "after_gap"
	NotRendered Reason = "not_rendered"
	Uncommitted Reason = "uncommitted"
	Unverified  Reason = "unverified"
	Skipped     Reason = "skipped"
	Rejected    Reason = "rejected"
)

// Withheld counts the transactions that are withheld for one reason.
type Withheld struct {
	Reason Reason `json:"reason"`
	Text   string `json:"text"`
	Count  int64  `json:"count"`
	First  int64  `json:"first_seqno"`
}

// A Table counts the changes of one table, replayable or not.
type Table struct {
	Name         string `json:"name"`
	Transactions int64  `json:"transactions"`
	Inserted     int64  `json:"inserted"`
	Updated      int64  `json:"updated"`
	Deleted      int64  `json:"deleted"`
	// AsRowEvents has the reasons why some of its changes are BINLOG statements in the SQL.
	AsRowEvents []string `json:"as_row_events"`

	lastSeqno int64
}

func (x *Extraction) newSummary() *Summary {
	s := &Summary{
		Node: x.lost.node.Name, History: x.lost.node.HistoryName().String(), First: x.first, Last: x.last,
		tables: map[string]*Table{}, sources: map[string]bool{},
	}
	if x.kept != nil {
		s.NotIn, s.IsKeptRunning = x.kept.node.Name, x.kept.node.IsRunning
	}
	if x.fork != nil {
		s.ForkedAt, s.Kept = x.fork.first, x.fork.keptCount
	}
	return s
}

// count counts a record that is no transaction. After the position of the node a gap loses nothing.
func (s *Summary) count(r *record, uncommitted bool) {
	n := r.last - r.first + 1
	switch last := len(s.Gaps) - 1; {
	case r.kind == viewChange:
		s.ViewChanges += n
	case r.kind == discarded:
		s.Discarded += n
	case r.kind == fragment:
		s.Fragments += n
	case r.kind == notLogged:
		s.NotLogged += n
	case r.kind != gap:
	case uncommitted:
		s.Gaps = append(s.Gaps, Gap{r.first, r.last, r.reason + ", and not committed"})
	case last >= 0 && s.Gaps[last].Last+1 == r.first && s.Gaps[last].Reason == r.reason:
		s.Gaps[last].Last = r.last
	default:
		s.Gaps = append(s.Gaps, Gap{r.first, r.last, r.reason})
	}
}

func (s *Summary) countTransaction(t *transaction, why *Withheld) {
	for _, p := range t.parts {
		s.sources[p.file.label] = true
	}
	if t.time > 0 {
		s.since, s.until = min(cmp.Or(s.since, t.time), t.time), max(s.until, t.time)
	}
	switch {
	case why != nil && why.Reason == Uncommitted:
	case len(t.parsed) > 0 && !t.parsed[0].IsOfRows && !t.hasRows:
		s.SchemaChanges++
	default:
		s.Transactions++
	}
	if why == nil {
		s.Replayable++
		return
	}
	i := slices.IndexFunc(s.Withheld, func(w Withheld) bool { return w.Reason == why.Reason })
	if i < 0 {
		i, s.Withheld = len(s.Withheld), append(s.Withheld, Withheld{why.Reason, why.Text, 0, t.seqno})
	}
	s.Withheld[i].Count++
}

func (s *Summary) countRows(m *tableMap, seqno int64, op rowlog.Operation, rows int64, inexact string) {
	t := s.tables[m.name]
	if t == nil {
		t = &Table{Name: m.name}
		s.tables[m.name] = t
	}
	if t.lastSeqno != seqno {
		t.Transactions, t.lastSeqno = t.Transactions+1, seqno
	}
	*[...]*int64{rowlog.Insert: &t.Inserted, rowlog.Update: &t.Updated, rowlog.Delete: &t.Deleted}[op] += rows
	if inexact != "" && !slices.Contains(t.AsRowEvents, inexact) {
		t.AsRowEvents = append(t.AsRowEvents, inexact)
	}
}

func (s *Summary) finish(x *Extraction) {
	s.Tables = slices.SortedFunc(maps.Values(s.tables), func(a, b *Table) int {
		return cmp.Or(cmp.Compare(b.Transactions, a.Transactions), strings.Compare(a.Name, b.Name))
	})
	s.Sources, s.Notes = slices.Sorted(maps.Keys(s.sources)), slices.Concat(x.lost.notes, x.notes)
	if x.fork != nil {
		s.Conflicts = x.fork.totals()
	}
	if s.since > 0 {
		s.Since, s.Until = formatTime(s.since), formatTime(s.until)
	}
}

// Complete reports whether the replay files hold everything that the node committed in the range.
func (s *Summary) Complete() bool {
	return len(s.Gaps) == 0 && !slices.ContainsFunc(s.Withheld, func(w Withheld) bool { return w.Reason != Uncommitted })
}

// HasConflicts reports whether a conflict report was written.
func (s *Summary) HasConflicts() bool {
	return slices.ContainsFunc(s.Withheld, func(w Withheld) bool { return w.Reason == Conflict || w.Reason == Dependent })
}

func (s *Summary) title() string {
	seqnos := "none"
	if s.First <= s.Last {
		seqnos = prose.Range("seqno", s.First, s.Last)
	}
	if s.NotIn == "" {
		return fmt.Sprintf("Transactions of %s: %s", s.Node, seqnos)
	}
	return fmt.Sprintf("Transactions that %s has and %s lacks: %s", s.Node, s.NotIn, seqnos)
}

const unknownKeysNote = "Some keys are not known. " +
	"Fewer changes may be withheld with entire data directories (collect --all-data), which have the foreign keys."

// Paragraphs returns the summary for people, without the tables. The caller escapes and wraps them.
func (s *Summary) Paragraphs() (head, details []string) {
	head = []string{s.title()}
	if s.ForkedAt > 0 {
		head = append(head, fmt.Sprintf("Split brain from %s on: %s has %s of its own.", prose.Seqno(s.ForkedAt), s.NotIn, prose.Count(s.Kept, "transaction")))
	}
	if s.Since != "" {
		found := prose.Count(s.Transactions, "transaction") + prose.If(s.SchemaChanges > 0, " and %s", prose.Count(s.SchemaChanges, "schema change"))
		head = append(head, fmt.Sprintf("%s, from %s to %s.", found, s.Since, s.Until))
	}
	var empty []string
	for _, c := range []struct {
		n    int64
		text string
	}{
		{s.Shared, prose.Count(s.Shared, "transaction") + " that " + s.NotIn + " has too"},
		{s.ViewChanges, prose.Count(s.ViewChanges, "view change")},
		{s.Discarded, prose.Count(s.Discarded, "write set") + " that failed certification or rolled back"},
		{s.Fragments, prose.Count(s.Fragments, "fragment") + " of streamed transactions"},
		{s.NotLogged, prose.Count(s.NotLogged, "seqno") + " without an event in the binary log"},
	} {
		if c.n > 0 {
			empty = append(empty, c.text)
		}
	}
	if len(empty) > 0 {
		head = append(head, "Other seqnos: "+prose.Join(empty)+".")
	}
	for _, g := range s.Gaps {
		details = append(details, fmt.Sprintf("GAP: %s: %s.", prose.Range("seqno", g.First, g.Last), g.Reason))
	}
	for _, w := range s.Withheld {
		details = append(details, fmt.Sprintf("WITHHELD: %s, the first at %s: %s.", prose.Count(w.Count, "transaction"), prose.Seqno(w.First), w.Text))
	}
	if len(s.FailedAtOrigin) > 0 {
		details = append(details, "The replay continues after an error in the schema changes that seem to have failed at their origin: "+
			prose.Places("seqno", s.FailedAtOrigin)+".")
	}
	if slices.ContainsFunc(s.Conflicts, func(t Total) bool { return t.Cause == independence.UnknownKeys }) {
		details = append(details, unknownKeysNote)
	}
	if s.Confirmation != "" {
		details = append(details, "Some rows have no old values (binlog_row_image), so they would overwrite newer ones unnoticed. "+ReplayFiles+
			".sql stops there. If nothing has written since these copies were made, give the client --init-command='"+s.Confirmation+"'.")
	}
	if s.ForkedAt > 0 && s.Replayable > 0 {
		details = append(details, "No file shows what a transaction read. After the replay, check the rules that only the application enforces.")
	}
	if s.targetNote != "" {
		details = append(details, s.targetNote)
	}
	return head, append(details, s.Notes...)
}

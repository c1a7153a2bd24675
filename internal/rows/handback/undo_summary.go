package handback

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/rows/independence"
	"github.com/lastwrite/lastwrite/internal/rows/shapes"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// An UndoSummary accounts for an undo. It has names of tables, and no rows.
type UndoSummary struct {
	Node         string `json:"node"`
	First        int64  `json:"first_seqno"` // 0 if no transaction is selected
	Last         int64  `json:"last_seqno"`
	Transactions int64  `json:"transactions"`

	From   time.Time          `json:"from,omitzero"` // the times of the selected transactions
	To     time.Time          `json:"to,omitzero"`
	Source analyze.Provenance `json:"source,omitzero"`

	// Positions has the place in a binary log of each number in this summary. With it, the numbers are no seqnos.
	Positions map[string]string `json:"positions,omitempty"`
	Shapes    []*Shape          `json:"shapes"` // of the selected statements, the most frequent first
	InLogs    LogSelection      `json:"-"`
	// Staged is set if the script finds the rows itself, on the server. The counts below are then 0.
	Staged *StagedUndo `json:"staged,omitempty"`

	Rows         int64          `json:"rows"`   // that the script reverses
	Tables       []*Table       `json:"tables"` // what the script does to them
	WithheldRows int64          `json:"withheld_rows"`
	Withheld     []Total        `json:"withheld"`
	Irreversible []Irreversible `json:"irreversible"`
	Gaps         []Gap          `json:"gaps"`
	Notes        []string       `json:"notes"`
	HasRowByRow  bool           `json:"row_by_row"` // there is a RowByRowFile
	MySQL        bool           `json:"-"`
	Advice       string         `json:"-"` // the command that the last note introduces

	counts  *Summary
	totals  totals
	reasons map[string]int // indexes of Irreversible
	doubts  int            // those of them that the script settles with the server

	conflicts       int64    // the withheld rows that a later row event opposes
	conflictEntries []string // of those that the report shows

	position func(number int64) string // nil unless the source is binary logs

	hasUnknownCascades, hasUnknownKeys bool
	mayLackChildren                    bool // it restores deleted rows of a table whose foreign keys are not known
}

// A StagedUndo compares copies of the tables from just before and just after the selected transactions.
type StagedUndo struct {
	Backup       string   `json:"backup"`
	OtherBackups []string `json:"other_backups,omitempty"` // the dumps of child tables
	Tables       []string `json:"tables"`
	Results      string   `json:"results"` // the database in which the load records what it did
	Warnings     []string `json:"warnings"`
	Rows         int64    `json:"staged_rows"` // of the backup, which the load inserts into its staging tables
	Spare        string   `json:"-"`           // the command that writes the tables for a spare server; "" unless they are large
	MayFire      bool     `json:"-"`           // the tables have triggers, which the operator may let fire
	IsGalera     bool     `json:"-"`           // the files show that the server is a node of Galera

	Later     shapes.Later `json:"later"`
	Conflicts int64        `json:"conflicts"` // the rows for which the row events show a later change
	Rewritten int64        `json:"rewritten"` // the rows whose undone columns a later row event has written; the load withholds them
	Retry     string       `json:"-"`         // the content of RetryFile
}

// Stage returns the summary of a staged undo of the same transactions.
func (s *UndoSummary) Stage(staged *StagedUndo, notes []string) *UndoSummary {
	staged.Conflicts = s.conflicts
	result := &UndoSummary{
		Node: s.Node, First: s.First, Last: s.Last, Transactions: s.Transactions, Shapes: s.Shapes,
		From: s.From, To: s.To, InLogs: s.InLogs,
		Gaps:   s.Gaps, // the mistake may have gone on there
		Staged: staged, Notes: notes, MySQL: s.MySQL, position: s.position,
	}
	result.listPositions()
	return result
}

// StagedConflicts returns the conflict report for a staged undo of the same transactions.
func (s *UndoSummary) StagedConflicts() string {
	return fmt.Sprintf("The row events show later changes that concern %s; this file has %d.\n"+
		"The load withholds those whose undo would overwrite such a change, or would break a key.\n%s",
		prose.Count(s.conflicts, "row"), len(s.conflictEntries), strings.Join(s.conflictEntries, ""))
}

// Irreversible lists the transactions that cannot be undone, or not entirely, for one reason.
type Irreversible struct {
	Seqnos []int64    `json:"seqnos"`
	Reason prose.Text `json:"reason"`
}

func (s *UndoSummary) cannotUndo(seqno int64, reason string) {
	if s.reasons == nil {
		s.reasons = map[string]int{}
	}
	if _, ok := s.reasons[reason]; !ok {
		s.reasons[reason], s.Irreversible = len(s.Irreversible), append(s.Irreversible, Irreversible{Reason: reason})
	}
	entry := &s.Irreversible[s.reasons[reason]]
	entry.Seqnos = append(entry.Seqnos, seqno)
}

// mayNotUndo is cannotUndo for a reason that the script checks: it stops if that applies.
func (s *UndoSummary) mayNotUndo(seqno int64, reason string) {
	if _, isKnown := s.reasons[reason]; !isKnown {
		s.doubts++
	}
	s.cannotUndo(seqno, reason)
}

// isPartialForClient reports whether a script that has passed its checks still lacks something.
func (s *UndoSummary) isPartialForClient() bool {
	return s.Rows == 0 || len(s.Withheld)+len(s.Gaps) > 0 || len(s.Irreversible) > s.doubts
}

// EndsWithError reports whether the load is known to commit, and then to fail.
func (s *UndoSummary) EndsWithError() bool {
	if s.Staged != nil {
		return !s.Complete()
	}
	return s.isPartialForClient()
}

func (s *UndoSummary) finish(x *Extraction) {
	s.counts.finish(x)
	s.Tables, s.Gaps, s.Notes, s.Withheld = s.counts.Tables, s.counts.Gaps, s.counts.Notes, s.totals.sorted()
	s.MySQL = !x.decoder.outputFormat().IsMariaDB()
	for i, entry := range s.Irreversible {
		slices.Sort(entry.Seqnos)
		s.Irreversible[i].Seqnos = slices.Compact(entry.Seqnos)
	}
	if slices.ContainsFunc(s.Withheld, func(t Total) bool { return t.Cause == independence.UnknownKeys }) {
		s.Notes = append(s.Notes, unknownKeysNote)
	}
	if s.IsOfLogs() {
		s.listPositions()
	}
	if s.hasUnknownKeys {
		s.Notes = append(s.Notes, "Without the definition of a table, entire rows are compared, and a key that is in use again stops the script. "+
			"The server's data directory has the definitions.")
	}
	if s.hasUnknownCascades {
		s.Notes = append(s.Notes, "The files do not show all foreign keys. "+
			prose.Either(s.IsOfLogs(), "The script asks the server, and stops without a change if a cascade may have reached other rows: those are not logged.",
				"Check whether a cascade changed other rows: those are not logged."))
	}
	if slices.ContainsFunc(s.Withheld, func(t Total) bool { return t.Cause == unknownDefinition }) {
		s.Notes = append(s.Notes, "An undo needs the definition of each table: its .frm file, or with MySQL 8 its .ibd file, in the directory of its database.")
	}
}

// IsOfLogs reports whether the transactions are those of binary logs.
func (s *UndoSummary) IsOfLogs() bool { return s.position != nil }

func (s *UndoSummary) listPositions() {
	numbers := []int64{s.First, s.Last}
	for _, g := range s.Gaps {
		numbers = append(numbers, g.First, g.Last)
	}
	for _, entry := range s.Irreversible {
		numbers = append(numbers, entry.Seqnos...)
	}

	s.Positions = map[string]string{}
	for _, n := range lists.Where(numbers, func(n int64) bool { return n > 0 }) {
		s.Positions[strconv.FormatInt(n, 10)] = s.position(n)
	}
}

// Range names the transactions from first to last.
func (s *UndoSummary) Range(first, last int64) string {
	if !s.IsOfLogs() {
		return prose.Range("seqno", first, last)
	}
	return s.position(first) + prose.If(last > first, " to %s", s.position(last))
}

// Places names some transactions.
func (s *UndoSummary) Places(seqnos []int64) string {
	const most = 4
	if !s.IsOfLogs() {
		return prose.Places("seqno", seqnos)
	}
	return prose.JoinFirst(lists.Map(seqnos, s.position), most)
}

// Complete reports whether the script reverses the entire selection.
func (s *UndoSummary) Complete() bool {
	if s.Staged != nil {
		return len(s.Staged.Warnings)+len(s.Gaps) == 0 && s.Staged.Rewritten == 0 && s.Staged.Later.Damage == ""
	}
	return s.Rows > 0 && len(s.Withheld)+len(s.Irreversible)+len(s.Gaps) == 0
}

// NeedsStage reports whether a staged undo may reverse more than the row events do.
func (s *UndoSummary) NeedsStage() bool {
	return s.Transactions > 0 && (!s.Complete() || s.mayLackChildren)
}

// HasUnknownCascades reports whether the selection may have followed foreign keys that the files do not show.
func (s *UndoSummary) HasUnknownCascades() bool { return s.hasUnknownCascades }

// HasOnlyConflicts reports whether the row events reverse some rows, and show all others.
func (s *UndoSummary) HasOnlyConflicts() bool {
	return s.Rows > 0 && len(s.Irreversible)+len(s.Gaps) == 0 && !s.mayLackChildren
}

// Title names the selection.
func (s *UndoSummary) Title() string {
	if s.Transactions == 0 {
		return "No transaction of " + s.Node + " matches the selection"
	}
	return fmt.Sprintf("Undo of %s of %s: %s", prose.Count(s.Transactions, "transaction"), s.Node, s.Range(s.First, s.Last))
}

// maxWithheldRows is how many rows the report of an undo shows.
const maxWithheldRows = 20000

// A withheldRow is a change that is not reversed.
type withheldRow struct {
	*rowChange
	collision collision
	opponent  int64
}

// isConflict tells a later change of rows from the causes that only mean that the row events do not show enough.
func (u *undoer) isConflict(why collision, opponent int64) bool {
	unproven := []independence.Cause{laterGap, laterStatement, independence.SchemaChange, independence.UnknownKeys}
	return !u.isSelected(opponent) && !slices.Contains(unproven, why.cause)
}

func (r *reversal) noteWithheld(m *tableMap, operation rowlog.Operation, c rowlog.Change, why collision, opponent int64) (err error) {
	if r.withheldRows == nil {
		if r.withheldRows, err = r.newWithheldTables(); err != nil {
			return err
		}
	}
	r.withheldRows.table(r.lost, m, r.t.seqno).add(r.t.seqno, operation, &c, why.String()+", at "+r.lost.name(opponent))
	r.summary.totals[Total{Table: m.name, Cause: why.cause}]++
	if r.isConflict(why, opponent) {
		r.summary.conflicts++
	}
	if r.summary.WithheldRows++; len(r.shown) < maxWithheldRows {
		r.shown = append(r.shown, withheldRow{r.lost.describeChange(m, r.t.seqno, &c), why, opponent})
	}
	return nil
}

// writeWithheldRows shows each withheld row with the later change of it.
func (u *undoer) writeWithheldRows(ctx context.Context) error {
	latest, opponents := map[string]*rowChange{}, map[int64]bool{}
	for _, row := range u.shown {
		latest[row.identities[len(row.identities)-1]], opponents[row.opponent] = nil, true
	}
	err := u.lost.walk(ctx, u.summary.First, u.last, func(r *record) error {
		if r.transaction == nil || !opponents[r.first] {
			return nil
		}
		return u.lost.rowChanges(r.transaction, func(row *rowChange) {
			for _, id := range row.identities {
				if _, isWanted := latest[id]; isWanted {
					latest[id] = row
				}
			}
		})
	})
	if err != nil {
		return err
	}
	w, err := u.create(ConflictFiles + ".txt")
	if err != nil {
		return err
	}
	fmt.Fprintf(w, "Not undone: %s, of which this file shows %d. %s.sql has the SQL for all.\n\n",
		prose.Count(u.summary.WithheldRows, "row"), len(u.shown), WithheldFiles)
	for _, total := range u.summary.totals.sorted() {
		fmt.Fprintln(w, escape.Text(total.String()))
	}
	for _, row := range u.shown {
		entry := fmt.Sprintf("\n%s %s\nCause: %s, at %s\n", u.lost.name(row.Seqno), row.rowChange, escape.Text(row.collision.String()), u.lost.name(row.opponent))
		if later := latest[row.identities[len(row.identities)-1]]; later != nil && later.Seqno > row.Seqno {
			entry += fmt.Sprintf("  %s %s\n", u.lost.name(later.Seqno), later)
		}
		fmt.Fprint(w, entry)
		if u.isConflict(row.collision, row.opponent) {
			u.summary.conflictEntries = append(u.summary.conflictEntries, entry)
		}
	}
	return nil
}

package dump

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/internal/rows/tables"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A Summary accounts for every selected table and object.
type Summary struct {
	Retry string `json:"-"` // see pointintime.Result

	Header  Header
	Tables  []Outcome
	Objects []ObjectOutcome
	Steps   []string // that follow the load

	InputError error // of Job.CheckInput

	hasUnreadFiles, hasGaps bool
	isSplit                 bool   // each table has its own file
	refusesAtStart          bool   // a definition is left out
	partialOption           string // of the client; "" unless the format is SQL
	verdict                 string // replaces the usual first sentence
}

// An Outcome says how much of a table was dumped.
type Outcome struct {
	Table     string        `json:"table"`
	Rows      int64         `json:"rows"`
	Conflicts int64         `json:"conflicts,omitempty"`
	Skipped   string        `json:"reason,omitempty"`
	Losses    []tables.Loss `json:"losses,omitempty"`
	// Partial has the rows that are written without some values. Unverified counts the lost rows that follow as comments.
	Partial    []tables.PartialRow `json:"partial,omitempty"`
	Unverified int64               `json:"unverified,omitempty"`
	Warnings   []string            `json:"warnings,omitempty"`
	Notes      []string            `json:"notes,omitempty"`

	isCreated bool
}

// IsComplete reports whether the dump has exactly the committed rows of all selected tables, and all selected objects.
func (s *Summary) IsComplete() bool {
	return len(s.Header.Warnings) == 0 && !slices.ContainsFunc(s.Tables, Outcome.isInexact) && !slices.ContainsFunc(s.Objects, ObjectOutcome.isInexact)
}

// missing says briefly why the load is incomplete, "" if it is not. A server prints only 200 characters of it.
func (s *Summary) missing() string {
	names := lists.Map(lists.Where(s.Tables, Outcome.isInexact), func(o Outcome) string { return o.Table })
	names = append(names, lists.Map(lists.Where(s.Objects, ObjectOutcome.isInexact), ObjectOutcome.title)...)
	switch {
	case s.InputError != nil:
		return "its source changed while it was read"
	case len(s.Header.Warnings) > 0:
		return "any row may be wrong; see the warning at its start"
	case len(names) > 0:
		return "see the summary on " + prose.JoinFirst(names, 1)
	case s.hasGaps:
		return "the logs have a gap in the selection"
	case s.hasUnreadFiles:
		return "files of its source could not be read"
	}
	return ""
}

func (o Outcome) isInexact() bool {
	return o.Skipped != "" || len(o.Losses)+len(o.Partial)+len(o.Warnings) > 0 || o.Conflicts > 0
}

// objectCounts describes the objects by kind, such as "2 views, 1 trigger".
func (s *Summary) objectCounts(areSkipped bool) string {
	objects := lists.Where(s.Objects, func(o ObjectOutcome) bool { return (o.Skipped != "") == areSkipped })
	return strings.Join(lists.Map(lists.Distinct(objects, func(o ObjectOutcome) string { return o.Kind }), func(kind string) string {
		ofKind := lists.Where(objects, func(o ObjectOutcome) bool { return o.Kind == kind })
		if slices.ContainsFunc(ofKind, func(o ObjectOutcome) bool { return o.Name == "" }) {
			return kind + "s"
		}
		return prose.Count(len(ofKind), kind)
	}), ", ")
}

// Lines describes the dump, with at most maxLosses losses of each table, all if it is 0. The last line is the verdict.
func (s *Summary) Lines(maxLosses int) []string {
	lines := s.Header.lines()
	var rows int64
	var skipped, damaged, partial int
	for _, o := range s.Tables {
		lines, rows = append(lines, o.Lines(maxLosses)...), rows+o.Rows
		partial += len(o.Partial)
		if o.Skipped != "" {
			skipped++
		} else if len(o.Losses) > 0 {
			damaged++
		}
	}
	for _, o := range s.Objects {
		lines = append(lines, o.lines()...)
	}
	lines = append(lines, s.Steps...)
	if written := s.objectCounts(false); written != "" {
		lines = append(lines, "Also dumped: "+written+".")
	}
	if s.partialOption != "" && s.missing() != "" {
		ending := prose.Either(s.isSplit, "so the client stops with an error after the first file that lacks something", "so the client loads it and then ends with an error")
		ending = prose.Either(s.refusesAtStart, "so the client stops with an error before it loads anything", ending)
		lines = append(lines, "The SQL is incomplete, "+ending+". To accept that, give it "+s.partialOption+".")
	}
	verdict := fmt.Sprintf("Dumped %s in %s of %s.", prose.Count(rows, "row"), prose.Count(len(s.Tables)-skipped, "table"), s.Header.Title)
	verdict = cmp.Or(s.verdict, verdict)
	verdict += prose.If(partial > 0, " Values are missing in %s.", prose.Count(partial, "more row"))
	verdict += prose.If(damaged > 0, " Rows are missing in %s.", prose.Count(damaged, "table"))
	verdict += prose.If(skipped > 0, " Skipped %s.", prose.Count(skipped, "table"))
	verdict += prose.If(s.objectCounts(true) != "", " Skipped %s.", s.objectCounts(true))
	return append(lines, verdict)
}

func (h Header) lines() []string {
	lines := slices.Concat(h.Source.Lines(), h.Notes)
	for _, warning := range h.Warnings {
		lines = append(lines, "WARNING: "+warning)
	}
	return lines
}

// Lines returns nothing for a table without damage.
func (o Outcome) Lines(maxLosses int) (lines []string) {
	add := func(kind, text string) { lines = append(lines, fmt.Sprintf("%s %s: %s", kind, o.Table, text)) }
	addLoss := func(kind, text string, peers []string) {
		add(kind, text)
		for _, peer := range peers {
			lines = append(lines, "  "+peer)
		}
	}
	if o.Skipped != "" {
		add("skipped", o.Skipped)
	}
	for _, note := range o.Notes {
		add("note on", note)
	}
	for _, warning := range o.Warnings {
		add("WARNING on", warning)
	}
	if o.Conflicts > 0 {
		add("WARNING on", "a newer row has the same unique key as "+prose.Count(o.Conflicts, "row")+", which the dump lists as conflicts after the others")
	}
	for i, loss := range o.Losses {
		if i == maxLosses && i > 0 {
			add("LOST in", prose.Count(len(o.Losses)-i, "more range")+", which the dump lists after the table's rows")
			break
		}
		addLoss(prose.Either(loss.IsUnread, "NOT READ in", "LOST in"), loss.String(), loss.Peers)
	}
	if o.Unverified > 0 {
		add("note on", "the dump lists "+prose.Count(o.Unverified, "lost row")+` as "unverified", with values that may be wrong, and does not load them`)
	}
	if len(o.Partial) > 0 {
		add("WARNING on", "in "+prose.Count(len(o.Partial), "row")+", NULL or an empty value stands for a lost one")
	}
	for i, row := range o.Partial {
		if i == maxLosses && i > 0 {
			add("LOST in", "values of "+prose.Count(len(o.Partial)-i, "more row")+", which the dump lists after the table's rows")
			break
		}
		addLoss("LOST in", row.String(), row.Peers)
	}
	return lines
}

func (o Outcome) total() string { return o.Table + ": " + prose.Count(o.Rows, "row") }

package dump

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/feature/tables"
)

// A Summary accounts for every selected table.
type Summary struct {
	Header Header
	Tables []Outcome
}

// An Outcome says how much of a table was dumped.
type Outcome struct {
	Table    string        `json:"table"`
	Rows     int64         `json:"rows"`
	Skipped  string        `json:"reason,omitempty"`
	Losses   []tables.Loss `json:"losses,omitempty"`
	Warnings []string      `json:"warnings,omitempty"`
	Notes    []string      `json:"notes,omitempty"`
}

// IsComplete reports whether the dump has exactly the committed rows of all selected tables.
func (s *Summary) IsComplete() bool {
	return len(s.Header.Warnings) == 0 && !slices.ContainsFunc(s.Tables, func(o Outcome) bool { return o.Skipped != "" || len(o.Losses)+len(o.Warnings) > 0 })
}

// Lines describes the dump, with at most maxLosses losses of each table, all if it is 0. The last line is the verdict.
func (s *Summary) Lines(maxLosses int) []string {
	lines := s.Header.lines()
	var rows int64
	var skipped, damaged int
	for _, o := range s.Tables {
		lines, rows = append(lines, o.Lines(maxLosses)...), rows+o.Rows
		if o.Skipped != "" {
			skipped++
		} else if len(o.Losses) > 0 {
			damaged++
		}
	}
	verdict := fmt.Sprintf("Dumped %s in %s of %s.", prose.Count(rows, "row"), prose.Count(len(s.Tables)-skipped, "table"), s.Header.Title)
	verdict += prose.If(damaged > 0, " Rows are missing in %s.", prose.Count(damaged, "table"))
	verdict += prose.If(skipped > 0, " Skipped %s.", prose.Count(skipped, "table"))
	return append(lines, verdict)
}

func (h Header) lines() []string {
	lines := slices.Clone(h.Notes)
	for _, warning := range h.Warnings {
		lines = append(lines, "WARNING: "+warning)
	}
	return lines
}

// Lines returns nothing for a table without damage.
func (o Outcome) Lines(maxLosses int) (lines []string) {
	add := func(kind, text string) { lines = append(lines, fmt.Sprintf("%s %s: %s", kind, o.Table, text)) }
	if o.Skipped != "" {
		add("skipped", o.Skipped)
	}
	for _, note := range o.Notes {
		add("note on", note)
	}
	for _, warning := range o.Warnings {
		add("WARNING on", warning)
	}
	for i, loss := range o.Losses {
		if i == maxLosses && i > 0 {
			add("LOST in", prose.Count(len(o.Losses)-i, "more range")+", which the dump lists after the table's rows")
			break
		}
		add("LOST in", loss.String())
		for _, peer := range loss.Peers {
			lines = append(lines, "  "+peer)
		}
	}
	return lines
}

func (o Outcome) total() string { return o.Table + ": " + prose.Count(o.Rows, "row") }

package startlog

import (
	"slices"
	"time"
)

// An Excerpt holds the lines that a History rests on, without secrets and rows. Bundles store it, so that a later version can draw other conclusions.
type Excerpt struct {
	Lines       []Line       `json:"lines"`
	Replacement *Replacement `json:"replacement,omitempty"` // the last, in any attempt
	Corruptions []Corruption `json:"corruptions,omitempty"`
	// Refilled is when a Galera node without a state of its own last asked for an SST that it then received, in any attempt.
	Refilled time.Time `json:"refilled,omitzero"`
	// UTCOffset is that of the server's own times in seconds, as the time of its log file shows it; nil if it does not.
	UTCOffset *int `json:"utc_offset,omitempty"`
}

// Limits of an excerpt.
const (
	maxExcerptAttempts = 50
	maxTroubleLines    = 12 // at each end of an attempt
)

// Excerpt returns the milestones of the attempts, and the first and last warnings and errors of the starts that did not serve.
// A serving server logs statements, so its other lines are kept only if they are quoted as a cause.
func (h *History) Excerpt() *Excerpt {
	e, routine := &Excerpt{Replacement: h.replacement, Corruptions: h.corruptions, Refilled: h.refilled}, h.routineMessages()
	for i, a := range h.Attempts {
		if i > 0 && i < len(h.Attempts)-maxExcerptAttempts {
			continue
		}
		keep := a.essentialLines()
		if i >= len(h.Attempts)-diagnosedAttempts && !a.mayHaveServed() && a.Reached != Served {
			troubles := a.troubleLines(routine)
			for n, at := range troubles {
				keep[at] = keep[at] || n < maxTroubleLines || n >= len(troubles)-maxTroubleLines
			}
		}
		for at, line := range a.lines {
			if keep[at] {
				line.Text = Redact(line.Text)
			} else if line.Text = ""; at > 0 && at < len(a.lines)-1 { // the first and the last line keep their time
				continue
			}
			line.Begins, line.milestone = at == 0 && !keep[at], noMilestone
			e.Lines = append(e.Lines, line)
		}
	}
	if h.Skipped != nil {
		e.Lines = append(e.Lines, *h.Skipped)
	}
	return e
}

// History analyzes the lines again.
func (e *Excerpt) History(family string) *History {
	lines := slices.Clone(e.Lines)
	for i, line := range lines {
		lines[i].Text = line.Text[:min(len(line.Text), 2*maxEvent)]
		lines[i].milestone = milestoneOf([]byte(lines[i].Text))
	}
	return NewHistory(family, lines)
}

// essentialLines marks the first and the last milestone of each kind, and the lines that conclusions rest on.
func (a *Attempt) essentialLines() []bool {
	quoted := slices.Concat(a.Unusual, a.NewErrors, a.DonorErrors)
	if a.Error != nil {
		quoted = append(quoted, *a.Error)
	}
	for _, c := range a.JoinFailures {
		quoted = append(quoted, c.Quote)
	}
	keep := make([]bool, len(a.lines))
	last := map[milestone]int{}
	for i, line := range a.lines {
		keep[i] = slices.Contains(a.witnesses, line.Offset) ||
			slices.ContainsFunc(quoted, func(q Quote) bool { return q.Offset == line.Offset && q.File == line.File })
		if request, ok := last[transferRequested]; ok && keep[i] {
			keep[request] = true
		}
		if line.milestone != noMilestone {
			_, isRepeated := last[line.milestone]
			keep[i], last[line.milestone] = keep[i] || !isRepeated, i
		}
	}
	for _, i := range last {
		keep[i] = true
	}
	for _, i := range a.failedSearch() {
		keep[i] = true
	}
	for _, i := range a.routineErrors() { // for a peer that has no good start of its own
		keep[i] = true
	}
	return keep
}

// troubleLines returns the indexes of the distinct warnings and errors that are not routine.
func (a *Attempt) troubleLines(routine map[string]bool) (indexes []int) {
	seen := map[string]bool{}
	for i, line := range a.lines {
		if line.level() == Note || !beginsMessage(line.Text) {
			continue
		}
		if shape := messageShape(line.Text); !routine[shape] && !seen[shape] {
			seen[shape], indexes = true, append(indexes, i)
		}
	}
	return indexes
}

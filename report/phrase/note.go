package phrase

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/report"
)

// Notes returns the notes of a report with those that say the same of several
// paths as one.
func Notes(list []report.Note) []report.Note {
	var out []report.Note
	var same []int
	for _, n := range list {
		i := slices.IndexFunc(out, func(o report.Note) bool { return o.Severity == n.Severity && o.Text == n.Text })
		if i < 0 {
			out, same = append(out, n), append(same, 0)
			continue
		}
		same[i]++
	}
	for i, n := range same {
		if n > 0 {
			out[i].Text += fmt.Sprintf(" (and %d similar)", n)
		}
	}
	return out
}

package phrase

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
)

// Extracts returns the extract commands that precede the steps of a plan.
func Extracts(p *analyze.Plan) []string {
	if p.Replay == nil {
		return p.Save
	}
	return append(slices.Clone(p.Save), p.Replay.Extract)
}

package phrase

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// Extracts returns the extract commands that precede the steps of a plan.
func Extracts(p *analyze.Plan) []string {
	if p.Replay == nil {
		return p.Save
	}
	return append(slices.Clone(p.Save), p.Replay.Extract)
}

// Invitation introduces a command of Answer.Inspect.
func Invitation(c analyze.Command) string { return prose.Sentence(c.Why) + ":" }

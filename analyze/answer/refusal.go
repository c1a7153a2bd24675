package answer

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// BlockOfRefusals is the answer for inputs that have no node and no restore. It has the labels of any other answer.
func BlockOfRefusals(refusals []analyze.Refusal) *analyze.AnswerBlock {
	next := lists.Distinct(refusals, func(r analyze.Refusal) analyze.BlockLine { return r.Next })
	return &analyze.AnswerBlock{
		Headline: "There is no plan for this input.", Tone: analyze.ToneDoubt,

		Cause: lines(lists.Distinct(refusals, func(r analyze.Refusal) string { return prose.Ended(r.Cause) })...),
		Do:    lines(lists.Distinct(refusals, func(r analyze.Refusal) string { return prose.Ended(r.Do) })...),
		Next:  lists.Where(next, func(line analyze.BlockLine) bool { return line.Run != "" }),
	}
}

package answer

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// BlockOfRefusals is the answer for inputs that have no node and no restore. It has the labels of any other answer.
func BlockOfRefusals(refusals []analyze.Refusal) *analyze.AnswerBlock {
	next := lists.Distinct(refusals, func(r analyze.Refusal) analyze.BlockLine { return r.Next })
	hasAdvice := slices.ContainsFunc(refusals, func(r analyze.Refusal) bool { return r.Do != "" })
	return &analyze.AnswerBlock{
		Headline: prose.Either(hasAdvice, "These backups cannot replace a whole server as they are.", "There is no plan for this input."), Tone: analyze.ToneDoubt,

		Cause: lines(lists.Distinct(refusals, func(r analyze.Refusal) string { return prose.Ended(r.Cause) })...),
		Loss:  lines(lists.Distinct(refusals, func(r analyze.Refusal) string { return r.Loss })...),
		Do:    lines(lists.Distinct(refusals, func(r analyze.Refusal) string { return prose.Ended(r.Do) })...),
		Next:  lists.Where(next, func(line analyze.BlockLine) bool { return line.Run != "" }),
	}
}

package answer

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// BlockOfRefusals is the answer for inputs that have no node and no restore. It has the labels of any other answer.
func BlockOfRefusals(refusals []analyze.Refusal) *analyze.AnswerBlock {
	next := lists.Map(lists.GroupBy(refusals, func(r analyze.Refusal) string { return r.Next.Run }), nextOf)
	hasAdvice := slices.ContainsFunc(refusals, func(r analyze.Refusal) bool { return r.Do != "" })
	return &analyze.AnswerBlock{
		Headline: prose.Either(hasAdvice, "These backups cannot replace a whole server as they are.", "There is no plan for this input."), Tone: analyze.ToneDoubt,

		Cause: lines(lists.Distinct(refusals, func(r analyze.Refusal) string { return prose.Ended(r.Cause) })...),
		Loss:  lines(lists.Distinct(refusals, func(r analyze.Refusal) string { return r.Loss })...),
		Do:    lines(lists.Distinct(refusals, func(r analyze.Refusal) string { return prose.Ended(r.Do) })...),
		Next:  lists.Where(next, func(line analyze.BlockLine) bool { return line.Run != "" }),
	}
}

// nextOf introduces a command that several refusals share. One with advice names a usable backup, so no other has to be found.
func nextOf(same []analyze.Refusal) analyze.BlockLine {
	at := slices.IndexFunc(same, func(r analyze.Refusal) bool { return r.Do != "" })
	return same[max(at, 0)].Next
}

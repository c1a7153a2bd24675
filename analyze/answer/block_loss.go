package answer

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/phrase"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// loss returns the loss statement, what it means for the application, and how to end a doubt.
func loss(c *analyze.Cluster) ([]analyze.BlockLine, analyze.Tone) {
	if len(c.Answer.Choices) > 0 {
		return lines(prose.Paragraph("It depends on your choice.", c.Answer.Parts.Assumption)), analyze.ToneFailed
	}

	texts := slices.Concat([]string{statement(c)}, phrase.ObjectLosses(c, false))
	for _, row := range lists.Where(phrase.AnswerRestoreRows(c), isLossRow) {
		texts = append(texts, prose.Sentence(row.Kind)+": "+prose.Ended(row.Text))
	}

	all := lines(slices.Concat(texts, []string{remedy(c)}, c.Answer.Loses.Notes, c.Answer.Loses.Settled)...)
	if len(all) == 0 || statement(c) == "" {
		return all, ""
	}
	return all, lossTone(c)
}

// statement returns the answer's own sentences on the loss, "" if it has nothing to say.
func statement(c *analyze.Cluster) string {
	a := &c.Answer

	// An answer that follows no plan yet promises nothing. Beside servers that run, that a member has not joined yet is no doubt about data.
	isUnknown := phrase.News(a) == phrase.Trap && a.Loses.Upgraded().Kind == analyze.LossUnstated
	awaitsJoiner := slices.ContainsFunc(c.Nodes, isUp) && slices.ContainsFunc(c.Nodes, func(n *analyze.Node) bool { return n.Status.IsInProgress() })
	if isUnknown && !awaitsJoiner {
		return phrase.Losses(&analyze.Answer{Loses: a.Loses})
	}
	return phrase.Losses(a)
}

// lossTone is "" if the answer says nothing about a loss in this outage.
func lossTone(c *analyze.Cluster) analyze.Tone {
	l := c.Answer.Loses.Upgraded()
	switch {
	case statement(c) == "", l.IsLeftRunning:
		return ""
	case l.Kind == analyze.LosesData:
		return analyze.ToneFailed
	case l.Kind == analyze.LosesNothing && l.Known:
		return analyze.ToneSound
	}
	return analyze.ToneDoubt
}

// remedy says how to end the doubt of a loss statement, unless that only names a page to which First sends the reader too.
func remedy(c *analyze.Cluster) string {
	premise := phrase.RemediedPremise(c)
	isReferred := slices.ContainsFunc(referrals(c), func(r analyze.Referral) bool { return r.Finding == premise.Finding })
	return prose.If(!isReferred || premise.Advice != "", "%s", phrase.Remedy(c))
}

func isLossRow(row phrase.EvidenceRow) bool {
	return slices.Contains([]string{"lacks", "left out", "removes"}, row.Kind)
}

// RestoreRows returns what a restore is made of. What it omits or removes is in the block.
func RestoreRows(c *analyze.Cluster) []phrase.EvidenceRow {
	return lists.Where(phrase.AnswerRestoreRows(c), func(row phrase.EvidenceRow) bool { return !isLossRow(row) })
}

// options describes each choice by its loss.
func options(c *analyze.Cluster) (all []analyze.BlockOption) {
	described := c.Answer.Parts.Options
	for i, choice := range c.Answer.Choices {
		option := analyze.OptionPart{Name: choice.Plan, Loses: choice.Loses.Text}
		if i < len(described) {
			option = described[i]
		}

		one := *c
		one.Answer.Choices = c.Answer.Choices[i : i+1]
		text := prose.Paragraph(append([]string{phrase.Instruction(option.Loses)}, phrase.ObjectLosses(&one, false)...)...)
		all = append(all, analyze.BlockOption{Name: option.Name, Plan: choice.Plan, Keeps: option.Keeps, Loses: text})
	}
	return all
}

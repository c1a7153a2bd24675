package answer

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/phrase"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// BlockOf composes the answer as people read it. It is called after the redaction, and returns text that a renderer has to escape.
func BlockOf(c *analyze.Cluster) *analyze.AnswerBlock {
	b := &analyze.AnswerBlock{Cause: cause(c), First: first(c), Do: do(c), Never: never(c), Next: next(c), Options: options(c)}
	b.Headline, b.Tone = blockHeadline(c)
	b.Loss, b.LossTone = loss(c)
	return b
}

func never(c *analyze.Cluster) []analyze.BlockLine {
	return lines(lists.Map(phrase.Rules(c.Answer.Never), phrase.Instruction)...)
}

// lines returns a line for each text that is not empty.
func lines(texts ...string) (all []analyze.BlockLine) {
	for _, text := range texts {
		if text != "" {
			all = append(all, analyze.BlockLine{Text: text})
		}
	}
	return all
}

package phrase

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// TypedSteps are steps whose blocks share named guards.
type TypedSteps struct {
	Rule        string // how to use the blocks, "" if they are plain commands
	Definitions string // shell code that has to precede them, "" if there is none
	Steps       []Step
}

// Typed prepares steps for a person.
func Typed(steps []Step) TypedSteps {
	t := TypedSteps{Steps: slices.Clone(steps)}
	sheet := &recovery.Sheet{}
	for i, s := range steps {
		t.Steps[i].sheet = sheet
		for _, group := range recovery.Blocks(s.Commands) {
			sheet.Block(group...)
		}
	}

	t.Rule = BlockAdvice(analyze.Gather(steps, func(s Step) []analyze.Command { return s.Commands }))
	if t.Definitions = sheet.Definitions(); t.Definitions != "" {
		t.Rule = "First paste this on each node. Never continue after a STOP or another error."
	}
	return t
}

// Block returns what a person pastes for a group of the step's commands. It needs the definitions if the step is from Typed.
func (s *Step) Block(group ...analyze.Command) string {
	if s.sheet == nil {
		return recovery.Pasted(group...)
	}

	text := s.sheet.Block(group...)
	if last := group[len(group)-1]; last.Later && last.Work != nil && last.Spec.Code.AsksJoined != "" {
		text += " &&\n" + last.Spec.Code.AsksJoined
	}
	return text
}

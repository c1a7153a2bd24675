package answer

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// parts divides a headline for the answer block.
func (h *headline) parts(c *analyze.Cluster) analyze.AnswerParts {
	parts := analyze.AnswerParts{Causes: h.causes, Options: h.options, Assumption: h.assumption, Referrals: h.title.Referrals}

	parts.ToClose = h.toClose
	parts.Decision = h.decision(c)
	if len(h.causes) == 0 && h.ifDown+h.stopClients+h.mayRun+h.otherCopy == "" {
		parts.Account = h.title.Account
	}

	parts.State, parts.First = allEnded(h.title.State), allEnded(h.title.First)

	// A precondition of the steps says what ifDown says.
	if h.do != "" {
		ifNoOther := prose.If(h.otherCopy != "", "If there is no better copy of the data, ")
		parts.Do = conditional(c, h.ifNotRunning, conditional(c, ifNoOther, h.do))
	}

	// Beside servers that run, Do may be a wait. It cannot end well before the fix, so the line has to ask for it.
	lead := prose.Either(slices.ContainsFunc(c.Nodes, isUp), "Fix this cause on ", "On ")
	parts.Fix = h.fix.Task()
	causeTask := prose.Either(parts.Fix != "", lead+h.fix.Node+": "+prose.Clause(parts.Fix), h.causeTask)
	causeTask = prose.If(len(h.serving) == 0, "%s", causeTask)           // otherwise mayRun has the fixes
	question := prose.Sentence(strings.TrimPrefix(h.question, "First ")) // its label says that
	first := lists.Map([]string{prose.If(h.otherCopy != "", "Look for %s.", h.otherCopy), causeTask, h.stopClients, question}, strings.TrimSpace)
	parts.First = append(parts.First, lists.Where(first, func(text string) bool { return text != "" })...)

	if h.laterTask != "" {
		parts.Later = []string{strings.TrimSpace(h.laterTask)}
	}
	parts.MayServe, parts.IfUp, parts.Serving = strings.TrimSpace(h.mayRun), h.ifUp, h.serving
	return parts
}

// allEnded ends the texts that are not empty.
func allEnded(texts []prose.Text) (ended []prose.Text) {
	for _, text := range texts {
		if text != "" {
			ended = append(ended, prose.Ended(text))
		}
	}
	return ended
}

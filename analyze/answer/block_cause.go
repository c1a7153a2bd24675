package answer

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/phrase"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// cause says what is the matter, the news first: the findings, and then how the servers ended or what they do now.
func cause(c *analyze.Cluster) []analyze.BlockLine {
	p := c.Answer.Parts

	// The headline says it, and the table of nodes says where.
	if isHealthy(c) && len(p.Causes)+len(untoldCauses(c)) == 0 {
		return nil
	}

	var found, circumstances []string
	for _, x := range p.Causes {
		if len(x.Findings) > 0 || x.IsNews {
			found = append(found, cited(x.Text, x.Findings))
		} else {
			circumstances = append(circumstances, x.Text)
		}
	}
	for _, t := range untoldCauses(c) {
		found = append(found, Title(c, &t)+".")
	}

	// The state calls the cluster healthy, which holds only until its next restart.
	if isHealthy(c) && slices.ContainsFunc(c.Findings, isRestartFault) {
		p.State = nil
	}
	state := lists.Where(p.State, func(text string) bool {
		return !slices.ContainsFunc(p.Causes, func(x analyze.CausePart) bool { return x.Text == text })
	})
	return lines(append(found, prose.Paragraph(slices.Concat(circumstances, state, []string{phrase.WroteLast(c)})...))...)
}

// cited ends a text with the IDs of the findings that it stands for.
func cited(text string, ids []string) string {
	ids = lists.Where(ids, func(id string) bool { return !strings.Contains(text, id) })
	if len(ids) == 0 {
		return text
	}
	return strings.TrimSuffix(text, ".") + " (" + strings.Join(ids, ", ") + ")."
}

// Title returns a finding in one line, with its nodes and its ID.
func Title(c *analyze.Cluster, t *phrase.Topic) string {
	nodes := phrase.Names(c, t.Nodes())
	return prose.If(nodes != "" && len(c.Nodes) > 1, "%s: ", nodes) + t.Title + " (" + t.ID + ")"
}

// isTold reports whether the block or a quoted line says what a finding does.
func isTold(c *analyze.Cluster, f analyze.Finding) bool {
	standsForIt := func(x analyze.CausePart) bool { return slices.Contains(x.Findings, f.ID) }
	statesItsRisk := func(never analyze.Command) bool { return never.Finding == f.ID }
	isQuoted := f.IsOfLog && len(c.Quotes) > 0

	return isQuoted || slices.ContainsFunc(c.Answer.Parts.Causes, standsForIt) || slices.ContainsFunc(c.Answer.Never, statesItsRisk)
}

// untoldCauses returns all errors and the decisive warnings. It starts with the errors about the data that the plan keeps or loses.
func untoldCauses(c *analyze.Cluster) []phrase.Topic {
	errors := lists.Where(c.Findings, func(f analyze.Finding) bool { return f.Severity == analyze.Error && !isTold(c, f) })
	decisive := lists.Where(errors, func(f analyze.Finding) bool { return f.Decisive })
	others := lists.Where(errors, func(f analyze.Finding) bool { return !f.Decisive })
	warnings := lists.Where(c.Findings, func(f analyze.Finding) bool { return f.Severity == analyze.Warning && f.Decisive && !isTold(c, f) })
	return phrase.Topics(slices.Concat(decisive, others, warnings))
}

// Warnings returns the warnings that a short page shows beside the block, and counts the others. Beside an error, it shows only
// those about data that the plan gives up.
func Warnings(c *analyze.Cluster) (shown []phrase.Topic, omitted int) {
	warnings := lists.Where(c.Findings, func(f analyze.Finding) bool { return f.Severity == analyze.Warning && !f.Decisive && !isTold(c, f) })
	isBesideError := slices.ContainsFunc(c.Findings, func(f analyze.Finding) bool {
		isFailedStart := f.Node == "" && f.Lead != ""
		return f.Severity == analyze.Error && !isFailedStart && !c.FromText
	})

	shown = phrase.Topics(lists.Where(warnings, func(f analyze.Finding) bool {
		isOfNoLine := c.FromText && len(f.Evidence) == 0
		return !isOfNoLine && (!isBesideError || isGivenUp(c, f.Node))
	}))
	return shown, len(phrase.Topics(warnings)) - len(shown)
}

// isGivenUp reports whether the answer's plan continues without the data of a node.
func isGivenUp(c *analyze.Cluster, node string) bool {
	if phrase.IsUndecided(&c.Answer) || len(c.Plans) == 0 {
		return false
	}
	fate := c.Plans[0].FateOf(node)
	return fate != "" && fate != analyze.FateKept
}

// Notes returns what limits the answer, and what has to be read before its steps. Unless all are wanted, it omits those that
// only matter for the commands.
func Notes(c *analyze.Cluster, all bool) []string {
	notes := lists.Map(c.Caveats, func(x analyze.Caveat) string { return x.Text })

	notices := phrase.StepNotices(c)
	if !all {
		notices = lists.Where(phrase.AnswerNotices(c), func(text string) bool { return text != UsualWayOut(c) })
	}

	for _, text := range notices {
		if !slices.ContainsFunc(c.Answer.Parts.Referrals, func(r analyze.Referral) bool { return r.Warning == text }) {
			notes = append(notes, text)
		}
	}
	return slices.Concat(lists.Distinct(notes, prose.Ended), keptDirectoryNotes(c), phrase.DatabaseUsage(c.Usage), outlook(c))
}

// outlook is for a healthy cluster. The page of an outage or of a recovery has more urgent things to say.
func outlook(c *analyze.Cluster) []string {
	if !isHealthy(c) || c.Incident != nil && c.Incident.Recovery != nil {
		return nil
	}

	verdict := "Nothing was found that would stop a start after a power cut."
	if len(c.Outlook) == 0 || hasError(c) || slices.ContainsFunc(c.Findings, isWarning) {
		return c.Outlook
	}
	return append([]string{verdict}, c.Outlook...)
}

func isWarning(f analyze.Finding) bool { return f.Severity == analyze.Warning }

// UsualWayOut returns what to do if a start hangs, unless the plan has its own advice, which is among the Notes.
func UsualWayOut(c *analyze.Cluster) string {
	if len(phrase.StepNotices(c)) == 0 {
		return ""
	}
	p := &c.Plans[0]
	return prose.If(p.Procedure.WayOut != p.WayOut, "%s", p.Procedure.WayOut)
}

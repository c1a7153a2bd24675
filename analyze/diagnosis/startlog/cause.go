package startlog

import (
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/catalogue"
)

// burstGap separates errors that have little to do with each other.
const burstGap = 10 * time.Minute

// endingCause returns the intervention that ended the attempt, or else its root cause.
func (a *Attempt) endingCause(clues []clue) (found *clue, probable bool) {
	line := a.lines[a.intervention]
	ending, ok := interventions[line.milestone]
	if !ok || ending.actor != a.EndedBy {
		if at := slices.IndexFunc(clues, func(c clue) bool { return c.milestone == daemonFailed && c.Answer.Cause != "" }); at >= 0 {
			return &clues[at], clues[at].Answer.Probable
		}
		return a.rootCause(clues)
	}
	if late := a.causeAfterScript(line, clues); late != nil {
		return late, false
	}

	// A time limit only ends a start that was stuck, and an ordinary kill of a serving server prevents no start.
	const usualSearch = 25 * time.Second
	found, probable = a.rootCause(slices.DeleteFunc(slices.Clone(clues), func(c clue) bool { return c.index >= a.intervention }))
	isStuck := a.Reached == Connecting && line.Time.Sub(a.lastAt[groupConnecting]) > usualSearch
	hasOwnCause := found != nil && found.isCertainCause() && !probable
	isConsequence := a.EndedBy == Manager && (isStuck || hasOwnCause)
	hadStarted := a.WasUp || a.seen[groupSkipped] && a.seen[clientsAccepted]
	if isConsequence || a.EndedBy == Signal && hadStarted {
		return found, probable
	}
	page := ending.page(a.Family)
	if strings.HasSuffix(line.Text, ": Resource temporarily unavailable") { // EAGAIN in fork(2) and execve(2)
		page = intervention{Manager, "thread-limit", "it reached a limit on processes", "Raise LimitNPROC and TasksMax of the unit."}.page(a.Family)
	}
	if a.isSymptom(line) {
		page.Title, page.Cause, page.Fix = "The start ended when "+page.Cause, "", ""
		page.Next = "Find the cause in the unit's journal, and remove it."
	}
	if line.milestone == unitCommandFailed {
		a.addErrorOfCommand(page, line)
	}
	return &clue{Quote: Quote{Text: line.Text, File: line.File, Offset: line.Offset, Time: line.Time, Answer: page}}, false
}

// causeAfterScript returns the error of a server that the log has only after the failure of its start script, or nil.
// A script may report first and print the server's log then, and people paste that log below the unit's status.
func (a *Attempt) causeAfterScript(ending Line, clues []clue) *clue {
	if ending.milestone != unitCommandFailed || a.seen[stopRequested] {
		return nil
	}

	found, probable := a.rootCause(slices.DeleteFunc(slices.Clone(clues), func(c clue) bool { return c.index <= a.intervention || c.milestone.isOfUnit() }))
	if found == nil || probable || found.Answer.Consequence || found.Answer.Unknown {
		return nil
	}

	// systemd ends a server that has got further, and what that logs afterwards is a consequence.
	wasLoggedBefore := !found.Time.IsZero() && !found.Time.After(ending.Time)
	if a.Reached > Launched && !wasLoggedBefore {
		return nil
	}

	earlier, _ := a.rootCause(slices.DeleteFunc(slices.Clone(clues), func(c clue) bool { return c.index >= a.intervention }))
	if earlier != nil && earlier.isCertainCause() {
		return nil
	}
	return found
}

// isSymptom reports whether systemd only reacted to a fault: a command failed with an error of its own, or a daemon that usually starts at once hung.
func (a *Attempt) isSymptom(ending Line) bool {
	switch ending.milestone {
	case unitCommandFailed:
		return a.Reached == Launched && slices.ContainsFunc(a.Unusual, func(q Quote) bool { return !strings.Contains(q.Text, " systemd[1]: ") })
	case unitTimedOut:
		return a.Family == "cowsql" && ending.Time.Sub(a.Start) > silenceGap
	}
	return false
}

// rootCause returns the line that best explains why the run ended or hangs, and whether it
// is only a probable cause.
func (a *Attempt) rootCause(clues []clue) (found *clue, probable bool) {
	gaveUp := !a.WasUp && a.EndedBy == "" && (a.State == Disconnected || a.State == Stopped)
	hasEnded := a.hasEnded() || a.IsBackup || gaveUp
	isDown := hasEnded || a.State == Disconnected
	isError := func(c clue) bool { return c.level == Error }
	isSpecific := func(c clue) bool { return isError(c) && !c.Answer.Consequence && !c.Answer.Unknown }
	// A server survives some errors, such as a missing plugin: those of "Probable cause" yield to later ones.
	failure := a.firstClue(clues,
		func(c clue) bool { return isError(c) && c.isCertainCause() && (hasEnded || c.Answer.Stages != 0) },
		func(c clue) bool { return isError(c) && c.Answer.IsFault && isDown },
		func(c clue) bool {
			return isSpecific(c) && (c.Answer.Stages != 0 || !c.Answer.Probable && isDown)
		},
		func(c clue) bool { return isSpecific(c) && hasEnded })
	stages := catalogue.Connecting | catalogue.Transferring
	if failure != nil {
		stages = failure.Answer.Stages
	} else if a.WasUp {
		stages = 0
	}
	inStage := func(c clue) bool {
		return c.Answer.Cause != "" && c.Answer.Stages&stages != 0 && c.Answer.Explains == ""
	}
	found = a.firstClue(clues,
		func(c clue) bool { return inStage(c) && c.isCertainCause() },
		func(c clue) bool { return inStage(c) && (failure != nil || a.State == Starting) })
	switch {
	case found != nil:
		isConfirmed := failure != nil && failure.Offset != found.Offset && failure.Answer.Title == found.Answer.Title
		if failure != nil {
			a.witnesses = append(a.witnesses, failure.Offset)
		}
		if deeper := a.firstClue(clues, func(c clue) bool { return c.Answer.Explains == found.Answer.ID }); deeper != nil {
			a.witnesses = append(a.witnesses, found.Offset)
			return deeper, false
		}
		return found, found.Answer.Probable && !isConfirmed
	case failure != nil:
		return failure, failure.Answer.Probable
	case !hasEnded: // a daemon that waits may say for what
		found = a.firstClue(clues, func(c clue) bool { return c.milestone == leaderAwaited && c.Answer.Cause != "" && c.level != Error })
		return found, found != nil
	}
	// Only consequences were logged as errors.
	found = a.firstClue(clues,
		func(c clue) bool { return c.level == Warning && c.isCertainCause() && !a.WasUp },
		isError)
	if found != nil && found.Answer.Consequence && !a.WasUp {
		if cause := a.firstClue(clues, clue.explainsFailedStart); cause != nil {
			return cause, true
		}
	}
	return found, found != nil && found.level == Warning
}

// lastBurst returns the clues after the last long pause. The first lines of an excerpt may have no time, which shows no pause.
func lastBurst(clues []clue) []clue {
	for i := len(clues) - 1; i > 0; i-- {
		if at := clues[i-1].Time; !at.IsZero() && clues[len(clues)-1].Time.Sub(at) > burstGap {
			return clues[i:]
		}
	}
	return clues
}

// firstClue returns the first clue that passes the first test that any passes, unless
// another line of the run refutes it.
func (a *Attempt) firstClue(clues []clue, tests ...func(clue) bool) *clue {
	refuted := map[string]bool{}
	for _, test := range tests {
		for i, c := range clues {
			if refuted[c.Answer.Title] || !test(c) {
				continue
			}
			if !a.refutes(c.Answer) {
				return &clues[i]
			}
			refuted[c.Answer.Title] = true
		}
	}
	return nil
}

func (a *Attempt) refutes(page *catalogue.Page) bool {
	if !page.CanBeRefuted() {
		return false
	}
	at := slices.IndexFunc(a.lines, func(l Line) bool { return page.RefutedBy(l.Text) })
	if at >= 0 && !slices.Contains(a.witnesses, a.lines[at].Offset) {
		a.witnesses = append(a.witnesses, a.lines[at].Offset)
	}
	return at >= 0
}

func (c clue) isCertainCause() bool { return c.Answer.Cause != "" && !c.Answer.Probable }

// explainsFailedStart reports whether the line's page names why a start fails. The line need not call itself an error:
// a server prints no level before it has opened its log. A server starts despite an error that persists.
func (c clue) explainsFailedStart() bool {
	page := c.Answer
	if page == nil || page.Persists || isCalledNote([]byte(c.Text)) {
		return false
	}
	return page.IsFault || c.isCertainCause()
}

func (c clue) redacted() *Quote {
	c.Text = Redact(c.Text)
	return &c.Quote
}

func (c clue) cause(probable bool) *Cause {
	return &Cause{Quote: *c.redacted(), Clause: c.Answer.Cause, Fix: c.Answer.Fix, Probable: probable}
}

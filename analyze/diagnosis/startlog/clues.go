package startlog

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/catalogue"
	"github.com/lastwrite/lastwrite/parse/logs/logline"
)

// A clue is a line that may explain a failure.
type clue struct {
	Quote
	level     Level
	milestone milestone
	index     int // among the lines of the attempt
}

// variablePart matches process IDs, times, positions and UUIDs, but not error numbers.
var variablePart = regexp.MustCompile(`[0-9][0-9a-f:.-]{3,}`)

// stackFrame matches a line of the stack trace of a Go program.
var stackFrame = regexp.MustCompile(`\.go:\d+ \+0x`)

// messageShape returns what two occurrences of a message have in common.
func messageShape(line string) string { return variablePart.ReplaceAllString(withoutPrefix(line), "#") }

func (l Line) level() Level {
	if l.milestone == processFailed || l.milestone == daemonFailed || l.milestone >= unitTimedOut {
		return Error
	}
	return levelOf(lines.Look([]byte(l.Text)))
}

// failedRecovery is the message of galera_recovery that precedes the log of the server.
const failedRecovery = "WSREP: Failed to start mysqld for wsrep recovery"

// withoutWrapper returns the server's own first line, which galera_recovery appends to its report of a failure, and the error of a program that
// Percona's server relays.
func (l Line) withoutWrapper() Line {
	if strings.Contains(l.Text, "[WSREP-SST] ") {
		if relayed := relayedLine.FindStringSubmatch(l.Text); relayed != nil {
			l.Text = relayed[1]
		}
	}
	before, inner, _ := strings.Cut(l.Text, failedRecovery+": '")
	if len(inner) > 1 {
		l.Text, l.milestone = before+inner, noMilestone
	}
	return l
}

// routineMessages returns the shapes of the warnings and errors of the last good start, if other attempts follow it.
func (h *History) routineMessages() map[string]bool {
	routine := map[string]bool{}
	if good := h.Served(); good != nil && good != h.Last() {
		for _, line := range good.lines[:good.servedAt] {
			if line.milestone == noMilestone && line.level() != Note {
				routine[messageShape(line.Text)] = true
			}
		}
	}
	return routine
}

// findClues returns the warnings and errors of the attempt, and the notes that name a cause. Answer is nil where no page explains them.
func (a *Attempt) findClues(cache *catalogue.Cache, routine map[string]bool) (clues []clue) {
	for i, line := range a.lines {
		quote := Quote{Text: line.Text, File: line.File, Offset: line.Offset, Time: line.Time}
		line = line.withoutWrapper()
		c := clue{quote, line.level(), line.milestone, i}
		timeLength := datePrefix(line.Text, logline.FirstStamp([]byte(line.Text)))
		if page := signalPage(a.Family, line); page != nil {
			c.Answer, c.level = page, Error
		} else if found := cache.Find(line.Text, timeLength); len(found) > 0 {
			c.Answer = found[max(0, slices.IndexFunc(found, func(p *catalogue.Page) bool { return p.Family == a.Family }))]
		} else if strings.Contains(line.Text, " [ERROR] ") || line.milestone == daemonFailed { // it says more than the "Aborting" after it
			c.Answer = unknownError(cmp.Or(a.Family, "galera"))
		}
		page := cmp.Or(c.Answer, &catalogue.Page{})
		mayEndCommand := a.seen[unitCommandFailed] && c.level == Note && page.Cause != "" && page.Stages == 0
		if mayEndCommand && !told.In(lines.Look([]byte(line.Text))) { // programs such as chown print no level
			c.level = Error
		}
		switch {
		case page.Normal, isListing([]byte(line.Text)), c.level != Note && stackFrame.MatchString(line.Text), c.Answer == nil && !hasHeader.MatchString(line.Text):
		case c.level == Note && page.Cause == "" && line.milestone != nonPrimaryView && !c.explainsFailedStart():
		case page.Stages == 0 && len(routine) > 0 && routine[messageShape(line.Text)]: // a good start may have skipped a stage
		default:
			clues = append(clues, c)
		}
	}
	return clues
}

// diagnose sets the causes.
func (a *Attempt) diagnose(cache *catalogue.Cache, routine map[string]bool) {
	all := a.findClues(cache, routine)
	if a.mayHaveServed() && !a.IsBackup {
		a.findJoinFailures(all)
	}
	all = slices.DeleteFunc(all, func(c clue) bool { return c.index < a.cluesFrom })
	if at := slices.IndexFunc(all, func(c clue) bool { return c.milestone == startAborted }); at > 0 {
		all = all[:at+1] // later errors are effects of the shutdown
	}
	if a.Reached == Served || a.WasUp {
		all = lastBurst(all)
	}
	demoteCleanup(all)
	explained := slices.DeleteFunc(slices.Clone(all), func(c clue) bool {
		return c.Answer == nil || c.Answer.Unknown && c.level != Error || c.Answer.ID == unknownNote
	})
	switch {
	case a.State == Running, a.State == UnknownState, a.WasUp && (a.State == Stopping || a.State == Stopped):
		return
	case a.State == NonPrimary:
		a.findNewErrors(routine)
		if c := a.firstClue(explained, func(c clue) bool { return c.milestone == nonPrimaryView }); c != nil {
			a.Error = c.redacted()
		}
		return
	case !a.WasUp:
		a.Unusual = unusualLines(all)
	}
	a.findNewErrors(routine)
	found, probable := a.endingCause(withoutWrappers(explained))
	if found == nil {
		return
	}
	if behind := a.underlying(found, explained); behind != nil {
		a.witnesses = append(a.witnesses, found.Offset)
		found, probable = behind, true
	}
	found = a.firstTransferError(found, all)
	a.Error = found.redacted()
	if found.Answer.Cause != "" {
		a.Cause = found.cause(probable)
	}
	if a.IsBackup {
		a.State = Failed
	}
}

// findJoinFailures records the first certain cause after each request for a transfer.
func (a *Attempt) findJoinFailures(clues []clue) {
	const kept = 8
	a.findDonorErrors(clues, kept)

	clues, side := slices.Clone(clues), a.ownSide()
	for i, c := range clues {
		clues[i] = c.asTransferError(side).asRefusal()
	}
	clues = slices.DeleteFunc(clues, func(c clue) bool {
		showsNoFailure := c.level == Note && isPlainNote(c.Text)
		return c.Answer == nil || c.Answer.Stages == 0 || a.isOfOwnJoin(c) || showsNoFailure
	})

	for end := len(a.lines); len(clues) > 0 && len(a.JoinFailures) < kept; {
		start := end - 1
		for start > 0 && a.lines[start].milestone != transferRequested && a.lines[start].milestone != transferCompleted {
			start--
		}
		at, _ := slices.BinarySearchFunc(clues, start, func(c clue, index int) int { return c.index - index })
		if first := a.firstClue(clues[at:], clue.isCertainCause); first != nil {
			a.JoinFailures = append(a.JoinFailures, first.cause(false))
			if end == len(a.lines) && first.Client() == "" { // that host may be no member
				a.PeerCause = first.cause(false)
			}
			slices.Reverse(clues[at:]) // a refused handshake repeats without any request
			if last := a.firstClue(clues[at:], clue.isCertainCause); !last.Time.Equal(a.JoinFailures[len(a.JoinFailures)-1].Time) {
				a.JoinFailures = append(a.JoinFailures, last.cause(false))
			}
		}
		clues, end = clues[:at], start
	}
}

// isOfOwnJoin reports whether a clue is from before the server first served. An excerpt may begin while the server
// is up, and show that only later.
func (a *Attempt) isOfOwnJoin(c clue) bool {
	showsJoin := !a.Start.IsZero() || a.seen[groupConnecting] || a.seen[joinerEntered] || a.seen[stateReceived]
	return c.index < a.servedAt && showsJoin
}

// isPlainNote reports whether a note only states a fact, such as an address. That can explain a failure, but shows none.
func isPlainNote(text string) bool {
	line := []byte(text)
	return isCalledNote(line) && !wrong.In(lines.Look(line)) && !grave.Match(line)
}

// unusualLines selects the three clues that say most, in the order of the log.
func unusualLines(clues []clue) (quotes []Quote) {
	const quoted = 3
	end := slices.IndexFunc(clues, func(c clue) bool {
		return c.milestone == processFailed && c.Answer != nil && c.Answer.HasStage("transfer")
	})
	rank := func(c clue) int {
		switch {
		case c.milestone.isOfUnit() || strings.Contains(c.Text, " systemd[1]: "):
			return 3
		case c.Answer != nil && c.Answer.Consequence && c.milestone != daemonFailed, c.milestone == startupWarning:
			return 2
		case end >= 0 && c.index >= clues[end].index: // the cleanup after a failed transfer
			return 2
		case c.level != Error && c.Text != (Line{Text: c.Text}).withoutWrapper().Text: // usually routine
			return 2
		case c.level != Error:
			return 1
		}
		return 0
	}
	order := func(c clue) int { // among warnings, those about the join come first
		if c.level == Warning && c.Answer != nil && c.Answer.Stages != 0 {
			return 2*rank(c) - 1
		}
		return 2 * rank(c)
	}
	var chosen []clue
	seen := map[string]bool{}
	for _, c := range slices.SortedStableFunc(slices.Values(clues), func(a, b clue) int { return order(a) - order(b) }) {
		if len(chosen) == quoted || len(chosen) > 0 && rank(c) >= 2 && rank(chosen[0]) == 0 {
			break
		}
		if shape := messageShape(c.Text); c.level != Note && c.milestone != startupWarning && !seen[shape] {
			seen[shape], chosen = true, append(chosen, c)
		}
	}
	slices.SortFunc(chosen, func(a, b clue) int { return a.index - b.index })
	for _, c := range chosen {
		quotes = append(quotes, *c.redacted())
	}
	return quotes
}

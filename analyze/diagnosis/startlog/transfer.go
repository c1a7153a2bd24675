package startlog

import (
	"regexp"
	"slices"
)

// A failed SST has three parts in a log: the errors of the programs that the script runs, the script's own report, and its cleanup.
var (
	scriptLine = regexp.MustCompile(`WSREP_SST: \[|\[WSREP-SST\] `)
	// cleanupLine begins the exit handlers of the scripts wsrep_sst_*.
	cleanupLine = regexp.MustCompile(`Cleanup after exit with status|Removing \S+ file due to signal`)
	// bannerLine frames a message of Percona's script.
	bannerLine = regexp.MustCompile(`\] \*{10}|\] Line \d+`)
	// relayedLine is the error of a program, which Percona's server logs as a note of the script.
	relayedLine = regexp.MustCompile(`\[Note\] \[MY-\d+\] \[WSREP-SST\] +(\S*[mx]bstream: .*|.{0,20}socat\[\d+\] E .*)`)
)

// demoteCleanup makes consequences of the banners of an SST script, and of what it reports while it cleans up.
func demoteCleanup(clues []clue) {
	isCleaningUp := false
	for i, c := range clues {
		if c.Answer == nil || c.Answer.Cause != "" || !scriptLine.MatchString(c.Text) {
			continue
		}
		isCleaningUp = isCleaningUp || cleanupLine.MatchString(c.Text)
		if isCleaningUp || bannerLine.MatchString(c.Text) {
			page := *c.Answer
			page.IsFault, page.Consequence = false, true
			clues[i].Answer = &page
		}
	}
}

// firstTransferError returns the first error of the programs of an SST, known or not, if failure only says that the transfer failed. Otherwise it
// returns failure.
func (a *Attempt) firstTransferError(failure *clue, clues []clue) *clue {
	launch := slices.IndexFunc(a.lines, func(l Line) bool { return l.milestone == joinerEntered || scriptLine.MatchString(l.Text) })
	if launch < 0 || a.WasUp || !failure.Answer.IsSymptom() || !failure.Answer.HasStage("transfer") {
		return failure
	}
	for _, c := range clues {
		if c.index >= failure.index || cleanupLine.MatchString(c.Text) {
			break
		}
		isOfTransfer := scriptLine.MatchString(c.Text) || !hasLevel(c.Text) && beginsMessage(c.Text) && !c.milestone.isOfUnit()
		if c.index > launch && c.level == Error && isOfTransfer && !bannerLine.MatchString(c.Text) {
			a.witnesses = append(a.witnesses, failure.Offset)
			c.Answer = failure.Answer
			return &c
		}
	}
	return failure
}

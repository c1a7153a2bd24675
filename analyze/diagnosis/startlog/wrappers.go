package startlog

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/catalogue"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// Entrypoints and units report that a program has failed. The reason is in that program's own line, before or after theirs.

// isReason reports whether a clue says more than the line of a wrapper.
func (c clue) isReason() bool {
	return c.level == Error && !c.Answer.IsWrapper && !c.Answer.Consequence && !c.milestone.isOfUnit()
}

// withoutWrappers drops the lines of wrappers, if another line has the reason.
func withoutWrappers(clues []clue) []clue {
	if !slices.ContainsFunc(clues, clue.isReason) {
		return clues
	}
	return lists.Where(clues, func(c clue) bool { return !c.Answer.IsWrapper })
}

// unwrap replaces the line of a wrapper by the first error near it, in the same start.
func (l *Log) unwrap(d *Diagnosis) {
	const reach = 30 // lines
	if !d.Quote.Answer.IsWrapper {
		return
	}

	all := bytes.Split(bytes.TrimSuffix(l.tail, []byte("\n")), []byte("\n"))
	at := len(all) - 1 - int(l.Lines-d.Line)
	if at < 0 || at >= len(all) {
		return
	}

	// An error before the first line of this start belongs to an earlier one.
	first := at
	for first > max(0, at-reach) && !milestoneOf(all[first]).isStart() && !bytes.Contains(all[first-1], []byte("Entrypoint script for")) {
		first--
	}

	for i := first; i < min(len(all), at+reach); i++ {
		line := bytes.TrimRight(all[i][:min(len(all[i]), maxEvent)], "\r")
		page := pageOfError(line, d.Family)
		if page == nil {
			continue
		}

		if c := (clue{Quote: Quote{Text: string(line), Answer: page}, level: Error, milestone: milestoneOf(line)}); c.isReason() {
			d.Quote, d.Line, d.Cause = c.redacted(), d.Line+int64(i-at), nil
			return
		}
	}
}

var (
	journalProgram = regexp.MustCompile(`(?:^| )([\w.@-]+)\[\d+\]: +(\S.*)`)
	// ownProgram matches systemd, the servers, and the helpers of a state transfer.
	ownProgram = regexp.MustCompile(`^(?:systemd.*|mariadbd|mysqld|searchd|incusd|lxd.*|rsyncd|.*wsrep.sst.*|kernel|sshd.*)$`)
)

// addErrorOfCommand completes the page about a failed command of the unit.
func (a *Attempt) addErrorOfCommand(page *catalogue.Page, ending Line) {
	switch printed := a.errorOfCommand(ending); {
	case printed == "":
	case page.Cause != "":
		page.Cause += ", and " + printed
	default:
		page.Title += ", and " + printed
	}
}

// errorOfCommand quotes, as a clause, the first error that another program than the server printed when a command of the unit failed.
// It is "" if there is none. The journal does not keep the order of the lines of different processes.
func (a *Attempt) errorOfCommand(ending Line) string {
	const before, after = 10 * time.Second, 2 * time.Second
	for _, line := range a.lines {
		parts := journalProgram.FindStringSubmatch(line.Text)
		isNear := ending.Time.Sub(line.Time) <= before && line.Time.Sub(ending.Time) <= after
		if parts == nil || !isNear || ownProgram.MatchString(parts[1]) {
			continue
		}

		if line.level() == Error || line.level() == Note && !isPlainNote(line.Text) && grave.MatchString(parts[2]) {
			a.witnesses = append(a.witnesses, line.Offset)
			return fmt.Sprintf("%s printed \"%s\"", parts[1], (&Quote{Text: Redact(line.Text)}).Message())
		}
	}
	return ""
}

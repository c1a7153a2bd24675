package startlog

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/catalogue"
	"github.com/lastwrite/lastwrite/kit/sieve"
	"github.com/lastwrite/lastwrite/parse/logs/logline"
)

// The words of a line only select what is looked up in the body of a long log. At its end, and so in any short text, the catalogue decides.

var (
	noteLines sieve.Set
	// The arbitrator and Bitnami's entrypoint have levels of their own.
	_ = noteLines.Rule(noteForm + `| INFO: | INFO +==> `)
)

// isCalledNote is for any line: told is tested only in lines that have a word for an error.
func isCalledNote(line []byte) bool { return !noteLines.Look(line).None() }

// levelWith returns the level of a line that a page explains. Many messages have no level and no word for an error,
// above all when people quote them. A server's own "Note" stands.
func levelWith(page *catalogue.Page, line []byte) Level {
	level := levelOf(lines.Look(line))
	isFailure := page.IsFault || page.Cause != "" || page.Persists
	if level == Note && isFailure && !isCalledNote(line) {
		return Warning
	}
	return level
}

// ReportsFailure reports whether a page explains a line as a failure, and not only as the consequence of another one.
func ReportsFailure(line []byte) bool {
	line = line[:min(len(line), maxEvent)]
	if isListing(line) {
		return false
	}
	return slices.ContainsFunc(catalogue.FindIn("", string(line)), func(page *catalogue.Page) bool {
		return !page.Unknown && !page.Consequence && !page.Normal && levelWith(page, line) != Note
	})
}

// maxRemarkLines is the length up to which a text without a start is an excerpt that the user chose, and not a log.
const maxRemarkLines = 100

// addRemark completes a diagnosis that has no line.
func (l *Log) addRemark(d *Diagnosis) {
	if d.Remark = l.remark(); d.Remark != nil {
		d.Family = cmp.Or(d.Family, familyOfPage(d.Remark.Text, d.Remark.Answer))
	}
}

// remark returns the line of an excerpt that a page explains, nil if there is none. It is the last one, but a
// line that is not normal outranks one that is, and one with a cause outranks all.
func (l *Log) remark() (found *Event) {
	isLogOfRun := l.Lines > 1 && slices.ContainsFunc(l.Events, func(e Event) bool { return e.isStart })
	if l.Lines > maxRemarkLines || isLogOfRun {
		return nil
	}

	var number int64
	for line := range (logline.Chunk{Text: l.tail}).Lines(&number, nil) {
		text := line.Text[:min(len(line.Text), maxEvent)]
		pages := catalogue.FindWhole(string(text))
		if len(pages) == 0 || pages[0].Unknown || isListing(text) || isNoteInParagraph(text) {
			continue
		}
		if found != nil && remarkRank(pages[0]) < remarkRank(found.Answer) {
			continue
		}

		// A later success has cured an error, or shows that it did not matter.
		e := &Event{Line: number, Lines: 1, Time: logline.DatedStamp(text).Second(), Text: string(bytes.TrimSpace(text)), Answer: pages[0]}
		if levelWith(e.Answer, text) == Note || e.Answer.Normal || !l.isSuperseded(e) {
			found = e
		}
	}

	if found != nil {
		found.Text = Redact(found.Text)
	}
	return found
}

// isNoteInParagraph reports whether a note follows more text than any prefix of a log. A quote of that line would show the reporter's words.
func isNoteInParagraph(line []byte) bool {
	const longestPrefix = 200
	return bytes.Index(line, []byte("[Note] ")) > longestPrefix
}

func remarkRank(page *catalogue.Page) int {
	switch {
	case page.Normal:
		return 0
	case page.Cause == "" || page.Probable:
		return 1
	}
	return 2
}

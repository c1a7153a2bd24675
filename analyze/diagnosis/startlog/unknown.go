package startlog

import (
	"bytes"
	"regexp"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/catalogue"
)

// unknownError returns the answer to an error that no page explains.
func unknownError(family string) *catalogue.Page {
	return &catalogue.Page{
		Family: family, Unknown: true,
		Title:   "lastwrite does not know this error",
		Meaning: "The line reports an error, and no page explains it.",
		Data:    "not known from this line.",
		Next:    "Remove the cause if this line names one. The first error since the last start usually explains the later ones.",
	}
}

// programLine matches what a program printed, unlike a sentence: a time before a message, a level near its beginning, or a short prefix in lower case.
var programLine = regexp.MustCompile(`^.{0,40}(?:\d:\d\d:\d\d.{12}|\[(?i:error|fatal)\]|\bl(?:eve|v)l=)|` +
	`^\W*(?:Error|ERROR|EROR|FATAL|CRIT\w*)\b[^:]{0,20}[:\[]|` +
	`^\W*(?:[a-z/][^\s:]*(?: [^\s:]+){0,2}|Failed [^:]{1,80}): \S`)

// unknownNote is the ID of each family's catch-all page for notes.
const unknownNote = "unknown-note"

// errorLevel matches the level of an error as programs print it: as a field, or as a label before a message.
var errorLevel = regexp.MustCompile(`\[(?i:error|fatal)\]|\bl(?:eve|v)l"?[=:] ?"?(?i:err?or|fatal|crit)|\b[EF]\d{4} \d\d:|` +
	`(?:^[\s>\x60]*|[\d\]:|]\s+)(?:(?:ERR?OR|FATAL|CRIT\w*)\b.{4}|(?:[Ee]rror|panic|[a-z]\S* failed|Failed [^:]{1,80}): +\S)`)

// statesError reports whether a line with a catch-all page is an error. A word such as "failed" does not make it one:
// headings, sentences and debug messages have those too.
func statesError(line []byte, page *catalogue.Page) bool {
	return page.ID != unknownNote && (bytes.Contains(line, []byte("[ERROR]")) || errorLevel.Match(line))
}

// QuoteLastError returns the diagnosis of a text in which no page explains a failure: its last line that
// reports an error, preferably one with a page. Quote is nil if there is none, or if a start or a success follows it.
func (l *Log) QuoteLastError() *Diagnosis {
	d := &Diagnosis{Run: l.Run, Family: l.Run.Family, StateLine: l.stateLine}
	number := l.Lines - int64(bytes.Count(bytes.TrimSuffix(l.tail, []byte("\n")), []byte("\n")))
	for line := range bytes.Lines(l.tail) {
		line = bytes.TrimRight(line[:min(len(line), maxEvent)], "\r\n")
		hasKnownError := d.Quote != nil && !d.Quote.Answer.Unknown
		if milestoneOf(line).supersedesErrors() {
			d.Quote = nil
		} else if page := pageOfError(line, d.Family); page != nil && (!page.Unknown || !hasKnownError) {
			d.Quote, d.Line = clue{Quote: Quote{Text: string(line), Answer: page}}.redacted(), number
		}
		number++
	}

	if d.Quote == nil {
		l.addRemark(d)
	}
	return d
}

// pageOfError returns the page of a line that reports an error, known or not, and nil for any other line.
func pageOfError(line []byte, family string) *catalogue.Page {
	if levelOf(lines.Look(line)) != Error || !programLine.Match(line) || isListing(line) || isNormalLine(string(line)) {
		return nil
	}

	if found := catalogue.FindWhole(string(line)); len(found) > 0 && !found[0].Unknown {
		return found[0]
	}
	if page := unknownError(family); statesError(line, page) {
		return page
	}
	return nil
}

// isNormalLine reports whether healthy servers print a line, although it reads like an error.
func isNormalLine(line string) bool {
	found := catalogue.Find(line)
	return len(found) > 0 && (found[0].Normal || found[0].ID == unknownNote)
}

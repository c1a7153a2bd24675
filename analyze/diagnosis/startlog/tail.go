package startlog

import (
	"io"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/parse/logs/loghistory"
	"github.com/lastwrite/lastwrite/parse/logs/logline"
)

// A Line is a line of a log.
type Line struct {
	File   string    `json:"file"`
	Offset int64     `json:"offset"`
	Time   time.Time `json:"time,omitzero"` // as printed, here or in a line before
	Text   string    `json:"text,omitempty"`
	Begins bool      `json:"begins,omitempty"` // in an excerpt: an attempt starts with this line, whose text was not kept

	milestone milestone
}

// HasMilestone reports whether any line shows the state of a server.
func HasMilestone(lines []Line) bool {
	return slices.ContainsFunc(lines, func(l Line) bool { return l.milestone != noMilestone })
}

// Limits of the search for the last start that served.
const (
	maxFailedBytes = 8 << 20 // of failed starts: several hundred
	// maxDecodedBytes ends it in compressed files, which would be decoded a second time. A server can run for years.
	maxDecodedBytes = 16 << 20
	// maxDecodedLines is how many milestones of one such file are held, from its end.
	maxDecodedLines = 20_000
)

// ReadLines returns the lines at the end of a log, oldest first, back to the last start that served. Before the tail it keeps only the
// latest milestone of each kind in each attempt, and reports of corruption.
func ReadLines(file string, r io.ReaderAt, size int64) ([]Line, error) {
	var t tail
	err := t.readAtRandom(file, r, size)
	return t.lines(), err
}

// ReadEnd is ReadLines for a log of several parts. The history records those that cannot be read.
func ReadEnd(history *loghistory.History, log loghistory.Log) []Line {
	var t tail
	for _, part := range slices.Backward(log.Parts) {
		isRead := history.ReadPart(part,
			func(r io.ReaderAt, size int64) error { return t.readAtRandom(part.Name, r, size) },
			func(r io.Reader) error { return t.readInOrder(part.Name, r) })
		if !isRead || t.isComplete || t.decoded > maxDecodedBytes {
			break
		}
	}
	return t.lines()
}

// A tail collects the lines of a log from its end.
type tail struct {
	kept                []Line // the last first
	seen                [milestoneCount]bool
	hasStart, hasServed bool
	isComplete          bool
	corruptions         int // reports that were kept from before the tail

	following int64 // bytes in the parts that were read
	decoded   int64 // of those, the ones that had to be read in order
}

func (t *tail) lines() []Line {
	slices.Reverse(t.kept)
	setTimes(t.kept)
	return t.kept
}

// prepend takes the line before those that it has, and reports whether it needs more. size is that of the line's file.
func (t *tail) prepend(file string, line logline.Line, size int64) bool {
	text := line.Text[:min(len(line.Text), maxEvent)]
	distance := t.following + size - line.Offset
	m, inTail := milestoneOf(text), distance <= logline.TailSize
	isCorruption := !inTail && t.corruptions < maxCorruptions && (reportsCorruption(text) || t.needsRetry(text))
	if isCorruption {
		t.corruptions++
	}
	if inTail || isCorruption || m != noMilestone && !t.seen[m] {
		t.kept = append(t.kept, Line{File: file, Offset: line.Offset, Text: string(text), milestone: m})
	}

	t.seen[m] = true
	t.hasServed = t.hasServed || m == nodeSynced || m == unitReady
	if m.isStart() {
		t.hasServed = t.hasServed || t.seen[clientsAccepted] && !t.seen[groupConnecting]
		t.seen, t.hasStart = [milestoneCount]bool{}, true
	}

	t.isComplete = !inTail && (t.hasServed || t.hasStart && distance >= maxFailedBytes)
	return !t.isComplete
}

// needsRetry reports whether a line names the page for the report that was kept last.
func (t *tail) needsRetry(text []byte) bool {
	return len(t.kept) > 0 && backupRetry.In(milestoneLines.Look(text)) && abandonedFile.MatchString(t.kept[len(t.kept)-1].Text)
}

// candidates returns the lines of a chunk that prepend may keep.
func (t *tail) candidates(c logline.Chunk) []logline.Line {
	skip := milestoneLines.Skip
	if c.IsTail && t.following < logline.TailSize {
		skip = nil
	}
	return slices.DeleteFunc(slices.Collect(c.Lines(nil, skip)), func(line logline.Line) bool { return len(line.Text) == 0 })
}

func (t *tail) readAtRandom(file string, r io.ReaderAt, size int64) error {
	err := logline.Backward(r, size, func(c logline.Chunk) bool {
		for _, line := range slices.Backward(t.candidates(c)) {
			if !t.prepend(file, line, size) {
				return false
			}
		}
		return true
	})
	t.following += size
	return err
}

func (t *tail) readInOrder(file string, r io.Reader) error {
	var lines []logline.Line
	var size int64
	err := logline.Forward(r, func(c logline.Chunk) {
		if !c.IsTail && len(lines) > 2*maxDecodedLines {
			lines = slices.Delete(lines, 0, len(lines)-maxDecodedLines)
		}
		for _, line := range t.candidates(c) {
			line.Text = slices.Clone(line.Text[:min(len(line.Text), maxEvent)])
			lines = append(lines, line)
		}
		size = c.Offset + int64(len(c.Text))
	})

	for _, line := range slices.Backward(lines) {
		if !t.prepend(file, line, size) {
			break
		}
	}
	t.following += size
	t.decoded += size
	return err
}

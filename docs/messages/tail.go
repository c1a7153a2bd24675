package messages

import (
	"bytes"
	"io"
	"slices"
)

const (
	tailSize  = 512 << 10 // bytes at the end of a log in which every line counts
	blockSize = 64 << 10  // bytes that are read at once
)

// A logLine is a line of the last run.
type logLine struct {
	text      string
	offset    int64
	milestone milestone
}

// lastRunLines returns the lines since the last start, oldest first. Before the tail it
// keeps only the latest milestone of each kind, and reads only until the server is known
// to have been up.
func lastRunLines(r io.ReaderAt, size int64) ([]logLine, error) {
	var kept []logLine
	var seen [milestoneCount]bool
	end := size
	err := linesBackwards(r, size, func(line []byte, offset int64) bool {
		m := milestoneOf(line)
		inTail := end-offset <= tailSize
		if inTail || m != noMilestone && !seen[m] {
			kept = append(kept, logLine{string(line), offset, m})
		}
		seen[m] = true
		if m == processStarted && isPositionQuery(seen) {
			kept, seen, end = nil, [milestoneCount]bool{}, offset
			return true
		}
		return m != processStarted && (inTail || !seen[nodeSynced])
	})
	slices.Reverse(kept)
	return kept, err
}

// isPositionQuery reports whether a run with these milestones was one of --wsrep-recover,
// which operators run after the start that failed.
func isPositionQuery(seen [milestoneCount]bool) bool {
	hasFailed := seen[startAborted] || seen[processFailed]
	return seen[positionRecovered] && !seen[groupConnecting] && !seen[clientsAccepted] && !hasFailed
}

// linesBackwards passes the first maxEvent bytes of each line to visit, the last line
// first, until it returns false. Zeros, which a power loss leaves, end a line too.
func linesBackwards(r io.ReaderAt, size int64, visit func(line []byte, offset int64) bool) error {
	buffer := make([]byte, blockSize+maxEvent)
	var partial []byte // the start of the line that the block before ends in
	for end := size; end > 0; {
		start := max(0, end-blockSize)
		block := buffer[:end-start]
		if n, err := r.ReadAt(block, start); n < len(block) {
			return err
		}
		block = append(block, partial...)
		for {
			at := bytes.LastIndexByte(block, '\n') + 1
			if at == 0 && start > 0 {
				break
			}
			line := bytes.TrimRight(block[at:], "\r\x00")
			zeros := bytes.LastIndexByte(line, 0) + 1
			line = line[zeros:]
			if len(line) > 0 && !visit(line[:min(len(line), maxEvent)], start+int64(at+zeros)) || at == 0 {
				return nil
			}
			block = block[:at-1]
		}
		block = bytes.TrimLeft(block, "\x00")
		partial = append(partial[:0], block[:min(len(block), maxEvent)]...)
		end = start
	}
	return nil
}

// A tailWriter keeps at least the last tailSize bytes of a stream.
type tailWriter struct{ kept []byte }

func (w *tailWriter) Write(p []byte) (int, error) {
	if len(w.kept) > 8*tailSize {
		w.kept = append(w.kept[:0], w.kept[len(w.kept)-tailSize:]...)
	}
	w.kept = append(w.kept, p...)
	return len(p), nil
}

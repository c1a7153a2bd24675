package serverlog

import (
	"bytes"
	"errors"
	"io"

	"github.com/lastwrite/lastwrite/internal/sieve"
)

const (
	chunkSize  = 256 << 10
	headSize   = 4 << 20 // bytes at the start of a log in which every line is parsed
	tailChunks = 2       // at the end of a log, in which every line is parsed
	lineBudget = 50_000  // lines of Galera and InnoDB that are parsed before only lasting ones are
)

// lasting matches the lines whose effect outlives any number of later ones: how each run
// began and ended, what it wrote outside the cluster, and what replaced or spoiled its data.
var (
	lasting sieve.Set

	_ = lasting.Rule(oneOf([]string{
		"Starting MariaDB", ") starting as process", ": ready for connections", "; transaction id ", ".sock'  port: 0 ",
		": Normal shutdown", "Received SHUTDOWN", ": Shutdown complete", "mysqld got signal", "mariadbd got signal", "[ERROR] Aborting", "No space left on",
		"Recovered position", "Found saved state", "new group from scratch", "bootstrapping new group", "promote to primary",
		"connected to cluster at", "New COMPONENT: ", "Synchronized with group", "-> CLOSED (TO: ",
		"Running: 'wsrep_sst", ": SST received: ", "] SST received: ", "Installed new state", "SST succeeded for",
		"Inconsistency detected", "is inconsistent with", "Node consistency comp",
	}))
)

// A chunk is a part of a log that ends with a complete line, unless the line is longer.
type chunk struct {
	text   []byte
	offset int64
}

// eachChunk passes all chunks to visit, which must not keep them, and tells which are the last ones.
func eachChunk(r io.Reader, visit func(c chunk, isTail bool)) error {
	var waiting []chunk
	var rest, spare []byte
	var offset int64
	for {
		if spare == nil {
			spare = make([]byte, chunkSize)
		}
		text := spare[:chunkSize]
		n := copy(text, rest)
		var err error
		for n < len(text) && err == nil {
			var more int
			more, err = r.Read(text[n:])
			n += more
		}
		end := n
		if at := bytes.LastIndexByte(text[:n], '\n'); err == nil && at >= 0 {
			end = at + 1
		}
		waiting, rest, spare = append(waiting, chunk{text[:end], offset}), text[end:n], nil
		offset += int64(end)
		if err != nil {
			for _, c := range waiting {
				visit(c, true)
			}
			if errors.Is(err, io.EOF) {
				return nil
			}
			return err
		}
		if len(waiting) > tailChunks {
			visit(waiting[0], false)
			waiting, spare = waiting[1:], waiting[0].text
		}
	}
}

// chunk parses the lines of a chunk, and passes those that belong to events to keep, if that is not nil.
// Between head and tail it parses only chunks with a lasting line, and beyond the budget only these lines.
func (g *reader) chunk(c chunk, isTail bool, keep func(line []byte)) {
	g.noteZeros(c)
	isMiddle := !isTail && c.offset >= headSize
	for text := c.text; len(text) > 0; {
		// Any line of Galera shows that a run has a provider.
		onlyLasting := g.parsed > lineBudget && (g.run.provider || !g.run.began)
		maySkip := isMiddle && g.block == nil && !g.inLongLine
		if maySkip && (onlyLasting || len(text) == len(c.text)) {
			if n := lasting.Skip(text); onlyLasting || n == len(text) {
				g.log.Lines += int64(bytes.Count(text[:n], []byte("\n")))
				if text = text[n:]; len(text) == 0 {
					return
				}
			}
		}
		offset, isContinuation := c.offset+int64(len(c.text)-len(text)), g.inLongLine
		line, rest, isComplete := bytes.Cut(text, []byte("\n"))
		text, g.inLongLine = rest, !isComplete
		if isContinuation {
			continue
		}
		g.log.Lines++
		matched, inBlock := g.log.Matched, g.block != nil
		g.line(line[:min(len(line), maxLine)], offset)
		if keep != nil && (inBlock || g.block != nil || g.log.Matched > matched) {
			keep(line)
		}
	}
}

// Condense returns a log of any length in about a MiB: the lines of the last events that Read
// would keep, and the end as it is. The error is about reading.
func Condense(r io.Reader) ([]byte, error) {
	const mostEvents = 2 << 20 // bytes: those of several hundred starts
	g := newReader("")
	var events, tail []byte
	keep := func(line []byte) { events = append(append(events, line[:min(len(line), maxLine)]...), '\n') }
	err := eachChunk(r, func(c chunk, isTail bool) {
		switch {
		case isTail:
			tail = append(tail, c.text...)
		case c.offset >= headSize && g.block == nil && !g.inLongLine && lasting.Skip(c.text) == len(c.text):
		case g.parsed <= lineBudget:
			g.chunk(c, false, keep)
		default:
			for text := c.text[lasting.Skip(c.text):]; len(text) > 0; text = text[lasting.Skip(text):] {
				var line []byte
				line, text, _ = bytes.Cut(text, []byte("\n"))
				keep(line)
			}
		}
		if len(events) > 2*mostEvents {
			_, recent, _ := bytes.Cut(events[len(events)-mostEvents:], []byte("\n"))
			events = append(events[:0], recent...)
		}
	})
	return append(Essence(events), tail...), err
}

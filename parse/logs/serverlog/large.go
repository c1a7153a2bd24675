package serverlog

import (
	"bytes"
	"io"

	"github.com/lastwrite/lastwrite/kit/sieve"
	"github.com/lastwrite/lastwrite/parse/logs/logline"
)

// lineBudget is how many lines of Galera and InnoDB are parsed before only lasting ones are.
const lineBudget = 50_000

// lasting matches the lines whose effect outlives any number of later ones: how each run
// began and ended, what it wrote outside the cluster, and what replaced or spoiled its data.
var (
	lasting sieve.Set

	_ = lasting.Rule(logline.MySQLStart + "|" + oneOf([]string{
		": ready for connections", "; transaction id ", ".sock'  port: 0 ",
		": Normal shutdown", "Received SHUTDOWN", ": Shutdown complete", "mysqld got signal", "mariadbd got signal", "[ERROR] Aborting", "No space left on",
		"Recovered position", "Found saved state", "new group from scratch", "bootstrapping new group", "promote to primary",
		"connected to cluster at", "New COMPONENT: ", "Synchronized with group", "-> CLOSED (TO: ",
		"WSREP: ======", "] ======", "State transfer required:",
		"Running: 'wsrep_sst", ": SST received: ", "] SST received: ", "Installed new state", "SST succeeded for",
		"Reversing history", "Inconsistency detected", "is inconsistent with", "Node consistency comp",
	}))
)

// chunk parses the lines of a chunk, and passes those that belong to events to keep, if that is not nil.
// Between head and tail it parses only chunks with a lasting line, and beyond the budget only these lines.
func (g *reader) chunk(c logline.Chunk, keep func(line []byte)) {
	g.noteZeros(c)
	skip := func(rest []byte) int {
		// Any line of Galera shows that a run has a provider.
		onlyLasting := (g.isOld || g.parsed > lineBudget) && (g.run.provider || !g.run.began)
		isSkimmed := g.isOld || c.IsMiddle()
		if isSkimmed && g.block == nil && (onlyLasting || len(rest) == len(c.Text)) {
			if n := lasting.Skip(rest); onlyLasting || n == len(rest) {
				return n
			}
		}
		return 0
	}
	for line := range c.Lines(&g.log.Lines, skip) {
		matched, inBlock := g.log.Matched, g.block != nil
		g.line(line.Text, line.Offset)
		if keep != nil && (inBlock || g.block != nil || g.log.Matched > matched) {
			keep(line.Text)
		}
	}
}

// Condense returns a log of any length in about a MiB: the lines of the last events that Read
// would keep, and the end as it is. The error is about reading.
func Condense(r io.Reader) ([]byte, error) {
	const mostEvents = 2 << 20 // bytes: those of several hundred starts
	g := newReader("")
	var events, tail []byte
	keep := func(line []byte) { events = append(append(events, line...), '\n') }
	err := logline.Forward(r, func(c logline.Chunk) {
		switch {
		case c.IsTail:
			tail = append(tail, c.Text...)
		case c.IsMiddle() && g.block == nil && lasting.Skip(c.Text) == len(c.Text):
		case g.parsed <= lineBudget:
			g.chunk(c, keep)
		default:
			for line := range c.Lines(nil, lasting.Skip) {
				keep(line.Text)
			}
		}
		if len(events) > 2*mostEvents {
			_, recent, _ := bytes.Cut(events[len(events)-mostEvents:], []byte("\n"))
			events = append(events[:0], recent...)
		}
	})
	return append(Essence(events), tail...), err
}

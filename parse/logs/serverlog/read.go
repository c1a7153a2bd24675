package serverlog

import (
	"bytes"
	"fmt"
	"io"
	"slices"

	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/logs/loghistory"
	"github.com/lastwrite/lastwrite/parse/logs/logline"
)

// most is how many of the first and of the last events of each kind are kept.
const most = 100

// maxRuns is how many runs of NUL bytes are told.
const maxRuns = 20

// Read reads a log from its beginning to its end; file is its name in the
// result. The error is about reading, never about content; what was read until
// then is returned with it.
func Read(r io.Reader, file string) (*Log, error) {
	g := newReader(file)
	err := g.readFile(r, file, false)
	return g.finish(), err
}

// ReadHistory reads all logs of a server that have lines, each from its oldest file to its current one. The history
// records the errors.
func ReadHistory(history *loghistory.History) (logs []*Log) {
	var readers []*reader
	history.Read(func(text loghistory.Text) error {
		if text.IsFirst {
			readers = append(readers, newReader(text.Name))
		}
		return readers[len(readers)-1].readFile(text, text.Name, text.IsOld)
	})

	for _, g := range readers {
		if log := g.finish(); log.Lines > 0 {
			logs = append(logs, log)
		}
	}
	return logs
}

// readFile reads the next file of a log. Of an old file it parses only the lines with a lasting effect.
func (g *reader) readFile(in io.Reader, file string, isOld bool) error {
	if g.isOld && !isOld { // the budget is for the recent files
		g.parsed = 0
	}
	g.isOld = isOld
	g.log.File = file
	g.log.Files = append(g.log.Files, file)
	return logline.Forward(in, func(c logline.Chunk) { g.chunk(c, nil) })
}

func (g *reader) finish() *Log {
	g.endBlock()
	g.endServed()
	for kind, list := range g.log.Kinds {
		g.log.Kinds[kind] = ends(list)
	}
	for i := range g.log.Damage {
		g.log.Damage[i].Got = fmt.Sprintf("%d NUL bytes", g.log.Damage[i].Length)
	}
	return g.log
}

func newReader(file string) *reader {
	return &reader{log: &Log{File: file, Kinds: map[Kind][]Event{}}}
}

type reader struct {
	log     *Log
	current Event // of the line

	block      block // nil outside of blocks
	event      Event // of the block
	blockLines int
	parsed     int   // lines
	isOld      bool  // the current file
	holes      int64 // offset after the last NUL byte
	run        run
	capture    capture // of the rule that matched last
}

// line looks at one line.
func (g *reader) line(line []byte, off int64) {
	if g.block == nil && !Tells(line) {
		return
	}
	g.parsed++
	h, message := logline.Split(line)
	if g.block != nil {
		if g.inBlock(h, message, off+int64(len(line))) {
			return
		}
		if !Tells(line) {
			return
		}
	}
	g.current = Event{
		Span: parse.Span{File: g.log.File, Offset: off, Length: int64(len(line))},
		Line: g.log.Lines, Time: h.Stamp.UTC(), HasZone: h.Stamp.HasZone,
	}
	g.message(h, message, &g.current)
	g.run.port(message)
}

// inBlock gives a line to the block. It returns false if the line does not
// belong to it, and the block is over.
func (g *reader) inBlock(h logline.Header, message []byte, end int64) bool {
	text := bytes.TrimSpace(message)
	if Level(h.Level) != NoLevel || g.blockLines >= maxBlockSize {
		g.endBlock()
		return false
	}
	g.blockLines++
	if len(text) == 0 {
		return true
	}
	mine, done := g.block(&g.event, text)
	if mine && g.event.File == g.log.File {
		g.event.Length = end - g.event.Offset
	}
	if done {
		g.block = nil
		g.add(&g.event)
		return mine
	}
	if !mine { // another thread's line, or the end of the block
		return !Tells(message)
	}
	return true
}

// endBlock ends a block that has no end.
func (g *reader) endBlock() {
	if g.block == nil {
		return
	}
	g.block = nil
	g.event.Incomplete = g.event.Kind != ArbitratorConfig && g.event.Kind != RecoveredView // these have no last line
	if g.event.Kind == ClusterView && !g.event.Position.Set {
		return // a line of "=" that was nothing else
	}
	g.add(&g.event)
}

// message finds out what a line says.
func (g *reader) message(h logline.Header, message []byte, e *Event) {
	wsrep := h.System == "Galera" || h.System == "WSREP"
	if rest, ok := bytes.CutPrefix(message, []byte("WSREP: ")); ok {
		message, wsrep = rest, true
	} else if at := bytes.Index(message, []byte(" WSREP: ")); at >= 0 && at < 64 && !wsrep {
		message, wsrep = message[at+len(" WSREP: "):], true
	}
	innodb := h.System == "InnoDB"
	if rest, ok := bytes.CutPrefix(message, []byte("InnoDB: ")); ok {
		message, innodb = rest, true
	}
	message = afterPlace(bytes.TrimLeft(message, " "))
	if wsrep {
		g.run.wsrepLine(message)
	}
	if Level(h.Level) >= Warning && saysFull(message) {
		e.Kind = DiskFull
		g.add(e)
		return
	}
	switch {
	case wsrep && g.begin(message, e):
	case wsrep && wsrepBook.apply(message, e, &g.capture), innodb && innodbBook.apply(message, e, &g.capture):
		g.add(e)
	case innodb && Level(h.Level) >= Error:
		if !innodbErrorBook.apply(message, e, &g.capture) {
			e.Kind = InnoDBOther
		}
		g.add(e)
	case Level(h.Level) == Warning && bytes.Contains(message, []byte("unknown ")) && bytes.Contains(message, []byte("loose")):
		// The server ignores that option.
	case isStart(message, e), serverBook.apply(message, e, &g.capture), !within.Look(message).None() && inside(message, e):
		g.add(e)
	case bytes.HasPrefix(message, []byte("WSREP_SST: [ERROR]")):
		e.Kind = SSTFailed
		g.add(e)
	case wsrep && Level(h.Level) >= Error:
		e.Kind = WsrepOther
		g.add(e)
	}
}

// full are messages about a full disk: of the server and of Galera, of the write-set
// cache (codership/galera galerautils/src/gu_fdesc.cpp), and, at the end of a line, of
// InnoDB (MariaDB/server storage/innobase/os/os0file.cc).
var full = []string{"No space left on device", "exceeds available storage space", "failed with error 28"}

func saysFull(message []byte) bool {
	return bytes.Contains(message, []byte(full[0])) || bytes.Contains(message, []byte(full[1])) || bytes.HasSuffix(message, []byte(full[2]))
}

// afterPlace takes the place in the provider's source off a message:
// "gcs/src/gcs.cpp:gcs_open():1690: ".
func afterPlace(message []byte) []byte {
	head := message[:min(len(message), 160)]
	at := bytes.Index(head, []byte("():"))
	if at < 0 || !bytes.Contains(head[:at], []byte(".c")) || bytes.IndexByte(head[:at], ' ') >= 0 {
		return message
	}
	_, rest, ok := number(message[at+len("():"):])
	if !ok {
		return message
	}
	return bytes.TrimLeft(rest, ": ")
}

// begin begins a block.
func (g *reader) begin(message []byte, e *Event) bool {
	b := blockFor(message, e)
	if b != nil {
		g.endBlock()
		g.block, g.event, g.blockLines = b, *e, 0
	}
	return b != nil
}

// isStart fills the event if the message is the first one of a server.
func isStart(message []byte, e *Event) bool {
	version, ok := logline.MySQLVersion(message)
	if ok {
		e.Kind, e.Text = Start, clean(version)
	}
	return ok
}

// inside looks for texts after a program's name.
func inside(message []byte, e *Event) bool {
	for _, a := range anywhere {
		at := bytes.Index(message, []byte(a.marker))
		if at < 0 {
			continue
		}
		c := match(a.pattern, message[at:])
		if c == nil {
			continue
		}
		e.Kind = a.kind
		if a.set == nil {
			e.First = c.d[0]
		} else {
			a.set(e, c)
		}
		return true
	}
	return false
}

// add keeps an event.
func (g *reader) add(e *Event) {
	g.follow(e)
	e.Field = string(e.Kind)
	g.log.Matched++
	list := append(g.log.Kinds[e.Kind], *e)
	if len(list) == 4*most {
		list = ends(list)
	}
	g.log.Kinds[e.Kind] = list
}

// ends returns the first and the last events of many.
func ends(list []Event) []Event {
	first := min(most, len(list))
	return slices.Delete(list, first, max(first, len(list)-most))
}

// noteZeros notes the NUL bytes of a chunk.
func (g *reader) noteZeros(c logline.Chunk) {
	for i := 0; i < len(c.Text); {
		at := bytes.IndexByte(c.Text[i:], 0)
		if at < 0 {
			break
		}
		i += at
		n := len(c.Text[i:]) - len(bytes.TrimLeft(c.Text[i:], "\x00"))
		g.nulRun(c.Offset+int64(i), int64(n))
		i += n
	}
}

func (g *reader) nulRun(off, n int64) {
	d := g.log.Damage
	switch {
	case g.log.NULs > 0 && off == g.holes && len(d) > 0 && d[len(d)-1].Offset+d[len(d)-1].Length == off:
		d[len(d)-1].Length += n
	case len(d) < maxRuns:
		g.log.Damage = append(d, parse.Damage{Span: parse.Span{File: g.log.File, Offset: off, Length: n, Field: "text"}, Kind: parse.BadText, Want: "text"})
	}
	g.log.NULs += n
	g.holes = off + n
}

package paste

import (
	"bytes"
	"strings"

	"github.com/lastwrite/lastwrite/kit/crash"
	"github.com/lastwrite/lastwrite/kit/sieve"
	"github.com/lastwrite/lastwrite/parse/logs/serverlog"
)

// maxLog is how long a node's log may get before only its events are kept.
const maxLog = 8 << 20

// recoveredPosition is how servers call what InnoDB holds. People collect these
// lines, with sentences or names between them.
var recoveredPosition = []byte("Recovered position")

// continuesLog reports whether a line belongs to a message of several lines. The gcache
// preamble looks like a grastate.dat, and pages drop the indentation of a view.
func (p *parser) continuesLog(s string, has sieve.Found) bool {
	switch {
	case p.now == nil || p.now.Log == nil:
		return false
	case preambleLine.In(has):
		last := bytes.TrimSuffix(p.now.Log, []byte("\n"))
		last = last[bytes.LastIndexByte(last, '\n')+1:]
		return bytes.HasSuffix(last, []byte("preamble:")) || preambleLine.In(lines.Look(last)) || p.inLog && strings.HasPrefix(s, "Version: ")
	case viewDetail.In(has):
		return true
	}
	return p.inLog && logBlock.In(has) && !stateLine.In(has) && !viewLine.In(has)
}

// toLog adds a line to the log of a node.
func (p *parser) toLog(line []byte) {
	position := bytes.Contains(line, recoveredPosition)
	host := p.head != "" && (position || p.sure && strings.ContainsAny(p.head, "0123456789"))
	second := position && p.told && p.node().Name == "" && p.now.logHas(recoveredPosition)
	if host || second {
		p.next()
	}
	p.told = false
	p.appendToLog(line)
}

func (p *parser) appendToLog(line []byte) {
	n := p.node()
	n.Log = append(append(n.Log, bytes.TrimRight(line, "\r\n")...), '\n')
	if len(n.Log) > maxLog {
		n.shorten()
	}
}

// shorten begins to look for the events of a long log, while more of it is read. It waits
// for those of the lines before.
func (n *Node) shorten() {
	n.settle()
	text, done := n.Log, make(chan []byte, 1)
	n.events, n.Log = done, make([]byte, 0, len(text))
	go func() {
		defer crash.Exit()
		done <- serverlog.Essence(text)
	}()
}

// settle puts the events of a long log before what was read since.
func (n *Node) settle() {
	if n.events != nil {
		n.Log, n.events = append(<-n.events, n.Log...), nil
	}
}

func (n *Node) logHas(text []byte) bool {
	n.settle()
	return bytes.Contains(n.Log, text)
}

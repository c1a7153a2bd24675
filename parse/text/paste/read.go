package paste

import (
	"bytes"
	"cmp"
	"io"

	"github.com/lastwrite/lastwrite/parse/logs/logline"
)

// blockSize is how much of a text is taken apart at a time. A text of this length
// is looked at as a whole before it is.
const blockSize = 4 << 20

// readBlock returns rest and the next blockSize bytes. An archive may have many small files, so they get a small buffer.
func readBlock(r io.Reader, rest []byte) (block []byte, err error) {
	const smallText = 16 << 10
	block = rest
	for _, size := range []int{smallText, blockSize} {
		grown := make([]byte, len(rest)+size)
		var n int
		n, err = fill(r, grown[copy(grown, block):])
		if block = grown[:len(block)+n]; err != nil {
			break
		}
	}
	return block, err
}

// Read returns the nodes of a text of any length, as Parse does. The error is about
// reading; what was read until then is returned with it.
func Read(r io.Reader) ([]*Node, error) { return (&text{}).read(r) }

// ParseWith is Parse for a caller that knows messages by their words. Such a line belongs to a log, although it has neither a time nor a level.
func ParseWith(content []byte, isMessage func(line []byte) bool) []*Node {
	nodes, _ := (&text{isMessage: isMessage}).read(bytes.NewReader(content)) // memory can be read
	return nodes
}

func (t *text) read(r io.Reader) ([]*Node, error) {
	r = logline.AsWritten(r)
	var rest []byte // the beginning of a line
	for {
		block, err := readBlock(r, rest)
		if err != nil {
			t.add(block)
			if err == io.EOF {
				err = nil
			}
			return t.nodes(), err
		}
		after, err := t.condenseLog(block, r)
		if err != nil {
			return t.nodes(), err
		}
		if after != nil {
			r, rest = after, nil
			continue
		}
		end := bytes.LastIndexByte(block, '\n') + 1
		if end == 0 { // no line of a database is that long
			end = len(block)
		}
		t.add(block[:end])
		rest = block[end:]
	}
}

// fill reads until b is full. Unlike io.ReadFull it returns errors as they are: that of an
// archive which was cut is not the end of the text.
func fill(r io.Reader, b []byte) (n int, err error) {
	for n < len(b) && err == nil {
		var more int
		more, err = r.Read(b[n:])
		n += more
	}
	return n, err
}

// A text is taken apart block by block.
type text struct {
	began   bool
	named   bool     // nearly every line names its host first
	only    string   // the host that all lines of the journal or syslog were from so far
	several bool     // they are from several hosts
	host    string   // of the last line, "" where lines name none
	hosts   []string // in the order of the text
	parsers map[string]*parser

	isMessage func(line []byte) bool // see ParseWith; may be nil
}

// add takes whole lines.
func (t *text) add(block []byte) {
	first := !t.began
	if first {
		t.began, t.parsers = true, map[string]*parser{}
	}
	if block = unfolded(block); dated(block) && stamp.Match(block[:min(len(block), maxLine)]) {
		block = unstamped(block) // before the indentation of its lines is taken for a wrapping
	}
	if first && len(block) <= MaxPasted {
		block = SeparateMessages(block)
	}
	if changedOnTheWay(block) {
		block = restored(unwrapped(trimmed(block)))
	}
	t.named = t.named || first && prefixed(block)
	for line := range bytes.Lines(block) {
		if t.named {
			if host, rest, ok := prefixOf(line); ok {
				t.host, line = host, append(unstamped(rest), '\n')
			}
		} else if host := collector(line); host != "" {
			t.collected(host)
		}
		p := t.parsers[t.host]
		if p == nil {
			p = &parser{isMessage: t.isMessage}
			t.parsers[t.host], t.hosts = p, append(t.hosts, t.host)
		}
		for message := range bytes.Lines(logline.Message(line)) { // a record may have had a prefix
			p.add(message)
		}
	}
}

// collected tells the hosts apart whose logs one syslog or journal has. The first one
// gets its name when there is a second one.
func (t *text) collected(host string) {
	switch {
	case t.several:
		t.host = host
	case t.only == "":
		t.only = host
	case t.only != host:
		t.several, t.host = true, host
		if p := t.parsers[""]; p != nil && len(t.hosts) == 1 {
			t.parsers, t.hosts = map[string]*parser{t.only: p}, []string{t.only}
		}
	}
}

func (t *text) nodes() (out []*Node) {
	var claims []claim
	for _, host := range t.hosts {
		for _, n := range t.parsers[host].finish() {
			n.Name = cmp.Or(n.Name, host)
			out = append(out, n)
		}
		claims = append(claims, t.parsers[host].claimed...)
	}
	out = withoutLooseLine(mergeMentions(withoutRepetitions(out)))
	return append(out, unread(claims, out)...)
}

package text

import (
	"bytes"
	"strings"

	"github.com/clipperhouse/displaywidth"

	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/report"
)

// A style is the SGR parameter of a piece of text.
type style string

const (
	plain  style = ""
	bold   style = "1"
	dim    style = "2"
	red    style = "31"
	green  style = "32"
	yellow style = "38;5;136" // the basic yellow cannot be read on white
)

// bold returns the style in bold type.
func (s style) bold() style {
	if s == plain {
		return bold
	}
	return bold + ";" + s
}

// A piece is text in one style.
type piece struct {
	style style
	text  string
}

// A page collects lines. All text goes through line, which is where it is
// made safe for a terminal.
type page struct {
	buf     bytes.Buffer
	width   int
	color   bool
	verbose bool
	rerun   string // as in Options
	labels  report.Labels
	rows    int   // of a terminal of this width
	err     error // of laying out tables
}

// short returns text with short names of nodes.
func (p *page) short(text string) string { return p.labels.In(text) }

// paint returns text, which must be safe, in a style.
func (p *page) paint(s style, text string) string {
	if !p.color || s == plain || text == "" {
		return text
	}
	return "\x1b[" + string(s) + "m" + text + "\x1b[0m"
}

// line writes one line as it is, however wide.
func (p *page) line(indent int, pieces ...piece) {
	for i := len(pieces) - 1; i >= 0; i-- { // no blanks at the end
		if pieces[i].text = strings.TrimRight(pieces[i].text, " "); pieces[i].text != "" {
			break
		}
	}
	p.buf.WriteString(blanks(indent))
	cells := indent
	for _, piece := range pieces {
		text := escape.Text(piece.text)
		cells += displaywidth.String(text)
		p.buf.WriteString(p.paint(piece.style, text))
	}
	p.buf.WriteByte('\n')
	p.rows += max((cells+p.width-1)/p.width, 1)
}

// blank writes an empty line, if the page does not end with one.
func (p *page) blank() {
	if n := p.buf.Len(); n > 0 && !bytes.HasSuffix(p.buf.Bytes(), []byte("\n\n")) {
		p.buf.WriteByte('\n')
		p.rows++
	}
}

// para writes text in lines of the page's width.
func (p *page) para(indent int, s style, text string) {
	for _, line := range Wrap(escape.Text(p.short(text)), p.width-indent) {
		p.line(indent, piece{s, line})
	}
}

// entry writes text after a label of the given column width. A label that is
// too long gets a line of its own.
func (p *page) entry(indent int, label piece, column int, s style, text string) {
	label.text = escape.Text(p.short(label.text))
	at := indent + column
	lines := Wrap(escape.Text(p.short(text)), p.width-at)
	if displaywidth.String(label.text)+2 > column {
		p.para(indent, label.style, label.text)
	} else {
		label.text = pad(label.text, column)
		p.line(indent, label, piece{s, lines[0]})
		lines = lines[1:]
	}
	for _, line := range lines {
		p.line(at, piece{s, line})
	}
}

// pad fills s with blanks up to width.
func pad(s string, width int) string {
	return s + blanks(width-displaywidth.String(s))
}

// chop cuts a word into parts of at most width cells.
func chop(word string, width int) []string {
	var parts []string
	start, at, used := 0, 0, 0
	for g := displaywidth.StringGraphemes(word); g.Next(); {
		if used > 0 && used+g.Width() > width {
			parts = append(parts, word[start:at])
			start, used = at, 0
		}
		at += len(g.Value())
		used += g.Width()
	}
	return append(parts, word[start:])
}

// blanks returns n blanks.
func blanks(n int) string { return strings.Repeat(" ", max(n, 0)) }

// shorten cuts the middle out of s, which must be safe, so that it is at most
// width cells wide: names differ at their ends.
func shorten(s string, width int) string {
	if displaywidth.String(s) <= width {
		return s
	}
	const dots = "..."
	head := displaywidth.TruncateString(s, (width-len(dots)+1)/2, "")
	rest := width - len(dots) - displaywidth.String(head)
	at, left := 0, displaywidth.String(s)
	for g := displaywidth.StringGraphemes(s); left > rest && g.Next(); {
		at += len(g.Value())
		left -= g.Width()
	}
	return head + dots + s[at:]
}

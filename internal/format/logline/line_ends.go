package logline

import (
	"bufio"
	"bytes"
	"io"
)

// lineEndSample is how much of a text shows how its lines end. It is longer than nearly all lines.
const lineEndSample = 16 << 10

// WithLineFeeds returns a text whose lines end in carriage returns alone with line feeds in their place. Any other text passes unchanged:
// there a carriage return precedes a line feed, or belongs to a progress bar.
func WithLineFeeds(r io.Reader) io.Reader {
	in := bufio.NewReaderSize(r, lineEndSample)
	head, err := in.Peek(lineEndSample)
	var whole io.Reader = in
	if err != nil {
		whole = io.MultiReader(bytes.NewReader(head), failingReader{err})
	}

	body := bytes.TrimRight(head, "\r\n") // an editor may have added a last line feed
	if bytes.IndexByte(body, '\r') < 0 || bytes.IndexByte(body, '\n') >= 0 {
		return whole
	}
	return &lineFeeder{r: whole}
}

type lineFeeder struct {
	r             io.Reader
	isAfterReturn bool
}

func (f *lineFeeder) Read(p []byte) (int, error) {
	n, err := f.r.Read(p)
	kept := p[:0]
	for _, c := range p[:n] {
		switch {
		case c == '\r':
			kept = append(kept, '\n')
		case c != '\n' || !f.isAfterReturn:
			kept = append(kept, c)
		}
		f.isAfterReturn = c == '\r'
	}
	return len(kept), err
}

package loghistory

import (
	"io"
	"strings"
)

// Join returns the texts of a log as one. A part that cannot be read to its end is recorded as a failure, and the
// next one follows it.
func (h *History) Join(log Log) io.ReadCloser { return &joined{history: h, rest: log.Parts} }

type joined struct {
	history *History
	rest    []Part

	name string
	file io.Closer // nil between the parts
	text io.Reader
}

func (j *joined) Read(p []byte) (int, error) {
	for j.file == nil {
		if len(j.rest) == 0 {
			return 0, io.EOF
		}
		j.openNext()
	}

	n, err := j.text.Read(p)
	if err != nil {
		if err != io.EOF {
			j.history.fail(j.name, err)
		}
		j.Close()
	}
	return n, nil
}

func (j *joined) openNext() {
	part := j.rest[0]
	j.rest = j.rest[1:]

	f, err := part.Open()
	if err != nil {
		j.history.fail(part.Name, err)
		return
	}
	text, err := Decode(f)
	if err != nil {
		j.history.fail(part.Name, err)
		f.Close()
		return
	}

	// The last line of a file may be cut.
	j.name, j.file, j.text = part.Name, f, io.MultiReader(text, strings.NewReader("\n"))
}

func (j *joined) Close() error {
	if j.file == nil {
		return nil
	}
	f := j.file
	j.file = nil
	return f.Close()
}

package logline

import (
	"bufio"
	"bytes"
	"encoding/json"
	"io"
	"path"
	"regexp"
	"strings"
)

// AsWritten returns a log as its server wrote it: the oldest line first, and without the records of Docker, the journal or a log collector.
// Any other text passes unchanged.
func AsWritten(r io.Reader) io.Reader {
	in := bufio.NewReaderSize(oldestFirst(r), orderSample)
	head, err := in.Peek(len(exportStart))
	if err != nil {
		return io.MultiReader(bytes.NewReader(head), failingReader{err})
	}
	return &recordReader{in: in, isExport: string(head) == exportStart}
}

// exportStart begins the output of "journalctl -o export".
const exportStart = "__CURSOR="

// A recordReader replaces records by their messages. They can begin anywhere: a pod logs its entrypoint first.
type recordReader struct {
	in       *bufio.Reader
	isExport bool
	isInLine bool   // the last piece did not end its line
	pending  []byte // converted, and not yet returned
	err      error  // to return after pending
}

func (r *recordReader) Read(p []byte) (int, error) {
	for len(r.pending) == 0 && r.err == nil {
		r.pending = WithoutColours(r.next())
	}
	if len(r.pending) == 0 {
		return 0, r.err
	}
	n := copy(p, r.pending)
	r.pending = r.pending[n:]
	return n, nil
}

// next returns the buffered text up to the next record, or else one converted line.
func (r *recordReader) next() []byte {
	buffered, _ := r.in.Peek(r.in.Buffered()) // it reads nothing
	if end := bytes.LastIndexByte(buffered, '\n') + 1; end > 0 && !r.isExport && buffered[0] != '{' {
		if record := bytes.Index(buffered[:end], []byte("\n{")); record >= 0 {
			end = record + 1
		}
		_, _ = r.in.Discard(end) // it is buffered
		r.isInLine = false
		return buffered[:end]
	}
	line, err := r.in.ReadSlice('\n')
	isContinued := r.isInLine
	r.isInLine = err == bufio.ErrBufferFull
	if !r.isInLine {
		r.err = err
	}
	switch {
	case isContinued, r.isInLine:
		return line
	case r.isExport:
		if message, ok := bytes.CutPrefix(line, []byte("MESSAGE=")); ok {
			return message
		}
		return nil
	}
	return Message(line)
}

var (
	// helperLog matches the logs of the programs that an SST runs, among them a temporary server.
	helperLog = regexp.MustCompile(`^(?:(?:inno|maria)backup\.(?:backup|prepare|move)|mysqld\.post\.processing)(?:\.log|$)`)
	// helperError matches their errors. The other lines would pass for starts and stops of the server.
	helperError = regexp.MustCompile(`\[ERROR\]|[Ee]rror:|Errcode|errno`)
)

// IsHelperLog reports whether a file name is that of the log of a program that an SST runs.
func IsHelperLog(name string) bool { return helperLog.MatchString(name) }

// Message returns the lines in a JSON record, and any other line unchanged. The log collector of Percona's operator names the file of each record.
func Message(line []byte) []byte {
	var record struct{ Log, Message, File string }
	if !bytes.HasPrefix(line, []byte(`{"`)) || json.Unmarshal(line, &record) != nil || record.Log+record.Message == "" {
		return line
	}
	if IsHelperLog(path.Base(record.File)) && !helperError.MatchString(record.Log) {
		return nil
	}
	return []byte(strings.TrimRight(record.Log+record.Message, "\n") + "\n")
}

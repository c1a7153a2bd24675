package paste

import (
	"bufio"
	"bytes"
	"io"
	"slices"

	"github.com/lastwrite/lastwrite/kit/sieve"
	"github.com/lastwrite/lastwrite/parse/logs/logline"
	"github.com/lastwrite/lastwrite/parse/logs/serverlog"
)

// condenseLog shortens the log that fills a block and continues in r. It returns what follows that log, and nil if the block is something else.
func (t *text) condenseLog(block []byte, r io.Reader) (after io.Reader, err error) {
	start, ok := logStart(block)
	if !ok || t.named {
		return nil, nil
	}
	log := io.MultiReader(bytes.NewReader(block[start:]), r)
	after = log
	isOneOfSeveral := t.began || nextNode(block[:start]) < start
	if isOneOfSeveral || bytes.Contains(block, []byte("# GALERA saved")) || bytes.Contains(block, []byte("\n==> ")) {
		if whole := block[start:max(start, bytes.LastIndexByte(block, '\n'))]; nextNode(whole) < len(whole) {
			return nil, nil
		}
		in := bufio.NewReaderSize(log, logline.TailSize)
		log, after = &section{in: in}, in
	}
	condensed, err := serverlog.Condense(log)
	t.add(slices.Concat(block[:start], condensed))
	return after, err
}

// logStart returns the offset of the first message, if the block is a log as it was written. Other lines may precede it:
// tail -c and copytruncate cut a message, journalctl prints a heading, and a copy of a terminal has the command.
func logStart(block []byte) (start int, ok bool) {
	const sampled = 1000
	count, messages := 0, 0
	for line := range (logline.Chunk{Text: block}).Lines(nil, nil) {
		text := line.Text[:min(len(line.Text), maxLine)]
		has := lines.Look(text)
		if _, _, isPrefixed := prefixOf(text); !isPrefixed && (logLine.In(has) || daemonLine.In(has)) && text[0] != '{' {
			if messages++; messages == 1 {
				start = int(line.Offset)
			}
		}
		if count++; count == sampled || count == messages {
			break
		}
	}
	return start, 4*messages >= count
}

// nodeRules match the lines that name a node or state its position.
var nodeRules = []*sieve.Rule{
	fileHead, heading, nodeHead, hostHead, host, created, subject, sentence, prompted, asking, stateFile, stateLine, missing, counted, recovered,
}

// nextNode returns the offset of the first line that may be about another node, or the length of the text.
func nextNode(text []byte) (offset int) {
	for line := range bytes.Lines(text) {
		isIndented := line[0] == '\t' || line[0] == ' '
		if !isIndented && !dated(line) && !bytes.HasPrefix(line, []byte("View:")) && !logline.FirstStamp(line).IsSet() {
			has := lines.Look(bytes.TrimSpace(line[:min(len(line), maxLine)]))
			if !logLine.In(has) && slices.ContainsFunc(nodeRules, func(r *sieve.Rule) bool { return r.In(has) }) {
				break
			}
		}
		offset += len(line)
	}
	return offset
}

// A section reads up to the line at which another node may begin.
type section struct {
	in      *bufio.Reader
	checked int   // buffered bytes that belong to the section
	err     error // to return after them
}

func (s *section) Read(p []byte) (int, error) {
	if s.checked == 0 && s.err == nil {
		var text []byte
		text, s.err = s.in.Peek(s.in.Size())
		if end := bytes.LastIndexByte(text, '\n'); s.err == nil && end >= 0 {
			text = text[:end+1]
		}
		if s.checked = nextNode(text); s.checked < len(text) && s.err == nil {
			s.err = io.EOF
		}
	}
	if s.checked == 0 {
		return 0, s.err
	}
	n, err := s.in.Read(p[:min(len(p), s.checked)])
	s.checked -= n
	return n, err
}

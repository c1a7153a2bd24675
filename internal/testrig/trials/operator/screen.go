package operator

import "bytes"

// A screen keeps the output of a command, and records each line when it appears.
type screen struct {
	record   func(text string)
	text     []byte
	recorded int
}

func (s *screen) Write(p []byte) (int, error) {
	s.text = append(s.text, p...)
	if end := bytes.LastIndexByte(s.text, '\n'); end >= s.recorded {
		s.record(string(s.text[s.recorded:end]))
		s.recorded = end + 1
	}
	return len(p), nil
}

// close records an incomplete last line, and returns all output.
func (s *screen) close() string {
	if s.recorded < len(s.text) {
		s.record(string(s.text[s.recorded:]))
	}
	return string(s.text)
}

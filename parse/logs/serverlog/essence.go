package serverlog

import "bytes"

// Essence returns the lines of a log that Read keeps something of, so that logs of
// any length fit into memory: Read finds the same events in them.
func Essence(text []byte) []byte {
	log, _ := Read(bytes.NewReader(text), "") // memory can be read
	var out []byte
	end := int64(0)
	for _, e := range log.All() {
		if e.Offset < end { // within the block before
			continue
		}
		from := int64(bytes.LastIndexByte(text[:e.Offset], '\n') + 1)
		end = e.Offset + e.Length
		if i := bytes.IndexByte(text[end:], '\n'); i >= 0 {
			end += int64(i) + 1
		} else {
			end = int64(len(text))
		}
		out = append(out, text[max(from, 0):end]...)
	}
	return out
}

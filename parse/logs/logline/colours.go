package logline

import (
	"bytes"
	"regexp"
)

var controlSequence = regexp.MustCompile(`\x1b\[[0-9;]*[A-Za-z]`)

// WithoutColours removes the sequences that make a terminal show colours, as Bitnami's entrypoints and ls write them.
func WithoutColours[Text string | []byte](text Text) Text {
	if bytes.IndexByte([]byte(text), 0x1b) < 0 {
		return text
	}
	return Text(controlSequence.ReplaceAll([]byte(text), nil))
}

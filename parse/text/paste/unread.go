package paste

import (
	"bytes"
	"io"
	"strings"

	"github.com/lastwrite/lastwrite/kit/sieve"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/text/plain"
)

// promising has what a line has that is about the state of a node.
var (
	promising sieve.Set
	_         = promising.Rule(`(?i)\bseqno\b|\bgrastate\b|\bwsrep_\w+|\b[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}\b|\b\d{16}-\d{16}\b|\bsnapshot-\d+-\d+-\d+\b`)
)

// Promising returns the first line of a text that should tell something of a node, and
// its number from 1; 0 if there is none. It is for texts out of which nothing was read.
func Promising(r io.Reader) (number int, line string) {
	l := parse.NewLines(plain.NewReader(r), maxLine)
	for n := 1; ; n++ {
		text, _, _, ok := l.Next()
		if !ok {
			return 0, ""
		}
		if text = plain.Fold(bytes.TrimSpace(text)); !promising.Look(text).None() {
			return n, strings.ToValidUTF8(string(text), "")
		}
	}
}

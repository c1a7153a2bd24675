package paste

import (
	"bytes"
	"regexp"

	"github.com/lastwrite/lastwrite/kit/secret"
)

var (
	// level is in every message of MariaDB, MySQL and the scripts of an SST.
	level = regexp.MustCompile(`\[(?:Note|Warning|ERROR|System|INFO|WARNING)\] `)
	// messageStart is the blank before such a message, which may have the prefix of syslog.
	messageStart = regexp.MustCompile(` (?:\w{3} +\d+ \d\d:\d\d:\d\d \S+ \S+: |WSREP_SST: \[|` +
		`(?:\d{4}-\d\d-\d\d[ T]|\d{6} ) ?\d?\d:\d\d:\d\d\S* (?:\w+ )?\[(?:Note|Warning|ERROR|System)\] )`)
)

// SeparateMessages gives each message of a log a line of its own again, where a page or a mail has run them together.
func SeparateMessages(text []byte) []byte {
	const shortest = 80 // of a line with two messages

	out := make([]byte, 0, len(text))
	for line := range bytes.Lines(text) {
		from := 0
		if len(line) >= shortest && len(level.FindAllIndex(line, 2)) == 2 {
			for _, at := range messageStart.FindAllIndex(line, -1) {
				message := line[from:at[0]]
				if secret.QuotesData(string(message)) { // a row may look like a message
					break
				}
				if level.Match(message) {
					out = append(append(out, message...), '\n')
					from = at[0] + 1
				}
			}
		}
		out = append(out, line[from:]...)
	}
	return out
}

// MaxPasted is the size up to which a text may have come through a page or a mail, rather than as a file.
const MaxPasted = 256 << 10

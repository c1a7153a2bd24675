package startlog

import (
	"regexp"
	"strings"

	"github.com/lastwrite/lastwrite/kit/secret"
)

var (
	// hasHeader matches the time or the level of a message, or the name of a program. A line without any may continue a statement.
	hasHeader = regexp.MustCompile(`(?i)^[^']{0,40}(?:\d:\d\d:\d\d|\[(?:error|warning)\])|^[^\s'"(][^'"]{0,60}: `)
	// ownLine matches the lines without a level that are certainly no part of a statement.
	ownLine = regexp.MustCompile(`^(?:.{0,80}\]: )?(?:InnoDB: |mariadbd: |mysqld: |terminate called|Connection ID |\d{4}-\d\d-\d\d +\d?\d:\d\d:\d\d 0x)|systemd\[1\]: `)
)

// Redact returns a line of a log without secrets, statements and row values.
func Redact(line string) string { return secret.RedactLine(strings.TrimSpace(line)) }

// A concealer removes from consecutive lines what Redact cannot recognize in one: known secrets, and the further lines of a statement.
type concealer struct {
	secrets     *secret.Set
	message     string // the last line with a level, until a line without one follows
	inStatement bool
}

func (c *concealer) conceal(line string) string {
	switch head, _, isWarning := strings.Cut(line, "[Warning] "); {
	case isWarning && secret.AnnouncesApplicationText(c.message):
		c.message, c.inStatement = "", true
		return head + "[Warning] " + secret.Placeholder
	case hasLevel(line):
		c.message = line
		c.inStatement = false
	case strings.Contains(line, "Query (0x"): // in the report of a crash
		c.inStatement = true
	default:
		c.inStatement = c.inStatement || c.message != "" && secret.QuotesData(c.message)
		c.message = ""
		if c.inStatement = c.inStatement && !ownLine.MatchString(line); c.inStatement {
			return secret.Placeholder
		}
	}
	return c.secrets.Remove(line)
}

// hasLevel reports whether a line begins a message of MariaDB, MySQL or an SST script.
func hasLevel(line string) bool {
	const maxPrefix = 160 // with that of a journal
	head := line[:min(len(line), maxPrefix)]
	for _, level := range []string{"[Note] ", "[Warning] ", "[ERROR] ", "[System] ", "WSREP_SST: "} {
		if strings.Contains(head, level) {
			return true
		}
	}
	return false
}

// Conceal removes secrets and the further lines of statements from the lines of one log, before any conclusion is drawn. secrets may be nil.
func Conceal(lines []Line, secrets *secret.Set) {
	c := concealer{secrets: secrets}
	for i, line := range lines {
		if lines[i].Text = c.conceal(line.Text); lines[i].Text == secret.Placeholder {
			lines[i].milestone = noMilestone
		}
	}
}

// ConcealText is Conceal for the text of a log. The number of lines stays.
func ConcealText(text []byte, secrets *secret.Set) []byte {
	c := concealer{secrets: secrets}
	out := make([]byte, 0, len(text))
	for line := range strings.Lines(string(text)) {
		bare := strings.TrimRight(line, "\r\n")
		out = append(append(out, c.conceal(bare)...), line[len(bare):]...)
	}
	return out
}

package paste

import (
	"bytes"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/kit/sieve"
	"github.com/lastwrite/lastwrite/parse/logs/logline"
	"github.com/lastwrite/lastwrite/parse/text/plain"
)

// A wrapping is what mail programs, editors, chats and terminals put in front of
// every line.
type wrapping struct {
	prefix string // an expression
	rule   *sieve.Rule
}

func wrappingOf(prefix string) wrapping { return wrapping{prefix, beginnings.Rule(prefix)} }

// beginnings holds what lines begin with.
var beginnings sieve.Set

// printedForm is how a line begins that a server's file, ls or a shell printed.
const printedForm = `(?:# GALERA saved|# saved replication|#vw(?:beg|end)|(?i:version|uuid|seqno|cert_index|safe_to_bootstrap|my_uuid|view_id|member|bootstrap)[ \t]*[:=]|` +
	`total [\d.,]+[KMGT]?\s*$|[-dlscbp](?:[r-][w-][xsStT-]){3}|[\w.-]*@[\w.-]+[: ][^#$%]*[#$%](?: |\s*$)|\[[\w.-]+@[\w.-]+ [^\]]*\][#$%]|[#$] (?:sudo )?(?:cat|ls|ll|tree|find|stat) |==> \S)`

const clock = `\d?\d:\d\d(?::\d\d(?:[.,]\d+)?)?`

var (
	quotation = regexp.MustCompile(`^[ \t]*(?:>[ \t]?)+`)
	wrappings = []wrapping{
		wrappingOf(`^[ \t]*\|[ \t]+`),
		wrappingOf(`^[ \t]*(?:[*•·‣▪◦+-][ \t]+|\+)`), // of lists, and what diff adds
		wrappingOf(`^[ \t]*[\[(]?(?:\d{4}[-/.]\d\d[-/.]\d\d[ T]+` + clock + `(?:Z| ?[+-]\d\d:?\d\d)?|\d?\d[-/.]\d?\d[-/.]\d{2,4},? ` + clock + `(?: [AP]M)?|` + clock + `(?: [AP]M)?)[\])]?[:,]?[ \t]+`),
		wrappingOf(`^[ \t]*\[?[A-Z][a-z]{2} +\d?\d ` + clock + `\]?[ \t]+`),
		wrappingOf(`^[ \t]*\d{1,7}(?:[ \t]*[:.)|\]][ \t]?|\t| {2})`),
	}
	printed = beginnings.Rule(`^[ \t]*` + printedForm)
	traced  = beginnings.Rule(traceForm)
	// bare is how a name alone begins. A number before it may be its size.
	bare = regexp.MustCompile(`^[ \t]*(?:\d{16}-\d{16}|metadata[12]|open-\d+|snapshot-\d+-\d+-\d+|\.?/\S+)`)
	// lineBreak is how a page ends a line.
	lineBreak = regexp.MustCompile(`(?i)<br ?/?>[ \t]*\r?\n?`)
)

// unfolded returns a text without what carried it: colours, the line breaks of pages,
// and characters of word processors.
func unfolded(text []byte) []byte {
	text = plain.Fold(logline.WithoutColours(plain.WithoutZeros(text)))
	if bytes.IndexByte(text, '<') >= 0 {
		text = lineBreak.ReplaceAll(text, []byte("\n"))
	}
	return text
}

// unwrapped returns a text without what was put before each of its lines.
func unwrapped(text []byte) []byte {
	const deepest = 4
	for range deepest {
		next, changed := unwrapLines(text)
		if !changed {
			break
		}
		text = next
	}
	return text
}

// own reports whether a line is as a program printed it. Most lines of large
// texts are: of logs, or of ls -l.
func own(line []byte) bool {
	line = bytes.TrimLeft(line, " \t")
	if len(line) < 10 {
		return printed.In(beginnings.Look(line))
	}
	if dated(line) && levelled(line) {
		return !datedTwice(line)
	}
	return permitted(line) || printed.In(beginnings.Look(line))
}

// datedTwice reports whether a line has the time of a container, and then the server's
// own.
func datedTwice(line []byte) bool {
	at := bytes.IndexByte(line[11:min(len(line), 48)], '-') + 11 - len("2026")
	return at >= 11 && dated(line[at:])
}

// plainLog reports whether a line of a log is as a server wrote it.
func plainLog(line []byte) bool {
	return dated(line) && line[10] == ' ' && levelled(line) && !datedTwice(line)
}

// permitted reports whether a line begins like one of ls -l.
func permitted(line []byte) bool {
	if len(line) < 10 || strings.IndexByte("-dlscbp", line[0]) < 0 {
		return false
	}
	for _, c := range line[1:10] {
		if strings.IndexByte("rwxsStT-", c) < 0 {
			return false
		}
	}
	return true
}

// dated reports whether a line begins with a day, as servers write it.
func dated(line []byte) bool {
	if len(line) < 19 || line[4] != '-' || line[7] != '-' {
		return false
	}
	if line[10] != ' ' && line[10] != 'T' {
		return false
	}
	return line[0] == '2' && line[13] == ':' || line[12] == ':'
}

var levels = [][]byte{[]byte("[Note]"), []byte("[Warning]"), []byte("[ERROR]"), []byte("[Error]"), []byte("[System]")}

// levelled reports whether the head of a line has the level of a message.
func levelled(line []byte) bool {
	head := line[:min(len(line), 64)]
	return slices.ContainsFunc(levels, func(level []byte) bool { return bytes.Contains(head, level) })
}

// unwrapLines takes one wrapping off the lines that are a program's own without
// it, and off all lines if nearly every one has it: headings have it too.
func unwrapLines(text []byte) (out []byte, changed bool) {
	lines, with, proven, any := 0, make([]int, len(wrappings)), make([]int, len(wrappings)), false
	each(text, func(line []byte) {
		lines++
		any = any || quoted(line)
		if i, rest := wrapped(line); i >= 0 {
			with[i]++
			if own(rest) {
				proven[i]++
				any = true
			}
		}
	})
	if !any { // as nearly every log and listing
		return text, false
	}
	out = make([]byte, 0, len(text))
	for line := range bytes.Lines(text) {
		if quoted(line) {
			line, changed = line[len(quotation.Find(line)):], true
		} else if i, rest := wrapped(line); i >= 0 && proven[i] > 0 {
			const nearly = 10  // of eleven lines
			const numbered = 4 // a number before a name may be a size
			if own(rest) || i != numbered && bare.Match(rest) || with[i] >= nearly*(lines-with[i]) {
				line, changed = rest, true
				if i == 0 { // the other side of the frame
					line = append(bytes.TrimRight(line, "| \t\r\n"), '\n')
				}
			}
		}
		out = append(out, line...)
	}
	if !changed {
		return text, false
	}
	return out, true
}

// quoted reports whether a line begins as a quotation in a mail does.
func quoted(line []byte) bool {
	line = bytes.TrimLeft(line, " \t")
	return len(line) > 0 && line[0] == '>'
}

// each calls do for every line that isn't empty.
func each(text []byte, do func(line []byte)) {
	for line := range bytes.Lines(text) {
		if len(bytes.TrimSpace(line)) > 0 {
			do(line)
		}
	}
}

// wrapped returns which wrapping a line has and what follows it, -1 for none. What
// is a program's own line has none.
func wrapped(line []byte) (kind int, rest []byte) {
	has := beginnings.Look(line)
	if has.None() || own(line) || traced.In(has) {
		return -1, nil
	}
	for i, w := range wrappings {
		if prefix := w.rule.Groups(has); prefix != nil {
			return i, line[len(prefix[0]):]
		}
	}
	return -1, nil
}

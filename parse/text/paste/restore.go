package paste

import (
	"bytes"
	"regexp"
	"slices"

	"github.com/lastwrite/lastwrite/kit/sieve"
)

// signs holds what a line has that was changed on its way here: nearly no line of a
// large text is.
var signs sieve.Set

var (
	_ = signs.Rule(carriedForm())
	_ = signs.Rule(`(?m)[│┃]$`) // see trimmed
)

// carriedForm is an expression for a program's own line after something else, and for a
// quotation.
func carriedForm() string {
	form := quotation.String()
	for _, w := range wrappings {
		form += "|" + w.prefix + `[ \t]*(?:` + printedForm + `|[-dlscbp][rwxsStT-]{9}|.{4}-..-..[ T])`
	}
	return form
}

// A restoration gives lines back the form in which the server wrote them.
type restoration struct {
	sign *sieve.Rule // of a text that needs it
	do   func(block []byte) []byte
}

var (
	vertical = regexp.MustCompile(`(?m)^ *Variable_name: (wsrep_\w+)\n *Value: (.*)\n`)
	compact  = regexp.MustCompile(`"([\w.-]+)":\{"seqno":(-?\d+),"uuid":"([0-9a-f-]{36})"\}`)
)

// sizeKey is in a document about files. Its strings would pass for an incomplete listing.
var sizeKey = regexp.MustCompile(`"(?i:size|length|bytes)": ?"?\d`)

var restorations = []restoration{
	{signs.Rule(`(?m)` + stamp.String()), unstamped},
	{signs.Rule(`"seqno":`), func(block []byte) []byte { // kubectl -o json
		return jsonKey.ReplaceAll(block, []byte("$1$2: $3"))
	}},
	{signs.Rule(`safeToBootstrap: |Safe To Bootstrap: `), func(block []byte) []byte {
		return []byte(stateKeys.Replace(string(block)))
	}},
	{signs.Rule(`  [sS]eqno: `), func(block []byte) []byte {
		return recovery.ReplaceAll(block, []byte("$1 $3:$2\n"))
	}},
	{signs.Rule(`(?m)^(?:[0-9a-f-]{0,35}:-?\d+|[0-9a-f-]{36}:-?\d+|\d{1,9})$`), rejoined},
	{signs.Rule(`(?m)^[-dlscbp][rwxsStT-]{9}.* \d\d:\d\d$|^[ \t]*(?:\d{0,16}-)?\d{1,16}(?:\.meta)?$`), longLines},
	{signs.Rule(`Variable_name: wsrep_`), func(block []byte) []byte { // with \G
		return vertical.ReplaceAll(block, []byte("$1: $2\n"))
	}},
	{signs.Rule(`\{"seqno":`), func(block []byte) []byte { // kubectl -o jsonpath
		return compact.ReplaceAll(block, []byte("\n$1 $3:$2\n"))
	}},
	{signs.Rule(`safe\\_to\\_`), func(block []byte) []byte { // Markdown
		return bytes.ReplaceAll(block, []byte(`\_`), []byte("_"))
	}},
	{signs.Rule(`  "|(?m)^"`), func(block []byte) []byte {
		if sizeKey.Match(block) {
			return block
		}
		return jsonLine.ReplaceAllFunc(block, func(line []byte) []byte {
			return bytes.ReplaceAll(jsonLine.FindSubmatch(line)[1], []byte(`\n`), []byte("\n"))
		})
	}},
}

// changedOnTheWay reports whether a text has any sign. Lines of logs and of ls have
// none.
func changedOnTheWay(block []byte) bool {
	for line := range bytes.Lines(block) {
		if plainLog(line) || listed(line) {
			continue
		}
		if !signs.Look(line).None() {
			return true
		}
	}
	return false
}

// trimmed takes the blanks off the ends of all lines: editors and terminals leave them.
func trimmed(block []byte) []byte {
	out := make([]byte, 0, len(block))
	for line := range bytes.Lines(block) {
		out = append(append(out, bytes.TrimRight(line, "\r\n \t│┃")...), '\n') // with the borders of tmux
	}
	return out
}

// restored gives state files back the form in which the server wrote them.
func restored(block []byte) []byte {
	has := signs.Look(block)
	for _, r := range restorations {
		if r.sign.In(has) {
			block = r.do(block)
			has = signs.Look(block)
		}
	}
	return block
}

var (
	// cutPosition is what a log says of InnoDB's position where a terminal or a mail
	// program began a new line in it.
	cutPosition = regexp.MustCompile(`(?m)^(.*Recovered position:?)[ \t]*([0-9a-f-]*(?::-?\d*)?)\n([0-9a-f-]*:-?\d+|\d+)$`)
	position36  = regexp.MustCompile(`^[0-9a-f-]{36}:-?\d+$`)
)

// rejoined puts recovered positions together again.
func rejoined(block []byte) []byte {
	return cutPosition.ReplaceAllFunc(block, func(lines []byte) []byte {
		m := cutPosition.FindSubmatch(lines)
		joined := append(bytes.Clone(m[2]), m[3]...)
		complete := position36.Match(m[2])
		wide := bytes.IndexByte(lines, '\n') // the digits of another line are no part of a number
		if !position36.Match(joined) || complete && wide != 80 && wide != 132 {
			return lines
		}
		return slices.Concat(m[1], []byte(" "), joined)
	})
}

// unstamped takes the times off that containers are logged with.
func unstamped(block []byte) []byte {
	out := make([]byte, 0, len(block))
	for line := range bytes.Lines(block) {
		if dated(line) && line[10] == 'T' {
			line = line[len(stamp.Find(line)):]
		}
		out = append(out, line...)
	}
	return out
}

package plain

import (
	"bytes"
	"errors"
	"regexp"
	"slices"

	"github.com/lastwrite/lastwrite/parse"
)

// refusalSample is how much of a text shows its form. It is longer than nearly all lines.
const refusalSample = 16 << 10

var (
	unmarkedUTF16 = regexp.MustCompile(`\A\x00?(?:[\t-~]\x00){8}`)
	// mailHead has a field of MIME among the first lines, all of which are fields. A log may quote a mail further down.
	mailHead = regexp.MustCompile(`\A(?:From .*\n)?(?:[\w-]+:.*\n|[ \t].*\n)*(?i:MIME-Version|Content-Type|Content-Transfer-Encoding): `)
	markup   = regexp.MustCompile(`\A\s*(?:\{\\rtf|<(?i:!doctype|html|body|div|p|table)\b)`)
	// garbledPosition would be skipped or cut, and an earlier position of the log would count. U+FFFD matches a byte that is no UTF-8.
	garbledPosition = regexp.MustCompile(`Recovered position:? [0-9a-f-]{36}:(?:[<&]|-?\d*\x{FFFD})`)
	// appendedWords are "seqno" and "WSREP" as they are decoded if cmd.exe has appended them to a file in UTF-16, at an even or an odd offset.
	appendedWords = []string{"\u6573\u6e71", "\u7165\u6f6e", "\u5357\u4552", "\u5253\u5045"}
)

// Refusal returns an error for a decoded text that would be misread, or read only in part. start may be all of it.
func Refusal(start []byte) error {
	sample := start[:min(len(start), refusalSample)]
	_, hasLoneReturns := parse.LoneReturns("", sample)

	switch {
	case hasLoneReturns:
		return errors.New(`its lines end in carriage returns alone; convert them with tr '\r' '\n'`)
	case unmarkedUTF16.Match(sample):
		return errors.New("it is UTF-16 without a byte order mark; save it as UTF-8")
	case slices.ContainsFunc(appendedWords, func(word string) bool { return bytes.Contains(start, []byte(word)) }):
		return errors.New("it starts in UTF-16 and continues in another encoding; save each part in a file of its own")
	case mailHead.Match(sample):
		return errors.New("it is a saved mail; save its text and its attachments, and pass those")
	case markup.Match(sample):
		return errors.New("it is HTML or Rich Text; save it as plain text")
	case garbledPosition.Match(start):
		return errors.New("the seqno of a recovered position in it is no number; send the log unchanged")
	}
	return nil
}

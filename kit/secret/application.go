package secret

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/kit/secret/vocabulary"
)

// An application chooses the text and the number of an error with SIGNAL, and the server logs it without quotes.
// The forms were measured with MariaDB 10.11; those with MY- are MySQL 8's.
var (
	// raisedText matches the messages of an event, of init_file and of init_connect, which run nothing but the application's statements.
	raisedText = regexp.MustCompile(`(Event Scheduler: \[.*?\]\[.*?\] |\bERROR: (?:164[2-4]|\d{5})  |init_connect command failed; diagnostics area: ).+`)

	// An applier logs the errors of the server and of triggers alike. Each pattern has the text as its first group, and the number as its second.
	appliedTexts = []*regexp.Regexp{
		regexp.MustCompile(`event on table \S+; (.*?), Error_code: (?:MY-)?(\d+)`),
		regexp.MustCompile(`\b(?:Slave|Replica): (.*?) Error_code: (?:MY-)?(\d+)`),
		regexp.MustCompile(`\bvote on \S+: +(.*?), Error_code: (?:MY-)?(\d+)`),
		regexp.MustCompile(`\b[Ee]rror '(.*?)' on query(?:.*(?:error code|Error_code): (?:MY-)?(\d+))?`),
	}

	// nameInMessage matches what the server's own messages quote. Other rules decide on that.
	nameInMessage = regexp.MustCompile("'[^']*'|`[^`]*`|" + regexp.QuoteMeta(Placeholder))
)

// redactApplicationText removes the messages that an application may have written.
func redactApplicationText(line string) string {
	line = raisedText.ReplaceAllString(line, "${1}"+Placeholder)
	for _, pattern := range appliedTexts {
		at := pattern.FindStringSubmatchIndex(line)
		if at == nil {
			continue
		}

		hasOwnNumber := at[4] >= 0 && isApplicationError(line[at[4]:at[5]])
		if hasOwnNumber || !isServerText(line[at[2]:at[3]]) {
			line = line[:at[2]] + Placeholder + line[at[3]:]
		}
	}
	return line
}

// isApplicationError reports whether a number is a default of SIGNAL (ER_SIGNAL_WARN to ER_SIGNAL_EXCEPTION), or beyond those of the servers.
func isApplicationError(digits string) bool {
	number, _ := strconv.Atoi(digits) // too many digits give the largest number
	return 1642 <= number && number <= 1644 || number >= 20000
}

// isServerText reports whether a message has only the servers' words and small numbers. An application can also use a server's error number.
func isServerText(text string) bool {
	words := strings.FieldsFunc(nameInMessage.ReplaceAllString(text, " "), func(r rune) bool { return !isTokenRune(r) || r == '_' })
	return !slices.ContainsFunc(words, func(word string) bool { return !smallValue.MatchString(word) && !vocabulary.Has(strings.ToLower(word)) })
}

// AnnouncesApplicationText reports whether the next message is that of an application's statement (MariaDB/server sql/sql_connect.cc
// prepare_new_connection_state).
func AnnouncesApplicationText(line string) bool {
	return strings.HasSuffix(line, "(init_connect command failed)")
}

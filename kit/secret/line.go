package secret

import (
	"regexp"
	"strings"

	"github.com/lastwrite/lastwrite/kit/secret/vocabulary"
)

const secretWord = `pass|pwd|secret|token|auth|key|credential`

var (
	// rowData matches from where a message quotes a statement, a key or a record.
	rowData = regexp.MustCompile(`((?i:\bquery(?: \(0x\w+\))?|\bSQL|\bstatement|\bvalue|\brecord|\btuple): ['"]|\b(?:Query|QUERY)(?: \(0x\w+\))?: |` +
		`Duplicate entry |to use near |(?i:[,;] (?:sql|query|stmt) ?[:=] ?)|\bTUPLE\b|\bRECORD\b|; hex |--mysqld-args |` +
		`(?i:\b(?:insert|replace)(?: ignore)? into |\bupdate \S+ set |\bdelete from |\bvalues ?\()|\bWHERE ).*`)
	// literal matches from the first string of any other statement.
	literal = regexp.MustCompile(`(\b(?:SELECT|CALL|ALTER|CREATE|GRANT|SET|LOAD DATA) [^'"]*[ (=,])['"].*`)

	// credential matches the ways in which the scripts of a unit pass one.
	credential = regexp.MustCompile(`(\b[A-Z_]*(?:PWD|PASS|TOKEN|KEY)=|\b(?:mysql|mariadb)[\w-]* (?:.* )?-p|--password |--auth |--encrypt-key )\S+`)
	// afterSecret matches what follows a removed value without quotes: a password can have spaces. The next option or field ends it.
	afterSecret = regexp.MustCompile(`(?i)((?:passw(?:or)?d|sst[_-]auth) ?= ?` + regexp.QuoteMeta(Placeholder) + `).*?( --|; | [\w.-]+ ?=|$)`)

	// refusedOption matches a line of an option file as the server echoes it (MariaDB/server mysys/my_getopt.c handle_options).
	refusedOption = regexp.MustCompile(`((?:unknown|ambiguous) (?:variable|option) '(?:--)?)([\w-]*)(.*)`)
	// flagValue matches an option of a command line.
	flagValue  = regexp.MustCompile(`(--([\w-]+)=)(` + quoted + `|\S+)`)
	secretName = regexp.MustCompile(`(?i)^.*?(?:passw(?:or)?d|` + secretWord + `)`)
	// openName matches the options that only seem to hold a secret.
	openName = regexp.MustCompile(`(?i)[_-](?:file|filename|dir|path|size|limit|threshold|plugin|segments|policy|algorithm|threads|age|id)$|bypass|ssl[_-]key$`)
	// smallValue matches what is too short or too common for a secret.
	smallValue = regexp.MustCompile(`(?i)^(?:\d{0,3}[kmg]?|on|off|true|false)$`)
)

// RedactLine returns a line of a log without secrets, statements, row values and applications' messages, whatever the language of the message.
// It keeps the rest, also of a message that nobody knows.
func RedactLine(line string) string {
	line = redactRefusedOption(redactApplicationText(line))
	line = flagValue.ReplaceAllStringFunc(line, func(flag string) string {
		match := flagValue.FindStringSubmatch(flag)
		if isHarmlessOption(match[2], match[3]) {
			return flag
		}
		return match[1] + Placeholder
	})
	line = afterSecret.ReplaceAllString(Redact(line), "${1}${2}")
	for _, pattern := range []*regexp.Regexp{credential, rowData, literal} {
		line = pattern.ReplaceAllString(line, "${1}"+Placeholder)
	}
	return redactQuotedValues(line)
}

// QuotesData reports whether a line quotes a statement, a row or an application's message, which may go on in the next line.
func QuotesData(line string) bool {
	return raisedText.MatchString(line) || rowData.MatchString(line) || literal.MatchString(line) || redactQuotedValues(line) != line
}

func isSecretOption(name string) bool {
	return secretName.MatchString(name) && !openName.MatchString(name)
}

// isKnownOption reports whether each word of a name is one of the servers'. A misspelled option may be a secret one.
func isKnownOption(name string) bool {
	for _, word := range strings.FieldsFunc(name, isOptionSeparator) {
		if !vocabulary.Has(word) {
			return false
		}
	}
	return true
}

func isOptionSeparator(r rune) bool { return r == '_' || r == '-' || r == '.' }

func isHarmlessOption(name, value string) bool {
	return !isSecretOption(name) && (isKnownOption(name) || smallValue.MatchString(strings.Trim(value, `'"`)))
}

// IsOptionName reports whether what a server has refused as an option is a mere name, and no mistyped line with a secret in it.
func IsOptionName(name string) bool {
	for _, word := range strings.FieldsFunc(name, isOptionSeparator) {
		if !vocabulary.Has(word) && strings.Trim(word, "abcdefghijklmnopqrstuvwxyz") != "" {
			return false
		}
	}
	line := "unknown variable '" + name + "="
	return strings.HasPrefix(redactRefusedOption(line+"1'"), line)
}

// redactRefusedOption keeps only the name of an option that the server does not know. A wrong separator or a stray line break
// makes a password part of that name.
func redactRefusedOption(line string) string {
	at := refusedOption.FindStringSubmatchIndex(line)
	if at == nil {
		return line
	}
	head := line[:at[3]]
	name := line[at[4]:at[5]]
	rest := line[at[6]:]
	words := strings.FieldsFunc(name, isOptionSeparator)
	value, hasValue := strings.CutPrefix(rest, "=")
	isLower := strings.Trim(name, "abcdefghijklmnopqrstuvwxyz0123456789_-") == ""
	mayBeMisspelled := hasValue && isLower && !strings.ContainsAny(name, "0123456789")
	knownWords := 0
	for _, word := range words {
		if vocabulary.Has(word) {
			knownWords++
		}
	}
	switch known := secretName.FindString(name); {
	case knownWords == 0 && !(hasValue && isLower), knownWords < len(words) && !isLower && known == "":
		return head + Placeholder + "'"
	case known != "" && !isKnownOption(name) && !mayBeMisspelled:
		return head + known + Placeholder + "'"
	case rest == "" || strings.Trim(rest, "'") == "":
		return line
	case hasValue && !isSecretOption(name) && smallValue.MatchString(strings.TrimRight(value, "'")):
		return line
	case strings.ContainsAny(rest[:1], "=: "):
		return head + name + rest[:1] + Placeholder + "'"
	}
	return head + name + Placeholder + "'"
}

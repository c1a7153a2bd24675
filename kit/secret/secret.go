// Package secret removes passwords, keys and tokens from text that is quoted from evidence.
package secret

import (
	"strings"

	"github.com/lastwrite/lastwrite/kit/sieve"
)

// Placeholder stands for a removed value.
const Placeholder = "[redacted]"

const quoted = `'(?:[^'\\]|\\.|'')*'?|"(?:[^"\\]|\\.|"")*"?`

// A rule replaces the matches of a pattern.
type rule struct {
	pattern *sieve.Rule
	with    string
}

var ruleSet sieve.Set

var rules = []rule{
	{ruleSet.Rule(`(?s)-----BEGIN [A-Z0-9 ]*PRIVATE KEY-----.*?(?:-----END [A-Z0-9 ]*PRIVATE KEY-----|\z)`), Placeholder},
	{ruleSet.Rule(`(?i)(identified\s+(?:by|(?:with|via)\s+\S+\s+(?:as|by|using))\s+(?:password\s+)?)(?:` + quoted + `)`), "${1}" + Placeholder},
	{ruleSet.Rule(`(?i)(password\s*\(\s*|set\s+password\s+for\s+[^=]{1,200}=\s*)(?:` + quoted + `)`), "${1}" + Placeholder},
	// Old servers log the command line of the SST script with its credentials.
	{ruleSet.Rule(`(--(?:password|auth|encrypt-key)[ =]\s*)(?:` + quoted + `)`), "${1}" + Placeholder},
	{ruleSet.Rule(`(?i)([a-z][a-z0-9+.-]*://[^\s/@:]*:)[^\s/@]+@`), "${1}" + Placeholder + "@"},
	{ruleSet.Rule(`(?i)(\b(?:bearer|basic)\s+)[a-z0-9+/=._~-]{8,}`), "${1}" + Placeholder},
	{ruleSet.Rule(`(?i)((?:[?&]|\bx-amz-)[\w-]*(?:token|signature|credential)\s*[=:]\s*)[^\s&"']+`), "${1}" + Placeholder},
	{ruleSet.Rule(`(?i)(\b(?:api|secret|access) (?:key|token)(?: provided)?:\s*)\S*[^\s,;]`), "${1}" + Placeholder},
	// Incus and LXD quote the value of a setting that they refuse.
	{ruleSet.Rule(`(?i)((?:password|secret|token)[\w.]*["']\s+to\s+)(?:` + quoted + `)`), "${1}" + Placeholder},
	// Go's database/sql quotes the column value that it cannot convert (convert.go convertAssignRows).
	{ruleSet.Rule(`((?:\bstring|\[\]uint8) \()\\?".*"\)`), "${1}" + Placeholder + ")"},
	{ruleSet.Rule(`\b(?:AKIA|ASIA)[0-9A-Z]{16}\b`), Placeholder},
	{
		ruleSet.Rule(`(?i)((?:[\w.-]*(?:passw(?:or)?d|passphrase|secret|sst_auth|sst-auth|api_?key|access_?key|private_?key|filekey|` +
			`join_?token|session_?token|auth_?token)[\w.-]*|\bpass|\btkey)["']?\s*[=:]\s*)(?:'[^']*'?|"[^"]*"?|\S*[^\s,;])`),
		"${1}" + Placeholder,
	},
}

// MySQL's "Access denied" says whether a password was sent, which is a clue and no secret.
// The rules do not match it while its colon is replaced.
var (
	protect = strings.NewReplacer("(using password: YES)", "(using password\x00 YES)", "(using password: NO)", "(using password\x00 NO)")
	restore = strings.NewReplacer("(using password\x00 ", "(using password: ")
)

// Redact returns s without anything that looks like a password, a key or a token.
func Redact(s string) string {
	if isPlainWord(s) {
		return s
	}

	s = protect.Replace(s)
	if !ruleSet.Look([]byte(s)).None() { // few texts have a secret, and the rules are slow one by one
		s = applyRules(s)
	}
	return restore.Replace(s)
}

// isPlainWord spares the rules the thousands of file names in a report. Each rule needs a separator, or the prefix of a key of AWS.
func isPlainWord(s string) bool {
	return !strings.ContainsAny(s, " \t\n\f\r:=(") && !strings.Contains(s, "AKIA") && !strings.Contains(s, "ASIA")
}

func applyRules(s string) string {
	for _, r := range rules {
		s = r.pattern.Regexp().ReplaceAllString(s, r.with)
	}
	return s
}

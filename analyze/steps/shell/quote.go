package shell

import "strings"

// plain are the characters that no shell gives a meaning to within a word.
const plain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-./:,@%+="

// statement are the characters that no shell gives a meaning to within double
// quotes, bash's history included.
const statement = plain + " '()<>;*|"

// Quote writes text as one word of a POSIX shell, as it is where that is safe.
// Statements with values are in double quotes, as people write them.
func Quote(text string) string {
	if text != "" && strings.Trim(text, plain) == "" && text[0] != '-' && text[0] != '=' {
		return text
	}
	if strings.Contains(text, "'") && strings.Trim(text, statement) == "" {
		return `"` + text + `"`
	}
	return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
}

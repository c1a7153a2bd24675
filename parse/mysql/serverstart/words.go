package serverstart

import (
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
)

// An environment has the variables of a unit.
type environment map[string]string

func (e environment) assign(pairs []string) {
	for _, pair := range pairs {
		if name, value, ok := strings.Cut(pair, "="); ok {
			e[name] = value
		}
	}
}

// assignment matches one in an EnvironmentFile. A quoted value can have several lines.
var assignment = regexp.MustCompile(`(?m)^(\w+)[ \t]*=[ \t]*(?:("(?:[^"\\]|\\.)*"|'[^']*')|(.*))`)

func (e environment) assignLines(text string) {
	for _, match := range assignment.FindAllStringSubmatch(text, -1) {
		e[match[1]] = strings.Join(splitWords(match[2]), "") + match[3]
	}
}

var (
	wholeVariable  = regexp.MustCompile(`^\$\w+$`)
	bracedVariable = regexp.MustCompile(`\$\$|\$\{\w+\}`)

	serverProgram = regexp.MustCompile(`^(?:mariadbd|mysqld)(?:[-_]safe)?$`)
	// serverInScript matches the server's command in a shell script, up to the next operator.
	serverInScript = regexp.MustCompile(`(?:^|[\s/])(?:mariadbd|mysqld)(?:[-_]safe)?[ \t]((?:"[^"]*"|'[^']*'|[^;&|<>\n])*?)(?:(?: \d)?>|[;&|<\n]|$)`)
)

// serverWords returns the words after the server's program in an ExecStart, none if it runs an unknown script.
// Only $NAME as a word of its own is split, and ${NAME} is not: systemd.service(5), "Command lines".
func serverWords(execStart string, variables environment) []string {
	budget := maxUnitFile // a command cannot grow without bounds
	value := func(name string) string {
		if budget -= len(variables[name]); budget < 0 {
			return ""
		}
		return variables[name]
	}

	var words []string
	for _, word := range splitWords(strings.TrimLeft(execStart, "@-+!")) {
		if wholeVariable.MatchString(word) {
			words = append(words, splitWords(value(word[1:]))...)
			continue
		}
		words = append(words, bracedVariable.ReplaceAllStringFunc(word, func(reference string) string {
			if reference == "$$" {
				return "$"
			}
			return value(strings.Trim(reference, "${}"))
		}))
	}

	if len(words) > 2 && slices.Contains([]string{"sh", "bash", "dash"}, path.Base(words[0])) {
		return scriptWords(words[2], value)
	}
	if at := slices.IndexFunc(words, func(word string) bool { return serverProgram.MatchString(path.Base(word)) }); at >= 0 {
		return words[at+1:]
	}
	return nil
}

// scriptWords reads the script of sh -c, as newer units of MariaDB have it. A shell splits a value at blanks, even within quotes.
func scriptWords(script string, value func(name string) string) (words []string) {
	commands := serverInScript.FindAllStringSubmatch(script, -1)
	if len(commands) == 0 {
		return nil
	}

	for _, word := range splitWords(commands[len(commands)-1][1]) {
		if wholeVariable.MatchString(word) {
			words = append(words, strings.Fields(value(word[1:]))...)
		} else {
			words = append(words, os.Expand(word, value))
		}
	}
	return words
}

// splitWords splits at blanks outside of quotes, and removes the quotes and backslashes.
func splitWords(text string) (words []string) {
	var word []byte
	var quote byte
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case c == '\\' && quote != '\'' && i+1 < len(text):
			i++
			word = append(word, text[i])
		case quote != 0 && c == quote:
			quote = 0
		case quote == 0 && (c == '"' || c == '\''):
			quote = c
		case quote != 0 || c != ' ' && c != '\t' && c != '\n':
			word = append(word, c)
		case len(word) > 0:
			words = append(words, string(word))
			word = nil
		}
	}

	if len(word) > 0 {
		words = append(words, string(word))
	}
	return words
}

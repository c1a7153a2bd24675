package invocation

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/lastwrite/lastwrite/report/text"
)

const (
	foldLeast = 40  // columns that a folded text gets at least
	foldMost  = 120 // and at most
)

// PrintFolded prints what foldedFor returns. Text must be safe.
func PrintFolded(env Env, begin, text string) { fmt.Fprint(env.Stdout, FoldedFor(env, begin, text)) }

// FoldedFor is a line for standard output: its beginning as it is, and the text
// after that folded between words if it is too long for the terminal.
// Elsewhere a line stays a line, for grep.
func FoldedFor(env Env, begin, text string) string {
	width, terminal := env.Terminal(env.Stdout)
	if !terminal || width <= 0 {
		return begin + text + "\n"
	}
	return folded(min(max(width, foldLeast), foldMost), begin, text)
}

// folded is begin and text in lines of a width; those after the first are
// indented like the text. No word is cut.
func folded(width int, begin, text string) string {
	indent := utf8.RuneCountInString(begin)
	if indent > width/2 {
		indent = width / 8
	}
	return WrapHanging(width, begin, indent, strings.Fields(text))
}

// WrapHanging wraps words to a width. The first line starts with prefix, and the others with indent blanks.
func WrapHanging(width int, prefix string, indent int, words []string) string {
	if len(words) == 0 {
		return prefix + "\n"
	}

	// The part of the prefix beyond the indentation takes room from the first line.
	cells := []rune(prefix)
	margin := min(indent, len(cells))
	words = slices.Concat([]string{string(cells[margin:]) + words[0]}, words[1:])
	return string(cells[:margin]) + strings.Join(text.WrapWords(words, width-indent), "\n"+strings.Repeat(" ", indent)) + "\n"
}

package text

import (
	"strings"

	"github.com/clipperhouse/displaywidth"
	"github.com/olekukonko/tablewriter/pkg/twwarp"
)

// Wrap breaks s, which must be safe, into lines of at most width cells: at
// blanks, and inside a word only where the word is wider than a line. It
// returns at least one line. An absolute path stays whole even then: people
// copy it into commands, where its first part could name another directory.
func Wrap(s string, width int) []string { return fill(s, max(width, 20), chopUnlessPath) }

func chopUnlessPath(word string, width int) []string {
	if strings.HasPrefix(strings.TrimLeft(word, "'"), "/") {
		return []string{word}
	}
	return chop(word, width)
}

// longest is how many lines a word may take.
const longest = 3

// fill is Wrap for any width, with a function that cuts wide words. Blanks inside a line are kept.
func fill(s string, width int, cut func(word string, width int) []string) []string {
	var words []string
	for word := range strings.SplitSeq(strings.Trim(s, " "), " ") {
		words = append(words, cut(shorten(word, longest*width), width)...)
	}

	var lines []string
	for _, line := range WrapWords(words, width) {
		if line = strings.Trim(line, " "); line != "" {
			lines = append(lines, line)
		}
	}
	if lines == nil {
		return []string{""}
	}
	return lines
}

// WrapWords joins words, which may have styles, into lines of at most width cells. A wider word gets a line of its own.
func WrapWords(words []string, width int) (lines []string) {
	const (
		batchWords  = 128     // twwarp takes quadratic time
		widest      = 1000    // its costs have to fit into 32 bits
		overflowing = 1 << 30 // the cost of a line that is too wide: more than any layout without one
	)
	width = min(width, widest)

	// twwarp gets only the widths. It would measure by the locale, and equal input has to give equal scripts.
	shapes := make([]string, len(words))
	for i, word := range words {
		shapes[i] = blanks(min(displaywidth.Options{ControlSequences: true}.String(word), width))
	}

	for len(words) > 0 {
		batch := twwarp.WrapWords(shapes[:min(len(shapes), batchWords)], 1, width, overflowing)
		if len(shapes) > batchWords && len(batch) > 1 {
			batch = batch[:len(batch)-1] // the next words continue its last line
		}
		for _, line := range batch {
			lines = append(lines, strings.Join(words[:len(line)], " "))
			words, shapes = words[len(line):], shapes[len(line):]
		}
	}
	return lines
}

package prose

import (
	"fmt"
	"slices"
	"strings"
)

// Paragraph joins the sentences that are not empty.
func Paragraph(sentences ...Text) Text {
	isEmpty := func(s string) bool { return s == "" }
	return strings.Join(slices.DeleteFunc(slices.Clone(sentences), isEmpty), " ")
}

// Ended gives a text its full stop. It may begin with the name of a node, so its case stays.
func Ended(text Text) Text {
	if text == "" || strings.HasSuffix(text, "?") {
		return text
	}
	return strings.TrimSuffix(text, ".") + "."
}

// MostNamed is how many nodes, errors or outages one paragraph names.
const MostNamed = 6

// Shortened replaces the end of a long list with its count.
func Shortened(list []string) []string {
	if len(list) <= MostNamed {
		return list
	}
	return append(slices.Clone(list[:MostNamed-1]), fmt.Sprintf("%d more", len(list)-MostNamed+1))
}

// Text marks a field or a result that has our own words. They are only output, so that anybody can reword them: the
// architecture test finds by this type the code that searches or recognizes them. It is an alias, and needs no conversions.
type Text = string

// Then joins two texts with a full stop. Either may be empty, and the last one keeps its end.
func Then(first, second Text) Text {
	if first == "" || second == "" {
		return first + second
	}
	return Ended(first) + " " + second
}

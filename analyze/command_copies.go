package analyze

import (
	"regexp"
	"slices"
	"strings"
)

// outputPrefix matches the start of a path below the output of repair. A restore passes the directory and the name as two words.
var outputPrefix = regexp.MustCompile(`(?:^|[\s'"=])OUT/|\bsend \d+ OUT `)

// ReplaceOutput replaces OUT in the paths of a command line by out, which must need no quotes.
func ReplaceOutput(run, out string) string {
	return outputPrefix.ReplaceAllStringFunc(run, func(prefix string) string { return strings.Replace(prefix, "OUT", out, 1) })
}

// UsesCopies reports whether a command reads the output of repair.
func UsesCopies(c Command) bool { return outputPrefix.MatchString(c.Run) }

// UsedCopies returns the nodes whose repaired directories a command reads. It examines the text, because a plan file stores no Work.
func (c *Command) UsedCopies(nodes []string) (used []string) {
	for _, match := range outputPrefix.FindAllStringIndex(c.Run, -1) {
		if node := leadingNode(c.Run[match[1]:], nodes); node != "" && !slices.Contains(used, node) {
			used = append(used, node)
		}
	}
	return used
}

// quoting matches the characters that shell quoting adds, however often it was applied.
var quoting = regexp.MustCompile(`['"\\]`)

// leadingNode returns the node whose directory shell text starts with, "" if there is none. Of "db" and "db 2", the longer name wins.
func leadingNode(text string, nodes []string) (longest string) {
	const endsName = "/ \n),;"

	text = quoting.ReplaceAllString(text, "")
	for _, node := range nodes {
		rest, hasPrefix := strings.CutPrefix(text, quoting.ReplaceAllString(node, ""))
		isComplete := rest == "" || strings.Contains(endsName, rest[:1])
		if hasPrefix && isComplete && len(node) > len(longest) {
			longest = node
		}
	}
	return longest
}

package report

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// readable is the length up to which a name is left alone, in bytes.
const readable = 16

// Labels are short forms of the names of nodes, for pages that have no room for
// the full ones. No two nodes have the same label.
type Labels []label

// A label stands for a name that is longer.
type label struct {
	long, short string
	isNumbered  bool // short is no part of long, so it needs a legend
}

// claim matches what Kubernetes adds to the name of a volume, after or in
// front of it.
var claim = regexp.MustCompile(`-pvc-[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$|^pvc-[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}_`)

// LabelsOf returns the labels of all nodes of d.
func LabelsOf(d *Document) Labels {
	names := analyze.Gather(d.Clusters, func(c analyze.Cluster) []string {
		return lists.Map(c.Nodes, func(n *analyze.Node) string { return n.Name })
	})
	if slices.ContainsFunc(d.Clusters, hasPseudonyms) {
		return pseudonymLabels(names)
	}
	return NewLabels(names)
}

// NewLabels returns the labels of names: without the ID of the volume, the
// domain, and the beginning that all of them share.
func NewLabels(names []string) (out Labels) {
	names = slices.Compact(slices.Sorted(slices.Values(names)))
	if !slices.ContainsFunc(names, func(n string) bool { return len(n) > readable }) {
		return nil
	}
	short := names
	for _, shorten := range []func([]string) []string{withoutClaim, withoutDomain, withoutPrefix} {
		if next := shorten(short); distinct(next) {
			short = next
		}
	}
	for i, n := range names {
		if n != short[i] {
			out = append(out, label{long: n, short: short[i]})
		}
	}
	return out.longestFirst()
}

// longestFirst sorts labels for In: one name may be in another.
func (l Labels) longestFirst() Labels {
	slices.SortStableFunc(l, func(a, b label) int { return cmp.Compare(len(b.long), len(a.long)) })
	return l
}

func distinct(names []string) bool {
	return len(slices.Compact(slices.Sorted(slices.Values(names)))) == len(names) && !slices.Contains(names, "")
}

func withoutClaim(names []string) []string {
	return lists.Map(names, func(n string) string { return claim.ReplaceAllString(n, "") })
}

// withoutDomain drops the end from the first dot on, if all names share it.
func withoutDomain(names []string) []string {
	out := make([]string, len(names))
	_, domain, _ := strings.Cut(names[0], ".")
	for i, n := range names {
		host, rest, _ := strings.Cut(n, ".")
		if rest != domain || strings.Trim(host, "0123456789") == "" || strings.Contains(n, "/") {
			return names
		}
		out[i] = host
	}
	return out
}

// withoutPrefix drops the words at the beginning that all names share, but
// keeps one in front of a bare number: "galera-0".
func withoutPrefix(names []string) []string {
	if len(names) < 2 {
		return names
	}
	words := strings.SplitAfter(names[0], "-")
	shared := 0 // words
	for shared < len(words)-1 && !slices.ContainsFunc(names, func(n string) bool {
		rest, ok := strings.CutPrefix(n, strings.Join(words[:shared+1], ""))
		return !ok || rest == ""
	}) {
		shared++
	}
	cut := len(strings.Join(words[:shared], ""))
	if shared > 0 && slices.ContainsFunc(names, func(n string) bool { return n[cut] >= '0' && n[cut] <= '9' }) {
		cut -= len(words[shared-1])
	}
	return lists.Map(names, func(n string) string { return n[cut:] })
}

// In returns text with the labels in place of the names. A name that is part of
// a path, of a longer word or of a command line stays.
func (l Labels) In(text string) string {
	for _, name := range l {
		text = replaceWord(text, name.long, name.short)
	}
	return text
}

// replaceWord replaces word where it is alone.
func replaceWord(text, word, by string) string {
	var out strings.Builder
	for {
		at := strings.Index(text, word)
		if at < 0 {
			return out.String() + text
		}
		end := at + len(word)
		alone := (at == 0 || !inWord(text[at-1])) && (end == len(text) || !inWord(text[end]))
		out.WriteString(text[:at])
		if alone && !isArgument(out.String(), text[end:]) {
			out.WriteString(by)
		} else {
			out.WriteString(word)
		}
		text = text[end:]
	}
}

// flagWithNode matches a text that ends with a flag whose value is the name of a node.
var flagWithNode = regexp.MustCompile(`--(node|lost|running|choose|not-in) $`)

// isArgument reports whether the name between two texts is to be typed.
func isArgument(before, after string) bool {
	const longestFlag = 16
	return strings.HasPrefix(after, "=") || flagWithNode.MatchString(before[max(len(before)-longestFlag, 0):])
}

func inWord(c byte) bool {
	switch {
	case c == '-', c == '_', c == '/', c == '@', '0' <= c && c <= '9', 'a' <= c && c <= 'z', 'A' <= c && c <= 'Z':
		return true
	}
	return false
}

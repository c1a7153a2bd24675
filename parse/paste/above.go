package paste

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// nameAbove names nodes by the lines before their files: by the word after "on", or by
// the one in which the lines differ: "db1 says:" and "db2 says:".
func (p *parser) nameAbove() {
	var unnamed []*Node
	var above []string
	for _, n := range p.nodes {
		position := n.Log != nil && n.above != ""
		if n.Name == "" && (n.State != nil || position) {
			unnamed = append(unnamed, n)
			above = append(above, n.above)
		}
	}
	if len(unnamed) < 2 {
		return
	}
	names := located(above)
	if !distinct(names) {
		names = differing(above)
	}
	if distinct(names) {
		for i, n := range unnamed {
			n.Name = names[i]
		}
	}
}

// place is how people say where a file is from, in several languages.
var place = regexp.MustCompile(`(?i)(?:^|[\s(])(?:on|from|of|auf|von|vom|für|bei|sur|de|du|en|sul|su|no|na|op|for|host|node|server|knoten|rechner|maschine|noeud|nœud|serveur|nodo|servidor)[\s:]+` +
	`(?:(?:the|dem|der|den|le|la|el|il|host|node|server|knoten|rechner|maschine|noeud|nœud|serveur|nodo|servidor)[\s:]+)*["'` + "`" + `*]*(\w[\w.-]*\w)`)

// located returns the word that each line names as a place, "" for none. Of several it is
// the first with a number, as names of hosts have, or the last.
func located(above []string) []string {
	names := make([]string, len(above))
	for i, line := range above {
		for _, m := range place.FindAllStringSubmatch(line, -1) {
			names[i] = m[1]
			if strings.ContainsAny(m[1], "0123456789") {
				break
			}
		}
	}
	return names
}

// differing returns the first word in which lines of the same form differ. Those in
// brackets are addresses and remarks.
func differing(above []string) []string {
	var words [][]string
	shortest := -1
	for _, line := range above {
		w := strings.FieldsFunc(remark.ReplaceAllString(line, ""), func(r rune) bool {
			return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune("._-", r)
		})
		words = append(words, w)
		if shortest < 0 || len(w) < shortest {
			shortest = len(w)
		}
	}
	for _, w := range words {
		if len(w) != shortest {
			return nil
		}
	}
	var names []string // of the only place that differs
	for i := range shortest {
		var column []string
		for _, w := range words {
			column = append(column, strings.Trim(w[i], "._-"))
		}
		if len(slices.Compact(slices.Sorted(slices.Values(column)))) == 1 {
			continue
		}
		if names != nil {
			return nil
		}
		names = column
	}
	return names
}

// remark is what stands in brackets after a name.
var remark = regexp.MustCompile(`\([^()]*\)`)

// distinct reports whether there is a name for each node, another one for each, and none is
// only a number.
func distinct(names []string) bool {
	seen := map[string]bool{}
	for _, name := range names {
		if seen[name] || !strings.ContainsFunc(name, unicode.IsLetter) {
			return false
		}
		seen[name] = true
	}
	return len(names) > 0
}

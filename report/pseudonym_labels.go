package report

import (
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/report/pseudonym"
)

// labelStem begins the label of a pseudonym. It is not "node" or "db": the owner of the files would take those for real names.
const labelStem = "anon"

func hasPseudonyms(c analyze.Cluster) bool {
	return slices.ContainsFunc(c.Caveats, func(x analyze.Caveat) bool { return x.Kind == analyze.CaveatPseudonyms })
}

// pseudonymLabels numbers the names that have a pseudonym in them. A pseudonym keeps the short number at the end of the
// real name, and so does its label unless another name has that number too. The others get the lowest free numbers.
func pseudonymLabels(names []string) (out Labels) {
	const mostDigits = 3
	names = slices.Compact(slices.SortedFunc(slices.Values(names), natural))
	hidden := lists.Where(names, pseudonym.IsIn)
	ownLabel := func(name string) string { return labelStem + name[len(strings.TrimRight(name, "0123456789")):] }

	claims := map[string]int{}
	for _, name := range slices.Concat(names, lists.Map(hidden, ownLabel)) {
		claims[name]++
	}

	next := 0
	for _, name := range hidden {
		short := ownLabel(name)
		if digits := len(short) - len(labelStem); digits == 0 || digits > mostDigits || claims[short] > 1 {
			for isTaken := true; isTaken; isTaken = claims[short] > 0 {
				next++
				short = labelStem + strconv.Itoa(next)
			}
		}
		out = append(out, label{long: name, short: short, isNumbered: true})
	}
	return out.longestFirst()
}

// Legend says which pseudonyms the labels of a cluster's nodes stand for, "" if none has such a label. Commands and JSON have the pseudonyms.
func (l Labels) Legend(c *analyze.Cluster) string {
	own := lists.Where(l, func(x label) bool {
		return x.isNumbered && slices.ContainsFunc(c.Nodes, func(n *analyze.Node) bool { return n.Name == x.long })
	})
	slices.SortFunc(own, func(a, b label) int { return natural(a.short, b.short) })
	return strings.Join(lists.Map(own, func(x label) string { return x.short + "=" + x.long }), ", ")
}

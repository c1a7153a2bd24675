package report

import (
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/internal/secret/pseudonym"
)

// labelStem begins the label of a pseudonym. It is not "node" or "db": the owner of the files would take those for real names.
const labelStem = "anon"

func hasPseudonyms(c analyze.Cluster) bool {
	return slices.ContainsFunc(c.Caveats, func(x analyze.Caveat) bool { return x.Kind == analyze.CaveatPseudonyms })
}

// pseudonymLabels numbers the names that have a pseudonym in them. A pseudonym keeps the number at the end of the real
// name, and so does its label if those numbers differ.
func pseudonymLabels(names []string) (out Labels) {
	names = slices.Compact(slices.SortedFunc(slices.Values(names), natural))
	hidden := lists.Where(names, pseudonym.IsIn)

	short := lists.Map(hidden, func(name string) string { return labelStem + name[len(strings.TrimRight(name, "0123456789")):] })
	isUnfit := func(label string) bool {
		const mostDigits = 3
		return label == labelStem || len(label) > len(labelStem)+mostDigits
	}
	if !distinct(short) || slices.ContainsFunc(short, isUnfit) {
		for i := range short {
			short[i] = labelStem + strconv.Itoa(i+1)
		}
	}
	if slices.ContainsFunc(short, func(label string) bool { return slices.Contains(names, label) }) {
		return nil
	}

	for i, name := range hidden {
		out = append(out, label{long: name, short: short[i], isNumbered: true})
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

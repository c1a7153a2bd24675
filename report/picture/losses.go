package picture

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// givenUp marks the entries that the recommended plan loses.
const givenUp analyze.Mark = "given-up"

// WithLosses returns copies of the nodes whose pictures also show what a plan gives up.
func WithLosses(nodes []*analyze.Node, p *analyze.Plan) []*analyze.Node {
	lost := map[string][]analyze.Stretch{}
	for _, l := range p.Loses {
		if l.From > 0 {
			lost[l.Node] = append(lost[l.Node], analyze.Stretch{Mark: givenUp, First: l.From, Last: l.To})
		}
	}
	return lists.Map(nodes, func(n *analyze.Node) *analyze.Node {
		return &analyze.Node{Name: n.Name, Picture: slices.Concat(n.Picture, lost[n.Name])}
	})
}

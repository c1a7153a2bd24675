package analyze

import (
	"cmp"
	"fmt"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/parse"
)

// admitOutsiders gives a fate and a comparison to the nodes that the family did not see when it drafted
// the plan, because they have no data files. It returns their premises.
func (c *Cluster) admitOutsiders(p *Plan) (premises []Premise) {
	base := lists.First(c.Nodes, func(n *Node) bool { return n.Name == p.Base })
	if base == nil || len(p.Fates) == 0 {
		return nil
	}
	for _, n := range lists.Where(c.Nodes, func(n *Node) bool { return n.isOutsider }) {
		p.Fates = append(p.Fates, NodeFate{Node: n.Name, Fate: FateUnused})
		premises = append(premises, relateOutsider(n, base))
		if loss, isAhead := leadOf(n, base); isAhead {
			p.Loses = append(p.Loses, loss)
			premises = append(premises, InHistory.Of(n.Name).Contradicted(n.Name+" has "+loss.Text, statedPosition(n)...))
		}
	}
	return premises
}

// relateOutsider says what is left open about a node of which only a position is known, or not even that.
func relateOutsider(n, base *Node) Premise {
	claim := InHistory.Of(n.Name)
	_, isAhead := leadOf(n, base)
	remedy := "provide the whole data directory of " + n.Name
	switch {
	case n.Empty, n.Role == "arbitrator":
		return claim.Shown("the input for "+n.Name+" holds no database", Quote(n.Name, parse.Span{File: "."}, "no database"))
	case n.Position.Bound == Exact && isAhead:
		return claim.Shown("the position of "+n.Name+" is exact", statedPosition(n))
	case n.Position.Bound == Exact, base.Observed.State() == StateServing && base.Running && !isAhead:
		assumption := "accepted no writes while separated from " + base.Name + " (no data files were provided to check that)"
		return claim.AssumedOfSubject(assumption, statedPosition(n)...).EndedBy(remedy)
	}
	return claim.Unknown(n.Name+" may be ahead, and its data files were not provided", statedPosition(n)...).EndedBy(remedy)
}

// leadOf returns the entries by which a node's position is beyond that of the base.
func leadOf(n, base *Node) (loss Loss, isAhead bool) {
	own := n.Position
	kept := base.Position
	if own.Bound == None || cmp.Or(cmp.Compare(own.Term, kept.Term), cmp.Compare(own.Index, kept.Index)) <= 0 {
		return Loss{}, false
	}
	loss = Loss{Node: n.Name, Unextractable: true, Text: "entries of a later term than " + base.Name + " has"}
	if own.Index > kept.Index {
		loss.Entries = own.Index - kept.Index
		loss.From = kept.Index + 1
		loss.To = own.Index
		loss.Text = fmt.Sprintf("%s, which %s lacks", prose.Range(prose.Either(own.Term == 0, "seqno", "entry"), loss.From, loss.To), base.Name)
	}
	return loss, true
}

func statedPosition(n *Node) []Evidence {
	if n.Position.Bound == None {
		return nil
	}
	return Quote(n.Name, parse.Span{File: ".", Field: "position"}, prose.Number(n.Position.Index))
}

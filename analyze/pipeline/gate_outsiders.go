package pipeline

import (
	"cmp"
	"fmt"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
)

// admitOutsiders gives a fate and a comparison to the nodes that the family did not see when it drafted
// the plan, because they have no data files. It returns their premises.
func admitOutsiders(c *analyze.Cluster, p *analyze.Plan) (premises []analyze.Premise) {
	base := lists.First(c.Nodes, func(n *analyze.Node) bool { return n.Name == p.Base })
	if base == nil || len(p.Fates) == 0 {
		return nil
	}
	for _, n := range lists.Where(c.Nodes, func(n *analyze.Node) bool { return n.IsOutsider }) {
		p.Fates = append(p.Fates, analyze.NodeFate{Node: n.Name, Fate: analyze.FateUnused})
		premises = append(premises, relateOutsider(n, base))
		if loss, isAhead := leadOf(n, base); isAhead {
			p.Loses = append(p.Loses, loss)
			premises = append(premises, analyze.InHistory.Of(n.Name).Contradicted(n.Name+" has "+loss.Text, statedPosition(n)...))
		}
	}
	return premises
}

// relateOutsider says what is left open about a node of which only a position is known, or not even that.
func relateOutsider(n, base *analyze.Node) analyze.Premise {
	claim := analyze.InHistory.Of(n.Name)
	_, isAhead := leadOf(n, base)
	remedy := "provide the whole data directory of " + n.Name
	switch {
	case n.Empty, n.Role == "arbitrator":
		return claim.Shown("the input for "+n.Name+" holds no database", analyze.Quote(n.Name, parse.Span{File: "."}, "no database"))
	case n.Position.Bound == analyze.Exact && isAhead:
		return claim.Shown("the position of "+n.Name+" is exact", statedPosition(n))
	case n.Position.Bound == analyze.Exact, base.Observed.State() == analyze.StateServing && base.Running && !isAhead:
		assumption := "accepted no writes while separated from " + base.Name + " (no data files were provided to check that)"
		return claim.AssumedOfSubject(assumption, statedPosition(n)...).EndedBy(remedy)
	}
	return claim.Unknown(n.Name+" may be ahead, and its data files were not provided", statedPosition(n)...).EndedBy(remedy)
}

// leadOf returns the entries by which a node's position is beyond that of the base.
func leadOf(n, base *analyze.Node) (loss analyze.Loss, isAhead bool) {
	own := n.Position
	kept := base.Position
	if own.Bound == analyze.None || cmp.Or(cmp.Compare(own.Term, kept.Term), cmp.Compare(own.Index, kept.Index)) <= 0 {
		return analyze.Loss{}, false
	}
	loss = analyze.Loss{Node: n.Name, Unextractable: true, Text: "entries of a later term than " + base.Name + " has"}
	if own.Index > kept.Index {
		loss.Entries = own.Index - kept.Index
		loss.From = kept.Index + 1
		loss.To = own.Index
		loss.Text = fmt.Sprintf("%s, which %s lacks", prose.Range(prose.Either(own.Term == 0, "seqno", "entry"), loss.From, loss.To), base.Name)
	}
	return loss, true
}

func statedPosition(n *analyze.Node) []analyze.Evidence {
	if n.Position.Bound == analyze.None {
		return nil
	}
	return analyze.Quote(n.Name, parse.Span{File: ".", Field: "position"}, prose.Number(n.Position.Index))
}

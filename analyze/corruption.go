package analyze

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/startlog"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
)

// HasLoggedCorruption reports whether the node's server has logged damage to its data that is not known to be cured.
func (n *Node) HasLoggedCorruption() bool {
	return n.Observed.Log != nil && len(n.Observed.Log.Corruptions) > 0
}

// hasFailedAsDonor reports whether such damage has stopped a state transfer from the node.
func (n *Node) hasFailedAsDonor() bool {
	return n.HasLoggedCorruption() && slices.ContainsFunc(n.Observed.Log.Corruptions, func(c startlog.Corruption) bool { return c.IsOfTransfer })
}

// canBeRefilled reports whether other members run in the node's history, and none of them has logged corruption. Any of them may be the donor.
func (n *Node) canBeRefilled(nodes []*Node) bool {
	if n.System == "cowsql" { // its members replicate pages, and so their damage
		return false
	}

	donors := lists.Where(nodes, func(o *Node) bool { return o != n && o.Observed.MayServe() && o.hasTablesOf(n) })
	return len(donors) > 0 && !slices.ContainsFunc(donors, (*Node).HasLoggedCorruption)
}

func (n *Node) hasTablesOf(peer *Node) bool {
	return n.Position.History == peer.Position.History && n.Member != "no" && n.Role != "logger" && n.Role != "arbitrator"
}

// CorruptionFinding describes a node that HasLoggedCorruption. nodes are those of its cluster.
func (n *Node) CorruptionFinding(nodes []*Node) Finding {
	reports := n.Observed.Log.Corruptions
	places := lists.Distinct(reports, func(r startlog.Corruption) string { return cmp.Or(r.DataFile, "its tables") })
	place := places[0] + prose.If(len(places) > 1, " and %s", prose.Count(len(places)-1, "other file"))
	evidence := Gather(reports, func(r startlog.Corruption) []Evidence {
		return Quote(n.Name, parse.Span{File: r.File, Offset: r.Offset}, "a report of corruption")
	})

	var found Findings
	found.Add("LWX023", n.Name, evidence, "Its server has logged corruption in %s, and nothing shows a repair. Queries that read the damaged part fail.", place)
	f := found.Found[0]
	f.Lead = n.Name + " has logged corruption in " + place + "."

	if n.canBeRefilled(nodes) {
		f.Impact.Harmless = "the other members have their own copies of the tables"
		f.Advice = "Check that the other members can read the damaged tables. Stop the server on this node only, then collect and analyze again: " +
			"that plan sets its data aside, and copies that of another member."
	} else {
		f.Impact = Impact{LossUnknown: "tables of " + n.Name + " are damaged", IsEarlier: true}
		f.Advice = "Take a snapshot of its data directory. Do not replace the data of any node until you have an intact copy of each damaged table."
	}
	return f
}

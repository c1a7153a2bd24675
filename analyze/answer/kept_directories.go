package answer

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// keptDirectoryNotes lists the old data on the hosts of a healthy cluster. During an outage it may be needed, so nothing invites its deletion then.
func keptDirectoryNotes(c *analyze.Cluster) (notes []string) {
	if !isHealthy(c) {
		return nil
	}

	for _, n := range c.Nodes {
		if facts := n.Observed.Facts; facts != nil && facts.Storage != nil && len(facts.Storage.Kept) > 0 {
			notes = append(notes, prose.Name(n.Name)+" keeps old data in "+prose.Join(lists.Map(facts.Storage.Kept, describeKept))+".")
		}
	}
	if len(notes) == 0 {
		return nil
	}

	// Typed steps leave no script.
	hasScript := func(n *analyze.Node) bool { return n.Observed.Facts != nil && len(n.Observed.Facts.Records) > 0 }
	remedy := prose.Either(slices.ContainsFunc(c.Nodes, hasScript), `run the newest recovery script with "cleanup"`, "delete it")
	return append(notes, "Old data may have the only copy of discarded writes. Once you do not need it, "+remedy+".")
}

func describeKept(d nodestate.KeptDirectory) string {
	return d.Path + " (" + prose.If(d.IsPartial, "at least ") + prose.Size(d.Bytes) + ")"
}

package analyze

import (
	"fmt"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/parse"
)

// NeedsNewer returns the plan for nodes with files of a release that this program
// does not know: it changes nothing.
func NeedsNewer(nodes []string) Plan {
	title := fmt.Sprintf("This version of lastwrite is too old for the files of %s. "+
		"Upgrade lastwrite, and change nothing on the nodes until then", prose.Join(nodes))
	return Request("newer-lastwrite", title, "a newer release wrote these files")
}

// withoutNewer takes back what was concluded from files of a release that is
// newer than this program. The release that wrote them reads them: they are
// neither damaged nor lost, no position is known from them, and no directory that
// holds them may be changed.
func (c *Cluster) withoutNewer() {
	var nodes []string
	var found []Finding
	var example parse.Damage
	for _, n := range c.Nodes {
		newer := slices.DeleteFunc(slices.Clone(n.Damage), func(d parse.Damage) bool { return d.Kind != parse.NewVersion })
		if len(newer) == 0 || n.Member == "no" {
			continue
		}
		nodes, example = append(nodes, n.Name), newer[0]
		found = append(found, Finding{
			ID: "LWX005", Node: n.Name, Evidence: QuoteDamage(n.Name, newer),
			Detail: "This version of lastwrite cannot read these files, so the position is unknown. This does not mean that the files are damaged.",
		})
		n.Start = Start{Outcome: Unknown, Server: n.Start.Server, Why: n.Start.Why}
		n.Position, n.Picture, n.Lacks = Position{History: n.Position.History, Bound: None}, nil, ""
		c.Findings = slices.DeleteFunc(c.Findings, func(f Finding) bool {
			// Other findings about the node can rest on what the unread files seemed to lack.
			return f.Node == n.Name && !f.IsOfLog || slices.ContainsFunc(f.Evidence, func(e Evidence) bool {
				return e.Node == n.Name && slices.ContainsFunc(newer, func(d parse.Damage) bool { return d.File == e.File })
			})
		})
	}
	if len(nodes) == 0 {
		return
	}
	c.Findings = append(found, c.Findings...)
	ask := NeedsNewer(nodes)
	ask.Title += fmt.Sprintf(". The format version of %s is %s (supported: %s)", path.Base(example.File), example.Got, example.Want)
	c.Plans = []Plan{ask}
	c.Sources = nil
	c.ObjectLosses = nil
	c.Verdict = Verdict{Reason: fmt.Sprintf("%s %s files from a release that is newer than this version "+
		"of lastwrite", prose.Join(nodes), prose.Verb(len(nodes), "has", "have"))}
	for i := range c.Histories {
		c.Histories[i].Ranking = nil
	}
}

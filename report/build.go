package report

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse"
)

// A Catalog knows the words that belong to a finding's ID.
type Catalog interface {
	// Lookup returns the title, the severity and the path of the page of a
	// finding. ok is false if there is no such ID.
	Lookup(id string) (title, severity, docs string, ok bool)
}

// New returns the report on clusters. The same arguments give the same
// Document: what has no order of its own is sorted, no list is nil, and text
// from files is valid UTF-8 (an invalid byte shows as \xNN). The order of
// evidence, of changes, and of plans with their parts is the analysis' own.
// The arguments stay as they are.
func New(tool Tool, inputs []Input, clusters []analyze.Cluster, notes []Note, cat Catalog) *Document {
	d := Complete(&Document{Schema: Schema, Tool: tool, Inputs: inputs, Clusters: clusters, Notes: notes})
	for i := range d.Inputs {
		slices.SortFunc(d.Inputs[i].Changed, natural)
	}
	slices.SortStableFunc(d.Inputs, func(a, b Input) int {
		return cmp.Or(natural(a.Path, b.Path), natural(a.Node, b.Node))
	})
	for i := range d.Clusters {
		finish(&d.Clusters[i], clusters[i].Plans, cat)
	}
	slices.SortStableFunc(d.Clusters, func(a, b analyze.Cluster) int {
		return cmp.Or(natural(a.ID, b.ID), cmp.Compare(a.System, b.System), natural(a.Name, b.Name))
	})
	SortNotes(d.Notes)
	return d
}

// SortNotes puts notes into the order of reports: the worst first, then by path.
func SortNotes(notes []Note) {
	slices.SortStableFunc(notes, func(a, b Note) int {
		return cmp.Or(bySeverity(a.Severity, b.Severity), natural(a.Path, b.Path), cmp.Compare(a.Text, b.Text))
	})
}

// SetCustody adds a chain of custody, nil for none.
func (d *Document) SetCustody(c *Custody) {
	if c == nil {
		return
	}
	d.Custody = Complete(c)
	slices.SortStableFunc(d.Custody.Inputs, func(a, b CustodyInput) int { return natural(a.Path, b.Path) })
}

// applyGate copies what the gate decided into the parts of a cluster that outputs show.
func applyGate(c *analyze.Cluster, plans []analyze.Plan) {
	for i := range plans {
		if len(plans[i].Loses) == 0 {
			stated := plans[i].StatedLosses()
			c.Plans[i].Loses = *Complete(&stated)
		}
	}
}

// finish sorts a cluster, fills in what the analysis left open, and adds the
// words of the catalog. plans are those of the analysis, with all their parts.
func finish(c *analyze.Cluster, plans []analyze.Plan, cat Catalog) {
	applyGate(c, plans)
	ofAnalysis := lists.Where(c.Caveats, func(x analyze.Caveat) bool { return x.Kind == analyze.CaveatBundle })
	c.Caveats = slices.Concat(ofAnalysis, environmentCaveats(&c.Answer))
	for _, names := range [][]string{c.Verdict.MostRecent, c.Verdict.MostRecentStartable, c.Verdict.Missing} {
		slices.SortFunc(names, natural)
	}
	for _, h := range c.Histories {
		slices.SortFunc(h.Nodes, natural)
		for _, equals := range h.Ranking {
			slices.SortFunc(equals, natural)
		}
	}
	slices.SortStableFunc(c.Histories, func(a, b analyze.History) int { return natural(a.ID, b.ID) })
	for _, n := range c.Nodes {
		finishNode(n)
	}
	slices.SortStableFunc(c.Nodes, func(a, b *analyze.Node) int {
		return cmp.Or(natural(a.Name, b.Name), natural(a.Path, b.Path))
	})
	for i := range c.Findings {
		f := &c.Findings[i]
		title, severity, docs, ok := cat.Lookup(f.ID)
		if !ok {
			title, severity = f.ID, string(analyze.Warning)
		}
		f.Title, f.Severity, f.Docs = cmp.Or(f.Title, title), cmp.Or(f.Severity, analyze.Severity(severity)), docs
	}
	slices.SortStableFunc(c.Findings, func(a, b analyze.Finding) int {
		return cmp.Or(bySeverity(a.Severity, b.Severity), natural(a.ID, b.ID), natural(a.Node, b.Node),
			cmp.Compare(a.Detail, b.Detail))
	})
	for i := range c.Plans {
		for j := range c.Plans[i].Steps {
			c.Plans[i].Steps[j].From = sources(&plans[i].Steps[j])
		}
	}
}

func finishNode(n *analyze.Node) {
	n.Member = cmp.Or(n.Member, "unknown")
	n.Position.Bound = cmp.Or(n.Position.Bound, analyze.None)
	n.Start.Outcome = cmp.Or(n.Start.Outcome, analyze.Unknown)
	if n.Facts == nil {
		n.Facts = struct{}{}
	}
	parse.SortDamage(n.Damage)
	slices.SortStableFunc(n.Picture, func(a, b analyze.Stretch) int {
		return cmp.Or(cmp.Compare(a.First, b.First), cmp.Compare(a.Last, b.Last),
			cmp.Compare(a.Mark, b.Mark), cmp.Compare(a.Label, b.Label))
	})
}

// sources names what the file of a step is made of.
func sources(s *analyze.Step) []string {
	from := []string{}
	for _, p := range s.Parts {
		from = append(from, validText(partSource(&p)))
	}
	for _, m := range s.Members {
		from = append(from, validText(fmt.Sprintf("%s as %s", cmp.Or(m.File, literal(m.Data)), m.Name)))
	}
	return from
}

// partSource names where a part of a file comes from.
func partSource(p *analyze.Part) string {
	switch {
	case p.Large != nil:
		return fmt.Sprintf("a database of %d bytes", p.Large.Size)
	case p.Node == "":
		return literal(p.Data)
	case p.Length >= 0:
		return fmt.Sprintf("%s:%s@%d+%d", p.Node, p.File, p.Offset, p.Length)
	case p.Offset > 0:
		return fmt.Sprintf("%s:%s@%d to its end", p.Node, p.File, p.Offset)
	}
	return p.Node + ":" + p.File
}

func literal(data []byte) string {
	if len(data) == 1 {
		return "literal 1 byte"
	}
	return fmt.Sprintf("literal %d bytes", len(data))
}

// bySeverity orders severities, worst first.
func bySeverity(a, b analyze.Severity) int {
	order := []analyze.Severity{analyze.Error, analyze.Warning, analyze.Info}
	return cmp.Compare(position(order, a), position(order, b))
}

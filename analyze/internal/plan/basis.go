package plan

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// basis returns the premises of the draft's loss statement. The builder owns the list: a claim that the
// strategy has not settled is unknown.
func (d *Draft) basis(a *account) analyze.Basis {
	var required []analyze.Claim
	premises := slices.Concat(a.premises, d.Witnesses)
	if len(d.Nodes)+len(d.Premises) > 0 { // other drafts only ask for something
		required = d.claims()
		premises = append(premises,
			analyze.DisksFlush.Of("").Standing("the disks kept what the servers flushed"),
			analyze.LatestState.Of("").Standing("each directory is the latest state of its node, unless another file contradicts that"))
	}
	return analyze.NewBasis(required, premises)
}

func (d *Draft) claims() []analyze.Claim {
	claims := []analyze.Claim{analyze.MembersPresent.Of("")}
	for _, name := range append(lists.Map(d.Nodes, func(n Node) string { return n.Name }), d.Uncopied...) {
		if name != d.Base {
			claims = append(claims, analyze.InHistory.Of(name))
		}
	}
	return append(claims, analyze.NoOutsideWrites.Of(""), analyze.FilesComplete.Of(d.Base), analyze.CommitsDurable.Of(""))
}

// ownPremises returns what the strategy states, and what its comparisons and losses imply.
func (d *Draft) ownPremises() []analyze.Premise {
	premises := slices.Clone(d.Premises)
	steps := analyze.StepsKeepData.Of("")
	for _, doubt := range distinct(d.Doubts) {
		premises = append(premises, steps.Unknown(doubt))
	}
	for _, condition := range distinct(d.Conditions) {
		premises = append(premises, steps.Assumed(condition))
	}
	for _, n := range d.Nodes {
		if n.Name != d.Base {
			premises = append(premises, n.Comparison.premises(n.Name, d.Base)...)
		}
	}
	for _, loss := range append(analyze.Gather(d.Nodes, func(n Node) []analyze.Loss { return n.Losses }), d.Losses...) {
		premises = append(premises, analyze.StepsKeepData.Of(loss.Node).Contradicted(loss.Text))
	}
	return premises
}

// premises returns those of the comparison, and one for writes that the base lacks or may lack.
func (c Comparison) premises(node, base string) []analyze.Premise {
	claim := analyze.InHistory.Of(node)
	premises := slices.Clone(c.Premises)
	for _, loss := range c.Losses {
		premises = append(premises, claim.Contradicted(loss.Text))
	}
	var doubt string
	switch {
	case c.Relation == Contained:
		return premises
	case c.Relation == NotCompared:
		doubt = fmt.Sprintf("the data of %s could not be compared with that of %s", node, base)
	case len(c.Losses) > 0:
		return premises
	case c.Relation == Forked:
		doubt = fmt.Sprintf("%s diverged from %s, and its own writes cannot be counted", node, base)
	default:
		doubt = fmt.Sprintf("%s may have writes that %s lacks", node, base)
	}
	return append(premises, claim.Unknown(doubt).InGeneral())
}

// IsProven reports whether evidence shows that the base has every write of the node.
func (c Comparison) IsProven() bool {
	isShown := func(p analyze.Premise) bool { return p.Support == analyze.Shown }
	return c.Relation == Contained && len(c.Premises) > 0 && len(lists.Where(c.Premises, isShown)) == len(c.Premises)
}

// overwritesUnproven reports whether a transfer would replace the files of a node that may have writes of its own.
func (d *Draft) overwritesUnproven() bool {
	return slices.ContainsFunc(d.Nodes, func(n Node) bool {
		return n.Fate == analyze.FateResynced && !n.Comparison.IsProven()
	})
}

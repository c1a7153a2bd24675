package answer

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// choices words a decision: between nodes to continue from, or between plans for the same node. Each sentence of costs follows a space.
func choices(c *analyze.Cluster, plans []analyze.Plan) (decision, costs string) {
	if areOptions(plans) {
		return fmt.Sprintf("there are %d options.", len(plans)), listOptions(c, plans)
	}
	var firsts []analyze.Plan // of each base
	for _, p := range plans {
		if p.Base != "" && !slices.ContainsFunc(firsts, func(q analyze.Plan) bool { return q.Base == p.Base }) {
			firsts = append(firsts, p)
		}
	}
	if len(firsts) < 2 {
		return plans[0].Title + ".", ""
	}
	provided := sharedCondition(plans)
	names := lists.Map(firsts, func(p analyze.Plan) string { return prose.Name(p.Base) })
	last := len(names) - 1
	decision = "continue from " + strings.Join(names[:last], ", from ") + " or from " + names[last] + "."
	assumption := prose.If(provided != "", " These choices assume that %s.", provided)
	if !slices.ContainsFunc(firsts, func(p analyze.Plan) bool { return !isUncounted(c, &p) }) {
		return decision, " Each choice loses the data that only the other nodes have, which cannot be counted." + assumption
	}

	for i, p := range firsts {
		if !hasKnownLoss(c, &p) {
			continue
		}
		loss := LossesOf(c, &p)
		if provided != "" {
			loss = counted(c, &p)
		}
		costs += " Choosing " + names[i] + " " + loss.Text + "."
	}
	return decision, costs + assumption
}

// sharedCondition returns what the losses of all plans assume, "" if they differ in that. It is said once.
func sharedCondition(plans []analyze.Plan) string {
	provided := plans[0].Provided
	differs := slices.ContainsFunc(plans, func(p analyze.Plan) bool { return p.Provided != provided })
	return prose.If(!differs, "%s", provided)
}

// describeOptions gives the block a table in the place of the headline's sentences on each option.
func (h *headline) describeOptions(c *analyze.Cluster, plans []analyze.Plan) {
	provided := sharedCondition(plans)
	h.assumption = prose.If(provided != "", "These choices assume that %s.", provided)

	for i, p := range plans {
		loss := LossesOf(c, &p)
		if provided != "" {
			loss = counted(c, &p)
		}

		option := analyze.OptionPart{Name: p.Base, Keeps: p.Parts.Keeps, Loses: loss.Text}
		hasSameBase := func(other analyze.Plan) bool { return other.ID != p.ID && other.Base == p.Base }
		switch {
		case areOptions(plans):
			option.Name, option.Does = strconv.Itoa(i+1), p.Title
		case p.Base == "" || slices.ContainsFunc(plans, hasSameBase):
			option.Name, option.Does = p.ID, p.Title
		}
		h.options = append(h.options, option)
	}
}

// isUncounted reports whether all that is known of a plan's loss is which other nodes have it.
func isUncounted(c *analyze.Cluster, p *analyze.Plan) bool {
	saysMore := func(l analyze.Loss) bool { return l.Entries > 0 || l.Brief != "" || l.Node == p.Base }
	return hasKnownLoss(c, p) && !slices.ContainsFunc(p.Loses, saysMore)
}

// areOptions reports whether the plans are no sides of a fork: all continue from the same node, or one crosses a gap in the history that all share.
func areOptions(plans []analyze.Plan) bool {
	if slices.ContainsFunc(plans, func(p analyze.Plan) bool { return p.Origin != nil && p.Origin.HasGaps }) {
		return true
	}
	return plans[0].Base != "" && !slices.ContainsFunc(plans, func(p analyze.Plan) bool { return p.Base != plans[0].Base })
}

// listOptions lists the titles of plans, which can be paragraphs, each after a space and with its loss.
func listOptions(c *analyze.Cluster, plans []analyze.Plan) (text string) {
	for i, p := range plans {
		text += fmt.Sprintf(" Option %d: %s.", i+1, strings.TrimSuffix(p.Title, "."))
		if hasKnownLoss(c, &p) {
			text += " This " + LossesOf(c, &p).Text + "."
		}
	}
	return text
}

func hasKnownLoss(c *analyze.Cluster, p *analyze.Plan) bool {
	return len(p.Loses) > 0 && unproven(c, p) == ""
}

// choiceLabel names one of several plans, after "the steps".
func choiceLabel(p *analyze.Plan, plans []analyze.Plan) string {
	switch {
	case areOptions(plans):
		return fmt.Sprintf("of option %d", 1+slices.IndexFunc(plans, func(q analyze.Plan) bool { return q.ID == p.ID }))
	case p.Base != "":
		return "to continue from " + prose.Name(p.Base)
	}
	return "of the plan " + p.ID
}

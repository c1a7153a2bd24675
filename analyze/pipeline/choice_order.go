package pipeline

import (
	"cmp"
	"github.com/lastwrite/lastwrite/analyze/audit"
	"github.com/lastwrite/lastwrite/kit/lists"
	"math"
	"slices"
	"strconv"

	"github.com/lastwrite/lastwrite/analyze"
)

// orderChoices sorts the plans of an undecided verdict by what they keep, the smallest counted loss first.
// Names play no part: a report with pseudonyms must offer the same first choice as the real files.
// Plans that are no choice between nodes keep their places.
func orderChoices(c *analyze.Cluster) {
	if c.Verdict.Decided {
		return
	}
	var places []int
	var choices []analyze.Plan
	ranks := map[string]choiceRank{} // by base, so that the plans of one node keep their order
	for i, p := range c.Plans {
		base := slices.IndexFunc(c.Nodes, func(n *analyze.Node) bool { return n.Name == p.Base })
		if base < 0 || p.Secondary || p.Replay != nil || p.Kind == analyze.Wait {
			continue
		}
		places = append(places, i)
		choices = append(choices, p)
		if _, isRanked := ranks[p.Base]; !isRanked {
			ranks[p.Base] = choiceRank{loss: countedLoss(&p), base: c.Nodes[base], memberID: lowestMemberID(c, c.Nodes[base].Position.History)}
		}
	}
	slices.SortStableFunc(choices, func(a, b analyze.Plan) int { return ranks[a.Base].compare(ranks[b.Base]) })
	for i, place := range places {
		c.Plans[place] = choices[i]
	}
}

// optionsOf returns the places of the plans between which the operator has to choose.
func optionsOf(c *analyze.Cluster) (places []int) {
	for i, p := range c.Plans {
		isChoiceOfNode := !c.Verdict.Decided && !p.Secondary && p.Replay == nil && p.Kind != analyze.Wait
		if p.Kind == analyze.Choose || isChoiceOfNode {
			places = append(places, i)
		}
	}
	return places
}

// demoteOptionsThatKeepLess puts an option after each one that keeps all of it and more, whatever their losses are called.
func demoteOptionsThatKeepLess(c *analyze.Cluster, balances map[string]audit.Balance) {
	places := optionsOf(c)
	options := lists.Map(places, func(at int) analyze.Plan { return c.Plans[at] })
	for _, at := range places {
		isBest := func(p analyze.Plan) bool {
			return !slices.ContainsFunc(options, func(other analyze.Plan) bool { return len(balances[p.ID].LostBeyond(balances[other.ID])) > 0 })
		}
		next := max(0, slices.IndexFunc(options, isBest))
		c.Plans[at] = options[next]
		options = slices.Delete(options, next, next+1)
	}
}

// orderSides gives the sides of a split brain the order of the plans that keep them, so that the first choice is side A.
func orderSides(c *analyze.Cluster) {
	firstPlan := func(s analyze.ForkSide) int {
		if at := slices.IndexFunc(c.Plans, func(p analyze.Plan) bool { return slices.Contains(s.Nodes, p.Base) }); at >= 0 {
			return at
		}
		return len(c.Plans)
	}
	slices.SortStableFunc(c.Sides, func(a, b analyze.ForkSide) int { return cmp.Compare(firstPlan(a), firstPlan(b)) })
}

type choiceRank struct {
	loss     uint64
	base     *analyze.Node
	memberID uint64
}

func (r choiceRank) compare(other choiceRank) int {
	a := r.base
	b := other.base
	return cmp.Or(
		cmp.Compare(r.loss, other.loss),
		cmp.Compare(b.SeqnoBeforeZero, a.SeqnoBeforeZero),
		cmp.Compare(b.Position.Term, a.Position.Term),
		cmp.Compare(b.Position.Index, a.Position.Index),
		cmp.Compare(r.memberID, other.memberID),
		cmp.Compare(a.Position.History, b.Position.History),
		cmp.Compare(a.Identity.UUID, b.Identity.UUID),
	)
}

// countedLoss returns the number of entries that a plan loses, or the largest number if a loss has no count.
func countedLoss(p *analyze.Plan) (entries uint64) {
	for _, l := range p.Loses {
		if l.Entries == 0 {
			return math.MaxUint64
		}
		entries += l.Entries
	}
	if entries == 0 && p.Unproven != "" {
		return math.MaxUint64
	}
	return entries
}

// lowestMemberID identifies a history of Raft members, whose label depends on the order of the inputs. IDs that are names do not count.
func lowestMemberID(c *analyze.Cluster, history string) uint64 {
	var lowest uint64 = math.MaxUint64
	for _, n := range c.Nodes {
		if id, err := strconv.ParseUint(n.Identity.ID, 10, 64); err == nil && n.Position.History == history {
			lowest = min(lowest, id)
		}
	}
	return lowest
}

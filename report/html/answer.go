package html

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/report/phrase"
)

// title returns the situation in one line. It never abridges the instructions, which follow it in full.
func title(c *analyze.Cluster) string {
	a := &c.Answer
	subject := prose.Either(c.IsSingleServer() || c.ShowsNoCluster, "The server", "The cluster")
	running := lists.Where(c.Nodes, func(n *analyze.Node) bool { return n.Running })
	switch {
	case c.Incident != nil && c.Incident.Recovery != nil && c.Incident.Recovery.PositionsOnly:
		return "The service is back, but its data was not compared"
	case c.Incident != nil && c.Incident.Recovery != nil && c.Incident.Recovery.Unseen != "":
		return "The data is back, but the service was not fully checked"
	case c.Incident != nil && c.Incident.Recovery != nil:
		return prose.Either(c.Incident.Recovery.Confirmed, "The recovery is confirmed", "The recovery is not confirmed")
	case c.FromText:
		return "What the text says"
	case a.Kind == analyze.Choose:
		return prose.Either(len(c.Sides) > 0, "Split brain: choose the side to keep", "The recovery needs your decision")
	case len(c.Plans) > 0 && c.Plans[0].Restored && !phrase.IsUndecided(a):
		return "Restore " + strings.ToLower(subject) + " from a backup"
	case c.Unread != nil:
		return "Some files could not be read"
	case len(running) > 0:
		return fmt.Sprintf("%d of %s %s up", len(running), prose.Count(len(c.Nodes), "analyzed node"), prose.Verb(len(running), "is", "are"))
	case len(a.WaitsFor) > 0:
		return "Not all members were analyzed"
	case len(c.StartFailures) > 0:
		return "A server does not start"
	case a.Kind == analyze.Wait:
		return "The recovery has to wait"
	case a.Kind == analyze.Restore:
		return "These files are not enough to recover"
	case a.Loses.Upgraded().Kind == analyze.LosesData:
		return subject + " can be recovered, but data is lost"
	case phrase.News(a) == phrase.Doubtful && a.Loses.Upgraded().Kind != analyze.LosesNothing:
		return subject + " can be recovered, but data may be lost"
	case a.Kind == analyze.Repair:
		return subject + " needs a repair"
	case len(c.Plans) > 0 && slices.ContainsFunc(c.Plans[0].Fates, func(f analyze.NodeFate) bool { return f.Fate.IsReplaced() }):
		return subject + " can be recovered by replacing the data of some nodes"
	}
	steps := 0
	for _, s := range numberedSteps(a) {
		steps = max(steps, s.Number)
	}
	return subject + " can be restarted" + prose.If(steps > 0, " in %s", prose.Count(steps, "step"))
}

func sourceRows(c *analyze.Cluster) [][]string {
	_, rows := phrase.SourceTable(c)
	return rows
}

func numberedSteps(a *analyze.Answer) []phrase.Step {
	if phrase.IsUndecided(a) {
		return nil
	}
	return phrase.AnswerSteps(a)
}

// offers returns the commands of an undecided answer, except those that the cards of its choices show.
func offers(a *analyze.Answer) []analyze.Command {
	if !phrase.IsUndecided(a) {
		return nil
	}

	all := slices.Concat(a.Now, a.Then)
	for i := range all {
		all[i].Why = phrase.OfferReason(all, i)
	}
	return lists.Where(all, func(c analyze.Command) bool {
		return !slices.ContainsFunc(a.Choices, func(choice analyze.Choice) bool { return choice.Run == c.Run })
	})
}

// A card is a side of a split brain with the choices that keep it, or a choice that belongs to no side.
type card struct {
	Title, Class string
	Facts        []string
	Choices      []cardChoice
}

type cardChoice struct {
	Title, Loss, Run string
	Index            int // of the plan
}

// cards returns the alternatives that are shown next to each other.
func cards(c *analyze.Cluster) (all []card) {
	for i := range c.Sides {
		side := &c.Sides[i]
		facts := []string{
			phrase.Side(side) + prose.If(side.Since != "", " UTC"),
			prose.If(len(side.Tables) > 0, "By table: %s", phrase.SideTables(side, phrase.ManyTables)),
			strings.TrimPrefix(phrase.Replayable(c.Sides, i), "; "),
		}
		facts = slices.DeleteFunc(facts, func(fact string) bool { return fact == "" })
		all = append(all, card{Title: prose.Sentence(phrase.SideName(i)), Class: sideClass(i), Facts: facts})
	}
	for _, choice := range c.Answer.Choices {
		index := slices.IndexFunc(c.Plans, func(p analyze.Plan) bool { return p.ID == choice.Plan })
		if index < 0 {
			continue
		}
		p := &c.Plans[index]
		at := sideOf(c, p.Base)
		if at < 0 {
			at = len(all)
			all = append(all, card{Title: prose.Either(p.Base != "", "Continue from "+p.Base, p.ID), Class: sideClass(at)})
		}
		all[at].Choices = append(all[at].Choices, cardChoice{p.Title, phrase.Losses(&analyze.Answer{Loses: choice.Loses}), choice.Run, index})
	}
	return all
}

// sideOf returns the index of the side that a node is on, or -1.
func sideOf(c *analyze.Cluster, node string) int {
	return slices.IndexFunc(c.Sides, func(s analyze.ForkSide) bool { return slices.Contains(s.Nodes, node) })
}

// sideColors is the number of colors that the style sheet has for sides.
const sideColors = 3

func sideClass(i int) string { return prose.If(i >= 0, "side side-%d", i%sideColors) }

// nodeSideClass gives a node the color of its card.
func nodeSideClass(c *analyze.Cluster, node string) string {
	if len(c.Sides) > 0 {
		return sideClass(sideOf(c, node))
	}

	bases := lists.Map(c.Answer.Choices, func(choice analyze.Choice) string {
		return lists.First(c.Plans, func(p analyze.Plan) bool { return p.ID == choice.Plan }).Base
	})
	own := lists.Where(c.Histories, func(h analyze.History) bool { return slices.Contains(h.Nodes, node) })
	if slices.Contains(bases, node) || len(own) != 1 || len(c.Histories) < 2 { // a common ancestor is on no side
		return sideClass(slices.Index(bases, node))
	}
	return sideClass(slices.IndexFunc(bases, func(base string) bool { return slices.Contains(own[0].Nodes, base) }))
}

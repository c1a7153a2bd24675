package phrase

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql/appobjects"
)

// SourceTable returns the sources of a single server, and no rows unless it has several.
func SourceTable(c *analyze.Cluster) (header []string, rows [][]string) {
	if len(c.Sources) < 2 {
		return nil, nil
	}
	for _, s := range c.Sources {
		holds := strings.Join(lists.Map(s.Holds[:min(len(s.Holds), 2)], func(n analyze.ObjectCount) string { return prose.Count(n.Count, n.Kind) }), ", ")
		written := "-"
		if at, err := time.Parse(time.RFC3339, s.Modified); err == nil {
			written = at.Format("2006-01-02 15:04")
		}
		rows = append(rows, []string{s.Name, written, cmp.Or(holds, prose.If(s.Index > 0, "%s", prose.Count(s.Index, "entry")), "-"), s.Note})
	}
	return []string{"source", "written (UTC)", "holds", "state"}, rows
}

// ObjectLosses says in sentences what the answer, or each of its choices, does to the application's objects.
func ObjectLosses(c *analyze.Cluster, isFull bool) (sentences []string) {
	plans := lists.Map(c.Answer.Choices, func(choice analyze.Choice) string { return choice.Plan })
	if len(plans) == 0 && len(c.Plans) > 0 {
		plans = []string{c.Plans[0].ID}
	}
	shown := lists.Where(c.ObjectLosses, func(l analyze.ObjectLoss) bool { return slices.Contains(plans, l.Plan) })
	headings := effectHeadings()
	isStillRunning := c.Answer.Kind == analyze.Wait && slices.ContainsFunc(c.Nodes, func(n *analyze.Node) bool { return n.Running })
	if isStillRunning { // the repair is yet to come
		headings[analyze.ObjectDisappears] = "missing now"
	}
	for _, plan := range plans {
		own := lists.Where(shown, func(l analyze.ObjectLoss) bool { return l.Plan == plan })
		sentences = append(sentences, effectSentences(prose.If(len(plans) > 1, "with --plan %s, ", plan), own, headings, isFull)...)
	}
	if slices.ContainsFunc(shown, func(l analyze.ObjectLoss) bool { return l.Table == "" && len(l.Names) == 0 }) {
		sentences = append(sentences, "For the names, analyze the directories with --redact none.")
	}
	if tool := ImportCommand(c); tool != "" && !isStillRunning && mayMissStorageRecords(c, shown) {
		sentences = append(sentences, "Once the daemon runs, \""+tool+"\" can import missing instances and volumes from their storage pools.")
	}
	return sentences
}

// ObjectCounts says in sentences how many objects of each kind a plan costs. It has no names, because they are row values.
func ObjectCounts(c *analyze.Cluster, p *analyze.Plan) []string {
	var counts []analyze.ObjectLoss
	for _, l := range c.ObjectLosses {
		if l.Plan == p.ID {
			l.Names = nil
			counts = append(counts, l)
		}
	}
	return effectSentences("", counts, effectHeadings(), true)
}

func effectHeadings() map[analyze.ObjectEffect]string {
	return map[analyze.ObjectEffect]string{
		analyze.ObjectDisappears: "missing afterwards", analyze.ObjectReverts: "back to an earlier state", analyze.ObjectReturns: "no longer deleted",
		analyze.ObjectIsDoubted: "possibly outdated",
	}
}

// effectSentences returns a sentence for each effect among the losses of one plan.
func effectSentences(lead string, all []analyze.ObjectLoss, headings map[analyze.ObjectEffect]string, isFull bool) (sentences []string) {
	for _, effect := range lists.Distinct(all, func(l analyze.ObjectLoss) analyze.ObjectEffect { return l.Effect }) {
		losses := lists.Where(all, func(l analyze.ObjectLoss) bool { return l.Effect == effect })
		sentences = append(sentences, sentence(lead+headings[effect]+": at least "+objectList(losses, isFull)))
	}
	return sentences
}

// ImportCommand returns the product's command that imports instances from their storage pools, "" if it has none
// (lxc/incus and canonical/lxd doc/howto/disaster_recovery.md).
func ImportCommand(c *analyze.Cluster) string {
	return map[string]string{"incus": "incus admin recover", "lxd": "lxd recover"}[c.Product]
}

// AbridgedObjectLosses returns in full the sentences of ObjectLosses that a short page cuts.
func AbridgedObjectLosses(c *analyze.Cluster) []string {
	short := ObjectLosses(c, false)
	return lists.Where(ObjectLosses(c, true), func(sentence string) bool { return !slices.Contains(short, sentence) })
}

func mayMissStorageRecords(c *analyze.Cluster, losses []analyze.ObjectLoss) bool {
	// Without any plan, the answer itself names the import.
	isUnknown := len(c.Plans) > 0 && (c.Answer.Kind == analyze.Restore || c.Answer.Kind != analyze.Wait && c.Plans[0].Unproven != "")
	return len(c.Sources) > 0 && isUnknown || slices.ContainsFunc(losses, func(l analyze.ObjectLoss) bool {
		return l.Effect == analyze.ObjectDisappears && (l.Kind == appobjects.Instance || l.Kind == appobjects.Volume)
	})
}

func objectList(losses []analyze.ObjectLoss, isFull bool) string {
	const maxKinds, maxNames = 4, 6
	var items []string
	for i, l := range losses {
		if i == maxKinds && !isFull {
			return prose.Join(append(items, "more (add -v)"))
		}
		names := l.Names
		switch {
		case isFull || len(names) <= maxNames:
		case i == 0:
			names = append(slices.Clone(names[:maxNames]), "...")
		default:
			names = nil
		}
		items = append(items, prose.Count(l.Count, l.Kind)+prose.If(l.Table != "", " of %s", l.Table)+prose.If(len(names) > 0, " (%s)", strings.Join(names, ", ")))
	}
	return prose.Join(items)
}

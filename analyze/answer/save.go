package answer

import (
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// offerSaves gives each plan the extract commands that save the writes which it discards.
// They run where the copies are, so they are no steps of a script for the hosts.
func offerSaves(c *analyze.Cluster, given recovery.Request) {
	addSaves(c, given.Paths, func(node, base string) recovery.Request { return extractInputs(c, given, node, base) })
}

// SaveAfterFetch rewrites the commands that save discarded writes, for an answer from inputs
// without data. fetch is the command line that collects the data into dir.
func SaveAfterFetch(c *analyze.Cluster, fetch, dir string) {
	addSaves(c, nil, func(_, _ string) recovery.Request { return recovery.Request{Paths: []string{dir}} })
	for i := range c.Plans {
		if p := &c.Plans[i]; len(p.Save) > 0 {
			p.Save = slices.Insert(p.Save, 0, fetch)
		}
	}
	if len(c.Answer.Save) > 0 {
		c.Answer.Save = c.Plans[0].Save
	}
}

func addSaves(c *analyze.Cluster, given []string, inputs func(node, base string) recovery.Request) {
	for i := range c.Plans {
		p := &c.Plans[i]
		p.Save = nil
		for k, l := range slices.Concat(p.Loses, p.Uncounted) {
			selection, other, out := " "+l.Select, l.Node, outputName(given, "lost-", l.Node)
			switch {
			case l.Unextractable || !hasFiles(c, l.Node) || !hasFiles(c, p.Base): // a plan without a base overwrites nothing
				continue
			case l.Select == analyze.SelectSalvage:
				out += "-salvaged"
			case l.Select != "":
				other, out = p.Base, out+prose.If(l.From > 0, "-%s", prose.Number(l.From))
			case k >= len(p.Loses), l.Node != p.Base && !isCountedElsewhere(p, l) && !isCovered(c, p, l):
				other, selection = p.Base, recovery.Line(" --not-in %s", p.Base)
			default:
				continue
			}
			run := inputs(l.Node, other).Line("extract") + recovery.Line(" --node %s", l.Node) + selection + recovery.Line(" --out %s", out)
			if !slices.Contains(p.Save, run) {
				p.Save = append(p.Save, run)
			}
		}
	}
}

// outputName returns the directory for a node's saved data. Nothing is written into an input.
func outputName(given []string, prefix, node string) string {
	if slices.ContainsFunc(given, func(p string) bool { return path.Clean(p) == "." }) {
		prefix = "../" + prefix
	}
	return prefix + strings.NewReplacer("/", "-", `\`, "-").Replace(node)
}

// extractInputs returns the paths for extract. A bundle holds no transactions, so the
// operator has to name the directories of the two nodes instead.
func extractInputs(c *analyze.Cluster, given recovery.Request, node, base string) recovery.Request {
	isBundled := func(n *analyze.Node) bool { return n.Bundled && (n.Name == node || n.Name == base) }
	switch {
	case !slices.ContainsFunc(c.Nodes, isBundled):
		return given
	case node == base:
		return recovery.Request{Paths: []string{node + "=DIRECTORY"}}
	}
	return recovery.Request{Paths: []string{node + "=DIRECTORY", base + "=DIRECTORY"}}
}

// hasFiles reports whether a node was read from its files: pasted text has no transactions.
func hasFiles(c *analyze.Cluster, name string) bool {
	return slices.ContainsFunc(c.Nodes, func(n *analyze.Node) bool { return n.Name == name && n.Model != nil })
}

// isCountedElsewhere reports whether each entry of a loss has no data, or is in a loss that
// --not-in saves. A node may have intact copies of entries that are destroyed on another.
func isCountedElsewhere(p *analyze.Plan, l analyze.Loss) bool {
	isDamagedCopy := func(o analyze.Loss) bool {
		overlaps := o.From > 0 && o.From <= l.To && l.From <= o.To
		return overlaps && (o.Unextractable || o.Select == analyze.SelectSalvage)
	}
	return l.Entries > 0 && l.Entries <= l.Uncounted && !slices.ContainsFunc(p.Loses, isDamagedCopy)
}

// isCovered reports whether a more advanced node of the same history holds all of a loss.
// With a command for each, the operator would replay those transactions twice.
func isCovered(c *analyze.Cluster, p *analyze.Plan, l analyze.Loss) bool {
	return slices.ContainsFunc(p.Loses, func(o analyze.Loss) bool {
		together := func(h analyze.History) bool {
			return slices.Contains(h.Nodes, l.Node) && slices.Contains(h.Nodes, o.Node)
		}
		saved := o.Select == "" && !o.Unextractable && o.Node != p.Base && o.Entries > o.Uncounted
		contains := l.Entries > 0 && o.From <= l.From && o.To > l.To
		return saved && contains && slices.ContainsFunc(c.Histories, together)
	})
}

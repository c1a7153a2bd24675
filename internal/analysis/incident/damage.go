package incident

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// The findings of damaged tables. Each analysis decides anew whether logged damage is cured, but it reads the pages only of stopped nodes.
var (
	damageInFiles = []string{"LWG049", "LWG051", "LWG052", "LWG180"}
	damageInLogs  = []string{"LWX023"}
)

// damagedTables returns a clause for each member with damage that nothing has settled. Such a server answers like a sound one.
func (k *confirmation) damagedTables() (problems []string) {
	for _, n := range k.servers {
		present := openFindings(k.now.Findings, n, slices.Concat(damageInFiles, damageInLogs))
		former := openFindings(k.earlierFindings, n, damageInFiles)

		switch {
		case n.HasLoggedCorruption(): // the rule for a healthy cluster names it
		case len(present) > 0:
			problems = append(problems, n.Name+" has damaged tables ("+prose.Join(present)+")")
		case len(former) > 0 && !k.isCured(n):
			problems = append(problems, n.Name+" had damaged tables ("+prose.Join(former)+"), and nothing shows a repair: "+
				"run CHECK TABLE on them, and if that fails, give it a full copy from a sound member")
		}
	}
	return problems
}

// isCured reports whether the files that the earlier analysis found damaged have been replaced, or have been read in full since.
func (k *confirmation) isCured(n *analyze.Node) bool {
	earlier := k.earlierNode(n.Name)
	return earlier != nil && (n.WasRefilledSince(earlier) || n.HasReadTablesSince(earlier))
}

// openFindings returns those of some IDs that a node has, except as a note.
func openFindings(findings []analyze.Finding, n *analyze.Node, ids []string) []string {
	open := lists.Where(findings, func(f analyze.Finding) bool {
		return f.Node == n.Name && slices.Contains(ids, f.ID) && f.Level() != analyze.Info
	})
	return lists.Distinct(open, func(f analyze.Finding) string { return f.ID })
}

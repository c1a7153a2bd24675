package report

import (
	"crypto/sha256"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// PlanCodePrefix begins every PlanCode, and no ID of a plan.
const PlanCodePrefix = "ticket-"

// PlanCode identifies a plan without any name: by its strategy, the size of its loss, the position and the fate of
// each node, and the point of a restore. A strict bundle and the files that it was made from therefore give the same
// code, until one of the nodes moves.
func PlanCode(c *analyze.Cluster, p *analyze.Plan) string {
	fates := map[string]analyze.Fate{}
	for _, f := range p.Fates {
		fates[f.Node] = f.Fate
	}
	nodes := lists.Map(c.Nodes, func(n *analyze.Node) string {
		id, _ := strconv.ParseUint(n.Identity.ID, 10, 64) // 0 if it is a name
		return fmt.Sprint(n.Position.Term, n.Position.Index, id, n.Identity.UUID, fates[n.Name], n.Name == p.Base)
	})
	slices.Sort(nodes)
	var lost uint64
	for _, l := range p.Loses {
		lost += l.Entries
	}
	text := fmt.Appendln(nil, c.System, p.Proof.Strategy, lost, strings.Join(nodes, "\n"))

	// The position of a backup is the same wherever the replay of its logs stops.
	if p.Restore != nil {
		text = fmt.Appendln(text, p.Restore.Point)
	}

	if p.Proof.HasTwin {
		text = fmt.Appendln(text, keptData(c, p))
	}

	sum := sha256.Sum256(text)
	return fmt.Sprintf("%s%x", PlanCodePrefix, sum[:5])
}

// numberedFile matches the segments and snapshots of Raft. No pseudonym changes their names.
var numberedFile = regexp.MustCompile(`^(?:snapshot|open)?[0-9-]+$`)

// keptData identifies the data from which a plan continues, by content. The order of the plans would not do: it can depend on names.
func keptData(c *analyze.Cluster, p *analyze.Plan) (marks []string) {
	if base := lists.First(c.Nodes, func(n *analyze.Node) bool { return n.Name == p.Base }); base != nil {
		marks = append(marks, base.Observed.Fingerprint)
	}

	// One node can have several sources, such as global and global.bak.
	for _, part := range analyze.Gather(p.Steps, func(s analyze.Step) []analyze.Part { return s.Parts }) {
		if name := path.Base(part.File); numberedFile.MatchString(name) {
			marks = append(marks, fmt.Sprintf("%s@%d+%d", name, part.Offset, part.Length))
		}
	}
	slices.Sort(marks)
	return marks
}

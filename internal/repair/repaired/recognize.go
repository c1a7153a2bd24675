package repaired

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/internal/repair"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// Recognize replaces the plans of a cluster whose directories were all written by repair
// with a single one: install them. A repaired copy of one node is not a cluster with
// missing members, because the stored plan accounted for them.
//
// inputPath returns the path of the input that contains a node, "" if its files are not on this machine.
func Recognize(c *analyze.Cluster, inputPath func(*analyze.Node) string) {
	output, f := producingPlan(c, inputPath)
	if f == nil || hasUndisclosedLoss(c, &f.Plan) {
		return
	}
	names := lists.Map(c.Nodes, func(n *analyze.Node) string { return n.Name })
	// The file is untrusted, so none of its commands is used. Its loss statement passed the gate when the plan was made.
	title := fmt.Sprintf("These repaired copies are valid. Install %s as described in %s", prose.Join(names), NotesName)
	c.Plans = []analyze.Plan{f.Plan.Sequel("put-in-place", c.Verdict.Recommended, title, answer.ReadNotes(filepath.Join(output, NotesName)))}
	c.Verdict.Provisional, c.Verdict.Missing = false, []string{}
}

// hasUndisclosedLoss reports whether a copy has damage of unknown cost although the stored
// plan proved its losses. The copy was damaged later, so the gate's current plans apply.
func hasUndisclosedLoss(c *analyze.Cluster, stored *analyze.Plan) bool {
	return stored.Unproven == "" && slices.ContainsFunc(c.Findings, func(f analyze.Finding) bool { return f.Node != "" && f.Impact.LossUnknown != "" })
}

// producingPlan returns the plan that produced all directories of a cluster, and the output
// directory of that repair. It returns nil if there is none, or if a position is not the planned one.
func producingPlan(c *analyze.Cluster, inputPath func(*analyze.Node) string) (output string, f *repair.File) {
	for _, n := range c.Nodes {
		input := inputPath(n)
		root, err := filepath.Abs(input)
		if input == "" || err != nil {
			return "", nil
		}
		dir := filepath.Join(root, filepath.FromSlash(n.Dir))
		if f == nil {
			output, f = findPlan(dir, filepath.Dir(root))
		}
		if f == nil || !slices.ContainsFunc(f.Plan.Promise, func(p analyze.Promise) bool {
			const separator = string(filepath.Separator)
			return p.Kept(n.Position) && strings.HasPrefix(dir+separator, filepath.Join(output, filepath.FromSlash(p.Node))+separator)
		}) {
			return "", nil
		}
	}
	return output, f
}

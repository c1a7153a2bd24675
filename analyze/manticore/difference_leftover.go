package manticore

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/lists"
)

// HasWritesOf reports whether a directory that a recovery has left next to this one is an earlier state of it. It demands of
// each cluster what a plan demands before it lets a transfer overwrite a member.
func (j *judged) HasWritesOf(leftover *analyze.Node) bool {
	other, ok := leftover.Model.(*judged)
	if !ok || len(other.in) == 0 {
		return false
	}

	var replicated []string
	for _, old := range other.in {
		own := lists.First(j.in, func(s seat) bool { return s.g.name == old.g.name }).m
		if own == nil || own.lacksDocuments() || !isAncestor(old.m.part, own.part) {
			return false
		}
		replicated = append(replicated, old.m.Tables...)
	}

	// A recovery keeps the local tables, so their TIDs go on.
	return !slices.ContainsFunc(other.tableNames(), func(name string) bool {
		isKept := j.Tables[name] != nil && other.Tables[name].Known && other.Tables[name].Refused == "" && j.held(name) >= other.held(name)
		return !isKept && !slices.Contains(replicated, name)
	})
}

func isAncestor(old, present *part) bool {
	pair := &roster{name: present.Name, members: members([]*part{old, present}, "")}
	g := &group{ranking: pair.compared().ranked()}
	m, base := pair.members[0], pair.members[1]
	if !m.Counts || !base.Counts {
		return false
	}
	comparison := compareWithBase(g, m, base)
	return comparison.Relation == plan.Contained && comparison.IsProven()
}

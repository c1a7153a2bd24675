package manticore

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/analyze/manticore/plans"
	"github.com/lastwrite/lastwrite/analyze/manticore/state"
	"github.com/lastwrite/lastwrite/kit/lists"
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
		own := lists.First(j.in, func(s seat) bool { return s.g.Name == old.g.Name }).m
		if own == nil || own.LacksDocuments() || !isAncestor(old.m.Part, own.Part) {
			return false
		}
		replicated = append(replicated, old.m.Tables...)
	}

	// A recovery keeps the local tables, so their TIDs go on.
	return !slices.ContainsFunc(other.TableNames(), func(name string) bool {
		isKept := j.Tables[name] != nil && other.Tables[name].Known && other.Tables[name].Refused == "" && j.Held(name) >= other.Held(name)
		return !isKept && !slices.Contains(replicated, name)
	})
}

func isAncestor(old, present *ondisk.Part) bool {
	pair := &state.Roster{Name: present.Name, Members: state.Members([]*ondisk.Part{old, present}, "")}
	g := &state.Group{Ranking: pair.Compared().Ranked()}
	m, base := pair.Members[0], pair.Members[1]
	if !m.Counts || !base.Counts {
		return false
	}
	comparison := plans.CompareWithBase(g, m, base)
	return comparison.Relation == plan.Contained && comparison.IsProven()
}

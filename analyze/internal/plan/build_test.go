package plan

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// chosen is the cluster of twoNodes, after the operator has named the base.
var chosen = Subject{Members: []string{"n1", "n2"}, IsChosen: true}

func shown(id analyze.PremiseID, subject string) analyze.Premise {
	return id.Of(subject).Shown("it holds", []analyze.Evidence{{Node: "n1"}})
}

func TestOpenClaimMakesTheLossUnknown(t *testing.T) {
	for i := range 4 {
		d := twoNodes(analyze.FateKept, Comparison{Relation: Contained})
		d.Premises = slices.Delete(d.Premises, i, i+1)
		assert.NotEmpty(t, chosen.Build(d)[0].Unproven)
	}
	d := twoNodes(analyze.FateKept, Comparison{Relation: Contained})
	d.Nodes[1].Comparison = Ancestor(analyze.InHistory.Of("n2").Shown("it is behind", nil))
	assert.NotEmpty(t, chosen.Build(d)[0].Unproven, "no evidence")
}

func twoNodes(fate analyze.Fate, c Comparison) Draft {
	if c.Relation == Contained {
		c.Premises = []analyze.Premise{shown(analyze.InHistory, "n2")}
	}
	return Draft{
		Premises: []analyze.Premise{
			shown(analyze.MembersPresent, ""), shown(analyze.NoOutsideWrites, ""), shown(analyze.FilesComplete, "n1"), shown(analyze.CommitsDurable, ""),
		},
		Base: "n1", Kind: analyze.Begin, Title: Title{After: []string{"bootstrap n1", "start n2"}},
		Nodes: []Node{{Name: "n1", Fate: analyze.FateKept}, {Name: "n2", Fate: fate, Comparison: c}},
	}
}

func TestOnlyAContainedNodeIsLossless(t *testing.T) {
	loss := []analyze.Loss{{Node: "n2", Entries: 20}}
	for _, fate := range []analyze.Fate{analyze.FateKept, analyze.FateResynced, analyze.FateEmptied, analyze.FateUnused} {
		assert.Empty(t, chosen.Build(twoNodes(fate, Comparison{Relation: Contained}))[0].StatedLosses())
		for _, relation := range []Relation{NotCompared, Ahead, Forked} {
			d := twoNodes(fate, Comparison{Relation: relation})
			if fate == analyze.FateResynced {
				assert.Empty(t, chosen.Build(d), "a transfer would overwrite its writes")
				continue
			}
			d.Nodes[1].Losses = loss // another loss does not count its lead
			assert.Contains(t, chosen.Build(d)[0].Unproven, "n2")

			counted := chosen.Build(twoNodes(fate, Comparison{Relation: relation, Losses: loss}))[0]
			assert.Equal(t, loss, counted.Loses)
			assert.Equal(t, relation == NotCompared, counted.Unproven != "")
		}
	}
}

func TestFirstScreenFollowsFromTheFates(t *testing.T) {
	for fate, title := range map[analyze.Fate]string{
		analyze.FateKept:     "Bootstrap n1, then start n2",
		analyze.FateResynced: "Bootstrap n1, then start n2",
		analyze.FateEmptied:  "Empty n2, bootstrap n1, then start n2",
		analyze.FateReset:    "Reset n2, bootstrap n1, then start n2",
		analyze.FateRebuilt:  "Rebuild n2 from n1, bootstrap n1, then start n2",
	} {
		p := chosen.Build(twoNodes(fate, Comparison{Relation: Contained}))[0]
		assert.Equal(t, title, p.Title)
		assert.Equal(t, fate.IsReplaced(), p.Kind == analyze.Edit)
		assert.Equal(t, fate.IsReplaced(), len(p.Never) == 1 && p.Never[0].On("n2"))
	}
}

func TestDivergenceEndsIfOneSideIsKept(t *testing.T) {
	fork := check.New("LWG015", "", nil, "fork").With(check.Diverges)
	for _, problem := range []check.Problem{fork, fork.On("n1", "n2")} {
		for _, fate := range []analyze.Fate{analyze.FateKept, analyze.FateEmptied} {
			d := twoNodes(fate, Comparison{Relation: Forked})
			d.Problems = check.Problems{problem}
			assert.Equal(t, fate == analyze.FateEmptied, slices.Contains(chosen.Build(d)[0].Proof.Handled, refOf(fork)))
		}
	}
}

func TestRepairKeepsTheUnknownLoss(t *testing.T) {
	d := twoNodes(analyze.FateKept, Comparison{Relation: Contained})
	d.Problems = check.Problems{check.New("LWG057", "n1", nil, "fault").With(check.FamilyEffect).LossUnknown("why")}
	d.Nodes[0].Repairs = check.FamilyEffect
	assert.Equal(t, "why", chosen.Build(d)[0].Unproven)
	d.Nodes[0].Restores = check.FamilyEffect
	assert.Empty(t, chosen.Build(d)[0].Unproven)
}

func TestProofSeparatesKeptAndDiscardedNodes(t *testing.T) {
	loss := analyze.Loss{Node: "n2", Entries: 3, From: 5, To: 7}
	d := twoNodes(analyze.FateEmptied, Comparison{Relation: Ahead, Losses: []analyze.Loss{loss, loss}})
	d.Kind = analyze.Repair
	d.SameSide = func(string, string) bool { return true }
	p := chosen.Build(d)[0]
	assert.Equal(t, []string{"n1"}, p.Proof.Kept)
	assert.Equal(t, []string{"n2"}, p.Proof.Discarded)
	assert.Equal(t, analyze.Repair, p.Kind)
	assert.EqualValues(t, 3, p.Loses[1].Uncounted, "the same entries count once")
}

func TestCommandsOfADraft(t *testing.T) {
	edit := on("n1", recovery.Edit)
	edit.Path = "/data/state"
	edit.Lines = []string{"seqno: 7"}
	d := twoNodes(analyze.FateKept, Comparison{Relation: Contained})
	d.Actions = []recovery.Action{edit}
	d.Placement = d.Actions
	d.Guards = func(*recovery.Host) []recovery.Guard {
		return []recovery.Guard{recovery.HasText("/data/view", "analyzed")}
	}
	p := chosen.Build(d)[0]
	assert.Contains(t, p.Commands[0].Run, "analyzed")
	assert.Len(t, p.Placement, 1)
	d.Manual = true
	assert.Nil(t, chosen.Build(d)[0].Commands[0].Work)
	d.Delegated = "See the other cluster"
	assert.Empty(t, chosen.Build(d)[0].Commands)
}

func TestFixOfTheDataMakesAnEdit(t *testing.T) {
	fix := on("n1", recovery.Run)
	editing := fix
	editing.Edits = "/data/state"
	for want, problems := range map[analyze.AnswerKind]check.Problems{
		analyze.Begin: {fault("").FixedBy(fix).With(check.OutsideData)},
		analyze.Edit:  {fault("").FixedBy(fix), fault("").FixedBy(editing).With(check.OutsideData)},
	} {
		for _, problem := range problems {
			d := twoNodes(analyze.FateKept, Comparison{Relation: Contained})
			d.Problems = check.Problems{problem}
			assert.Equal(t, want, chosen.Build(d)[0].Kind)
		}
	}
}

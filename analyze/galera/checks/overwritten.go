package checks

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkOverwritten reports a node whose cache has write sets of a branch that an SST has erased from its tables.
func checkOverwritten(g *state.Comparison, m *state.Model) check.Problems {
	if m.Overwritten == nil {
		return nil
	}
	cached := m.Overwritten.Cached
	p := check.New("LWG186", m.Name(), m.Overwritten.Evidence,
		"An SST at %s replaced its tables with those of the side of %s. Its gcache still has %s of its former history (%s), which its tables lack.",
		prose.Seqno(cached.Last), m.Overwritten.Donor.Name(), cached, prose.Range("seqno", cached.First, cached.Last))
	if m.IsOutsideCluster() { // its cache could answer an IST with the wrong write sets
		p = p.With(check.NeedsResync | check.ResyncsPeers | check.Demoted)
	}
	if g.KeeperOfLostBranch(m) != nil || cached.Data() == 0 && m.FormerEnd() <= cached.Last {
		p.Severity = analyze.Warning
		return check.Problems{p.With(check.OutsideData)}
	}

	event := analyze.PastEvent{
		Kind: analyze.ProvenLoss, Node: m.Node, Logged: m.CopiedAt(), Cause: nodestate.Overwrite, From: cached.First, To: cached.Last,
		Summary: "an SST erased transactions that only " + m.Name() + " had",
	}
	p.Settle(event)
	if event.Settlement() != "" {
		if m.IsOutsideCluster() { // the plan still has to empty it
			p.Severity = analyze.Warning
		}
		return check.Problems{p.With(check.OutsideData)}
	}

	victims := lists.Where(g.Nodes, func(o *state.Model) bool { return o.Overwritten != nil && o.Overwritten.Cached.First == cached.First })
	longest := slices.MaxFunc(victims, func(a, b *state.Model) int { return cmp.Compare(a.Overwritten.Cached.Last, b.Overwritten.Cached.Last) })
	end := slices.Max(lists.Map(victims, (*state.Model).FormerEnd))
	saved := longest.Overwritten.Cached
	extent := "the newer data"
	amount := "at least " + prose.Count(saved.Data(), "transaction")
	if end > 0 {
		amount = "up to " + prose.Count(end-saved.First+1-saved.Views-saved.Skipped, "transaction")
		extent = fmt.Sprintf("%s (%s)", amount, prose.Range("seqno", saved.First, end))
	}
	p.Lead = fmt.Sprintf("An SST has overwritten %s, and erased %s. The gcache of %s still has %s; look for the rest in a backup or a replica.",
		prose.Join(state.Names(victims)), extent, longest.Name(), prose.Count(saved.Data(), "transaction"))
	if saved.Data() == 0 {
		return check.Problems{p.With(check.OutsideData).LossUnknown("an SST has erased the newer data of " + prose.Join(state.Names(victims))).Earlier()}
	}
	loss := analyze.Loss{
		Node: longest.Name(), Entries: saved.Last - saved.First + 1, From: saved.First, To: saved.Last, Uncounted: saved.Views + saved.Skipped, IsMinimum: true,
		Text:   fmt.Sprintf("%s that an SST has already erased, of which %s can be saved", amount, prose.Number(saved.Data())),
		Cause:  nodestate.Overwrite,
		Select: state.SeqnoFlags(saved.First, saved.Last),
	}
	loss.Brief = loss.Text
	return check.Problems{p.With(check.OutsideData).Loses(loss).Earlier()}
}

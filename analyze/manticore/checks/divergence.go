package checks

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/analyze/manticore/state"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkDivergence reports histories that differ.
func checkDivergence(g *state.Group) (found check.Problems) {
	counted := g.Counted()
	if uuids := rank.By(counted, func(m *state.Member) string { return m.UUID }); len(uuids) > 1 {
		evidence := analyze.Gather(counted, func(m *state.Member) []analyze.Evidence { return m.QuoteState("uuid") })
		parts := lists.Map(uuids, func(same []*state.Member) string {
			return fmt.Sprintf("%s on %s", cmp.Or(same[0].UUID, "no state UUID"), prose.Join(state.Names(same)))
		})
		what := "Positions of different histories are not comparable. One node was force-bootstrapped or bootstrapped without its grastate.dat, or a " +
			"directory belongs to another cluster."
		if !slices.ContainsFunc(counted, func(m *state.Member) bool { return m.Past != counted[0].Past }) {
			what = "Write sets, transactions or member lists show that this is still one history: " +
				"a node was started while the cluster was down and created a new UUID on top of the old rows. " +
				"The nodes are ranked by their tables, not by seqno."
		}
		found = append(found, check.New("LWM028", "", evidence, "%s. %s", strings.Join(parts, "; "), what))
	}
	for i, a := range counted {
		for _, b := range counted[i+1:] {
			r := g.Relate(a, b)
			switch {
			case r.Foreign:
			case r.Fork != nil && r.Fork.Table != "":
				found = append(found, check.New("LWM030", "", append(state.EvidenceOf(a, r.Fork.Table), state.EvidenceOf(b, r.Fork.Table)...),
					"Table %s differs between %s and %s from transaction %s on: they accepted writes while they were not replicating. Since then, %s; %s. "+
						"Continue from one of them, and reapply the other's rows by hand.",
					r.Fork.Table, a.NodeName(), b.NodeName(), prose.Number(r.Fork.At), only(g, a, b, r.Fork.Table), only(g, b, a, r.Fork.Table)))
			case r.Fork != nil:
				found = append(found, check.New("LWM030", "", append(a.Host.At(a.Cache.Place(int64(r.Fork.At)), prose.Seqno(r.Fork.At)),
					b.Host.At(b.Cache.Place(int64(r.Fork.At)), prose.Seqno(r.Fork.At))...),
					"The write sets of %s and %s differ from %s on: two Primary Components wrote under the same state UUID.",
					a.NodeName(), b.NodeName(), prose.Seqno(r.Fork.At)))
			case r.Diverged && g.Verdict.Decided: // a third member has all of both, so they have only lost binlog records
			case r.Diverged:
				found = append(found, check.New("LWM029", "", append(a.QuoteTables(), b.QuoteTables()...),
					"%s and %s each have transactions that the other does not: %s. "+
						"A table was written outside the cluster, a node lost part of a binlog, or a directory mixes files from different times. "+
						"Continue from the node that is ahead in most tables, and copy the rest by hand.", a.NodeName(), b.NodeName(), strings.Join(r.Why, "; ")))
			case !r.OK && r.Truncate != "":
				found = append(found, check.New("LWM018", "", append(state.EvidenceOf(a, r.Truncate), state.EvidenceOf(b, r.Truncate)...),
					"Table %s has the same TID on %s and %s, but was truncated on one of them. "+
						"TRUNCATE does not advance the TID, so equal TIDs do not mean equal rows here.", r.Truncate, a.NodeName(), b.NodeName()))
			}
		}
	}
	for i := range found { // a plan lists what the other side holds, and that side takes a state transfer
		found[i] = found[i].With(check.Diverges)
	}
	return found
}

func only(g *state.Group, m, o *state.Member, name string) string {
	from, to := g.Alone(m, o, name), m.Host.Held(name)
	if to < from {
		return fmt.Sprintf("%s has none of its own", m.NodeName())
	}
	return fmt.Sprintf("only %s has %s (%s to %s%s)", m.NodeName(), prose.Count(to-from+1, "transaction"), prose.Number(from), prose.Number(to),
		m.Host.Documents(name, from, to))
}

// checkTableLists reports members that replicate different tables.
func checkTableLists(g *state.Group) (found check.Problems) {
	counted := g.Counted()
	listed := lists.Where(counted, func(m *state.Member) bool { return m.Entry != nil && !m.Host.Broken() })
	shape := func(m *state.Member) string {
		text := "tables " + prose.Join(slices.Sorted(slices.Values(m.Entry.Tables)))
		if !m.Revision().IsZero() {
			text += " at " + m.Revision().String()
		}
		return text
	}
	shapes := rank.By(listed, shape)
	if len(shapes) < 2 {
		return found
	}
	evidence := analyze.Gather(listed, func(m *state.Member) []analyze.Evidence {
		if m.Entry.TablesAt.File == "" {
			return m.Host.At(m.Entry.Span, shape(m))
		}
		return m.Host.At(m.Entry.TablesAt, shape(m))
	})
	parts := lists.Map(shapes, func(same []*state.Member) string { return prose.Join(state.Names(same)) + ": " + shape(same[0]) })
	hasFilesSeqno := g.NewestServer().AtLeast(ondisk.HasFilesSeqno)
	found = append(found, check.New("LWM031", "", evidence,
		"%s. An ALTER CLUSTER%s ran in between, or a node dropped a table that it could not load. "+
			"A node whose %s differs from the donor's deletes its grastate.dat and galera.cache and requests an SST.",
		strings.Join(parts, "; "), prose.If(hasFilesSeqno, " or a bulk import"), prose.Either(hasFilesSeqno, "files_seqno", "cluster_epoch")))
	return found
}

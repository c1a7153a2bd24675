package wesql

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/lists"
)

// prove fills the proof of a plan that continues from a node. directories are all
// servers, and loss has compared each of them with the base.
func (w *way) prove(p *analyze.Plan) {
	g := w.group
	for _, d := range w.dirs {
		if d.lost || d.copied {
			p.Proof.Discarded = append(p.Proof.Discarded, d.model.Name)
			continue
		}
		p.Proof.Kept = append(p.Proof.Kept, d.model.Name)
		p.Proof.Handle(d.model.Name, d.handled(p)...)
	}
	storeDiverged := false
	for _, m := range g.nodes {
		if m.Layout == layoutStore {
			p.Proof.Kept = append(p.Proof.Kept, m.Name)
			storeDiverged = storeDiverged || g.fork(m, g.named(p.Base)) != nil
		}
	}
	if !storeDiverged { // the entries of the nodes on the other side are in Plan.Loses
		p.Proof.Handle("", "LWW020")
	}
	// The plan makes a majority or a single member, and fill discloses if fewer than a majority were read.
	p.Proof.Handle("", "LWW026")
	for _, d := range w.dirs {
		p.Proof.Handle(d.model.Name, "LWW059") // no node leads alone, or the others are shut out
	}
}

// handled returns the IDs of the node's problems that the plan repairs or discloses. A
// problem is repaired if it has a fix, or if its check no longer finds it in the
// directory that the plan writes. A repair does not make an unknown loss known.
func (d *directory) handled(p *analyze.Plan) []string {
	before := d.group.named(d.model.Name).Problems
	open := lists.Where(before, func(x check.Problem) bool { return x.Impact.LossUnknown != "" && x.Impact.LossUnknown != p.Unproven })
	hasID := func(list check.Problems, id string) bool {
		return slices.ContainsFunc(list, func(x check.Problem) bool { return x.ID == id })
	}
	handled := lists.Where(before, func(x check.Problem) bool {
		return !hasID(open, x.ID) && (x.Has(check.NeedsFix) || !hasID(d.remaining, x.ID))
	})
	return lists.Distinct(handled, func(x check.Problem) string { return x.ID })
}

// proveRebuild fills the proof of a plan that rebuilds a data node from the store of
// holder. survivors reports whether the other nodes keep running with their data. If
// not, Plan.Loses has the entries of the longest intact log, up to index counted.
func (g *group) proveRebuild(p *analyze.Plan, holder *model, survivors bool, counted uint64) {
	for _, m := range g.nodes {
		if survivors || m == holder || m.Layout == layoutStore {
			p.Proof.Kept = append(p.Proof.Kept, m.Name)
			continue
		}
		p.Proof.Discarded = append(p.Proof.Discarded, m.Name)
		switch f := g.fork(m, holder); {
		case f != nil && loser(m, holder, f) != m:
			p.Unproven = fmt.Sprintf("the log of %s diverges from the archived log", m.Name)
		case f == nil && m.log.Index > counted:
			p.Unproven = fmt.Sprintf("the damaged log of %s is ahead of the archived log", m.Name)
		default:
			discloseMissingEnd(p, m)
		}
	}
	if s := holder.Store; s.Last <= s.Listed { // the rebuild fetches every archived entry
		p.Proof.Handle(holder.Name, "LWW056")
	}
	// The survivors are a majority, or the old members are shut out and the archive decides.
	p.Proof.Handle("", "LWW026")
	for _, m := range g.nodes {
		if !m.forced() {
			p.Proof.Handle(m.Name, "LWW059")
		}
	}
}

// discloseMissingEnd makes the loss of a plan unknown if a node may have had more entries
// than its log shows.
func discloseMissingEnd(p *analyze.Plan, m *model) {
	if ahead := m.Problems.With(mayBeAhead); len(ahead) > 0 {
		p.Unproven = ahead[0].Impact.LossUnknown
	} else if len(m.Chain) == 0 {
		p.Unproven = fmt.Sprintf("the log of %s is missing", m.Name)
	}
}

package plans

import (
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/checks"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// A draft is a plan that a strategy is writing, with the problems that the cluster has if it
// continues from base.
type draft struct {
	plan.Draft
	base    *state.Member
	byNode  map[string]check.Problems // problems by the nodes that their effects apply to
	started map[string]treatment      // the members that the plan starts
	targets int                       // how many get a new membership
}

const snapshotHasWAL = "dqlite 1.18.3 and 1.18.4 cannot load the snapshot that is made from db.bin. For them, add --server dqlite-1.18.4."

func newDraft(g *state.Group, id string, base *state.Member) *draft {
	d := &draft{base: base, byNode: map[string]check.Problems{}, started: map[string]treatment{}}
	d.Draft = plan.Draft{
		ID: id, Base: base.Name(), Server: server(g, base), Problems: checks.ProblemsWith(g, base), Superseded: g.Reported,
		Premises: premises(g, base), SameSide: func(a string, b string) bool { return oneSide(g, a, b) }, Guards: guards(g),
	}
	if f := lists.First(g.Forks, func(f state.Fork) bool { return f.Kind == state.OtherVoters && (f.A == base || f.B == base) }); f.A != nil {
		d.Doubts = append(d.Doubts, "the logs do not show where "+f.A.Name()+" and "+f.B.Name()+" diverged")
	}
	if f := lists.First(g.Forks, func(f state.Fork) bool { return f.IsSpliced && (f.A == base || f.B == base) }); f.A != nil {
		d.Warnings = append(d.Warnings, "After they diverged, "+f.A.Name()+" and "+f.B.Name()+" exchanged entries. The database of the one that received them "+
			"mixes pages of both sides, and may be corrupt. Prefer a side whose daemon does not crash, and check the database after the start.")
	}
	importsWAL := base.Best != nil && base.Best.Dump != nil && base.Best.Dump.WALSize > 0
	if importsWAL && base.Default.LZ4Only && g.Options.Server == "" {
		d.Warnings = append(d.Warnings, snapshotHasWAL)
	}
	for _, p := range d.Problems {
		for _, node := range affectedNodes(p) {
			d.byNode[node] = append(d.byNode[node], p)
		}
	}
	return d
}

// complete returns the draft with what the treatment of each member repairs.
func (d *draft) complete() (plan.Draft, bool) {
	d.forceStuckStops()
	d.keepUnprovenLogs()
	for i := range d.Nodes {
		n := &d.Nodes[i]
		t, isStarted := d.started[n.Name]
		if !isStarted {
			continue
		}
		if t.Rebuilt && n.Fate == analyze.FateKept { // its losses count what the rebuild leaves out
			n.Restores |= checks.NeedsRebuild
		}
		if t.NewMembership {
			n.Restores |= checks.NeedsMembership
		}
		if t.Replaced {
			n.Repairs |= checks.InRaftDirectory
		}
		for _, p := range d.byNode[n.Name] {
			isInFile := len(p.Evidence) > 0 && !p.Has(checks.NeedsRebuild|checks.NeedsDump|checks.NeedsMembership|check.NeedsResync|check.Diverges)
			if isInFile && (t.Replaced || p.Has(checks.NeedsRewrite)) && d.replacesFile(t, p.Evidence[0].File) {
				n.Rewrites = append(n.Rewrites, p.Evidence[0].File)
			}
		}
	}
	for _, p := range d.Problems.With(checks.NeedsRemoval) {
		d.Title.Suffix += prose.If(d.targets == 0, ". %s", p.FixTitle)
	}
	d.relocateOutput()
	return d.Draft, d.IsFeasible()
}

// A treatment is what a plan does to a member before it starts it.
type treatment struct {
	*state.Member
	Rebuilt       bool     // its raft directory is repaired, or needs no change
	Replaced      bool     // only the files that the steps write remain in its raft directory
	NewMembership bool     // it gets a new configuration entry
	Rewritten     []string // files of the application that it rewrites or makes acceptable, relative to the node's root
}

func affectedNodes(p check.Problem) []string {
	if p.Nodes == nil && p.Node != "" {
		return []string{p.Node}
	}
	return p.Nodes
}

func setsAside(a recovery.Action, h *recovery.Host, file string) bool {
	return a.SetsAside() && a.Host.Node == h.Node && a.Path == file
}

// replacesFile reports whether a file of a member is rewritten or removed before the start.
func (d *draft) replacesFile(t treatment, file string) bool {
	fixed := slices.ContainsFunc(d.byNode[t.Name()], func(p check.Problem) bool {
		return len(p.Fix) > 0 && slices.ContainsFunc(p.Evidence, func(e analyze.Evidence) bool { return e.File == file })
	})
	if fixed || slices.Contains(t.Rewritten, file) {
		return true
	}
	if !t.Replaced {
		return false
	}
	isArchive := slices.ContainsFunc(t.Layout.Tarballs, func(x hostlayout.Tarball) bool { return x.File == file })
	isCopy := func(s analyze.Step) bool {
		return s.Op == analyze.Copy && s.Node == t.Name() && s.File == file
	}
	copied := slices.Contains(t.HostFiles(), file) || slices.Contains(keys(t.Member), file) || slices.ContainsFunc(d.Steps, isCopy)
	return isArchive || path.Dir(file) == path.Clean(t.Data) && t.Has(file) && !copied
}

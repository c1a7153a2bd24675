package plans

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// askForPositions asks the servers for the positions that only they can read, because
// they have the encryption keys, or know a newer format. It applies if nothing else prevents a ranking.
func askForPositions(g *state.Group) (plan.Draft, bool) {
	list := g.Usable()
	unread := lists.Where(list, func(m *state.Model) bool { return !m.Span.Exact() })
	ranked := slices.ContainsFunc(list, func(m *state.Model) bool { return g.Certain(m, list) })
	if len(list) < 2 || ranked || g.Options.Choose != "" || g.Undecidable(list)+g.StrayWrites(list) != "" {
		return plan.Draft{}, false
	}
	if slices.ContainsFunc(unread, func(m *state.Model) bool { return !m.Engine.NeedsServer() || m.Host().Remote() }) {
		return plan.Draft{}, false
	}

	hasNewerLog := slices.ContainsFunc(unread, func(m *state.Model) bool { return m.Engine.HasNewerLog() })
	hidden := prose.Either(hasNewerLog, "in a redo log of a newer format", "encrypted")
	if up := lists.Where(list, (*state.Model).IsUp); len(up) > 0 && up[0].Node.Observed.State() == "" { // --wsrep-recover would need their stop
		d := plan.Ask("read-positions", "Run lastwrite collect, which asks the running servers", "the positions are "+hidden)
		d.Title.Tell("The positions in these copies are " + hidden)
		d.Never = append(d.Never, neverDisturb(up))
		return d, true
	}

	// InnoDB aborts a recovery whose redo log names a missing tablespace, so that server may never print a position.
	incomplete := lists.Where(unread, func(m *state.Model) bool { return len(m.Lost) > 0 })
	if unread = lists.Where(unread, func(m *state.Model) bool { return len(m.Lost) == 0 }); len(unread) == 0 {
		return plan.Draft{}, false
	}

	title := fmt.Sprintf("Do not bootstrap yet: %s on %s. Run --wsrep-recover to read the position, then continue from the highest seqno",
		prose.Either(hasNewerLog, "the redo log has a newer format", "InnoDB is encrypted"), prose.Join(state.Names(unread)))
	title += prose.If(len(incomplete) > 0, ". %s may be ahead: restore the missing table files first, if you can", prose.Join(state.Names(incomplete)))
	read := lists.Map(unread, func(m *state.Model) recovery.Action {
		return do.Run{
			Code: shell.Pipe(m.Host().RecoveryCommand(), shell.Cmd("grep 'Recovered position'")),
			Why:  "run this with the service stopped. Then analyze again with --plan continue-from-NODE, where NODE has the highest seqno",
		}.With(step.Edits).On(m.Host())
	})
	return plan.Ask("read-positions", title, "the positions are "+hidden, read...), true
}

// mayBeNewest reports whether positions that are only bounded on intact nodes leave open that m is ahead of the others.
func mayBeNewest(g *state.Group, m *state.Model, list []*state.Model) bool {
	isBounded := func(o *state.Model) bool {
		return !o.Span.Exact() && (o.Engine.NeedsServer() || o.HasUndecidedCommits() || o.PositionMayLag())
	}
	return slices.ContainsFunc(list, isBounded) &&
		!slices.ContainsFunc(list, func(o *state.Model) bool { return g.Reach[o].Floor.IsAbove(g.Reach[m].Ceiling) })
}

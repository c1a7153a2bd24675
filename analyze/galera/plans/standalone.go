package plans

import (
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// draftStandalone repairs a single server without Galera, and starts it. A restore would lose every write since the backup.
func draftStandalone(g *state.Group) (plan.Draft, bool) {
	if !IsRepairableServer(g) {
		return plan.Draft{}, false
	}

	m := g.All[0]
	h := standaloneHost(m)
	setup, data := nodeAction{Model: m}.fixes(true)
	fixes := lists.Map(slices.Concat(setup, data), func(a recovery.Action) recovery.Action {
		a.Host = h
		return a
	})

	// A server that keeps failing is restarted by its unit, and would meet half of a repair.
	stop := do.Stop{Why: "this prevents an automatic start"}.On(h)
	d := plan.Draft{
		Strategy: "standalone", ID: "repair-" + m.Name(), Kind: analyze.Begin, Base: m.Name(), Problems: g.Problems, Guards: guards(g),
		Title:    plan.Title{Before: lists.Distinct(fixes, describeFix), After: []string{"start the server"}},
		Nodes:    []plan.Node{{Name: m.Name(), Fate: analyze.FateKept}},
		Premises: standalonePremises(m),
		Doubts:   doubtsOfQuarantine(m),
		Actions:  slices.Concat([]recovery.Action{stop}, fixes, []recovery.Action{do.Start{}.On(h)}),
	}
	if m.Role() == state.RoleReplica {
		d.Title.Suffix = ". It is an asynchronous replica, so its source may have later writes: check SHOW REPLICA STATUS"
	}
	if len(fixes) > 0 {
		d.Kind = analyze.Edit
	}
	return d, d.IsFeasible()
}

// standaloneHost returns the host of a server that has no state in a cluster. Only the start of a unit waits until it is up.
func standaloneHost(m *state.Model) *recovery.Host {
	h := m.Host()
	h.Standalone, h.Service.Joined = true, recovery.Said{}
	if !h.HasUnit() {
		h.Service.Joined = recovery.Said{Query: recovery.SQL("SHOW GLOBAL STATUS LIKE %s", "Uptime"), AtLeast: 1}
	}
	return h
}

// DecideForServer is the verdict for a single server that a plan repairs.
func DecideForServer(m *state.Model) analyze.Verdict {
	return analyze.Verdict{Decided: true, Recommended: m.Name(), MostRecent: []string{m.Name()}, Reason: m.Name() + " belongs to no cluster."}
}

// IsRepairableServer reports whether the group is one server without Galera that is down, and each fault that keeps it down has a fix.
func IsRepairableServer(g *state.Group) bool {
	if len(g.All) != 1 {
		return false
	}

	m := g.All[0]
	isInPlace := m.Backup == nil && m.Node.BackupSet == nil && m.Aside() == ""
	if !m.IsStandalone() || !m.IsNonMember() || !isInPlace || m.IsWriterAlive() {
		return false
	}

	// A start without InnoDB's files may create an empty database, and one on a damaged redo log overwrites the rest of it.
	isBeyondRepair := func(p check.Problem) bool {
		return len(p.Fix) == 0 && p.Severity == analyze.Error && p.Impact.Harmless == ""
	}
	if slices.ContainsFunc(m.Problems, isBeyondRepair) {
		return false
	}

	hasFix := slices.ContainsFunc(m.Problems, func(p check.Problem) bool { return len(p.Fix) > 0 })
	return hasFix || slices.Contains(g.Failing, m.Name())
}

// describeFix returns the clause of the title for a fix.
func describeFix(a recovery.Action) string {
	switch {
	case a.Title != "":
		return a.Title
	case a.SetsAside():
		return "move " + path.Base(a.Path) + " aside"
	case a.Op == recovery.Rename:
		return "move " + path.Base(a.To) + " back"
	case a.Path != "":
		return "edit " + path.Base(a.Path)
	}
	return "fix the cause"
}

func standalonePremises(m *state.Model) []analyze.Premise {
	isAlone := m.Name() + " belongs to no cluster"
	evidence := m.ConditionEvidence()
	return []analyze.Premise{
		analyze.MembersPresent.Of("").Shown(isAlone, evidence),
		analyze.NoOutsideWrites.Of("").Shown("its start changes no other server", evidence),
		standaloneDurability(m),
		filesPremise(m),
	}
}

func standaloneDurability(m *state.Model) analyze.Premise {
	claim := analyze.CommitsDurable.Of("")
	switch {
	case m.Engine.Clean:
		return claim.Shown("InnoDB was shut down, which flushes all commits", m.PositionEvidence())
	case mayHaveLostRedo(m, m.HasKeptPageCache()):
		return lateFlushPremise([]*state.Model{m})
	case !m.HasOptions():
		return claim.Standing("innodb_flush_log_at_trx_commit had its default of 1; no option file was provided")
	}
	return claim.Standing("the options flush each commit, or the host has kept its page cache")
}

// doubtsOfQuarantine returns what a crashed server may lose with the logs that the fixes move aside. In a cluster, its peers have that.
func doubtsOfQuarantine(m *state.Model) (doubts []string) {
	for _, o := range m.Obstacles {
		isAriaLog := slices.ContainsFunc(o.Without, func(file string) bool { return path.Base(file) == "aria_log_control" })
		switch {
		case len(o.Without) == 0, o.Copied:
		case isAriaLog && !m.Engine.Clean && m.HasAriaTables():
			doubts = append(doubts, "the last changes to Aria tables may be only in the damaged Aria log")
		case !isAriaLog && len(m.Engine.Prepared) > 0:
			doubts = append(doubts, "only "+path.Base(o.At.File)+" showed whether "+prose.Count(len(m.Engine.Prepared), "prepared transaction")+
				prose.Verb(len(m.Engine.Prepared), " was", " were")+" committed")
		}
	}
	return doubts
}

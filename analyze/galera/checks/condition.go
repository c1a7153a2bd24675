package checks

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkCondition reports a directory whose data cannot be continued from.
func checkCondition(c *state.Comparison, m *state.Model) (found check.Problems) {
	if m.IsPartlyRestored() {
		return unfinishedRestoreProblem(m)
	}
	switch m.Condition {
	case state.Incomplete:
		if IsEmptiedJoiner(m) {
			return check.Problems{check.New("LWG005", m.Name(), m.StateEvidence(),
				"The server was started on an empty directory and received no SST. It holds no data, so never bootstrap it.").
				With(check.NeedsResync)}
		}
		if m.Engine.Missing && m.SST == "" {
			return check.Problems{missingSystemTablespace(m)}
		}
		evidence := m.StateEvidence()
		if m.SST != "" {
			evidence = m.Whole(m.SST, "marker of an unfinished state transfer")
		}
		starts := "the server ignores the marker, starts, and serves these files as the cluster's data"
		if m.SST == "" {
			starts = "the server starts and serves these files as the cluster's data"
		}
		found = append(found, check.New("LWG005", m.Name(), evidence,
			"%s. Never bootstrap it: %s. Empty the directory so that the node receives an SST.", prose.Sentence(m.Why), starts).
			With(check.NeedsResync))
	case state.Fresh:
		if m.IsStandalone() && m.Engine.Missing {
			return check.Problems{missingSystemTablespace(m)}
		}
		if m.IsStandalone() && m.NeedsRestore() && len(c.Nodes) == 1 { // nothing suggests a cluster
			return nil
		}
		if m.IsStandalone() {
			return check.Problems{check.New("LWG006", m.Name(), append(m.StateEvidence(), m.PositionEvidence()...),
				"%s, but the directory has tables: the server ran without Galera. A bootstrap makes them the data of a new cluster, "+
					"and joining a cluster replaces them.", prose.Sentence(m.Why)).With(check.NeedsResync)}
		}
		found = append(found, check.New("LWG006", m.Name(), append(m.StateEvidence(), m.PositionEvidence()...),
			"%s: the node was freshly installed or reinitialized. A bootstrap from it succeeds and creates a new, empty cluster.",
			prose.Sentence(m.Why)).
			With(check.NeedsResync))
	case state.Inconsistent:
		found = append(found, evictionProblem(m))
	}
	return found
}

func missingSystemTablespace(m *state.Model) check.Problem {
	return check.New("LWG046", m.Name(), m.Whole(m.Layout.SystemFile("ibdata1"), "no such file"),
		"ibdata1 is missing, so the remaining files cannot be opened. The server refuses to start while "+
			"ib_logfile0 or an undo tablespace exists. Without them it silently creates a new, empty database.").
		With(check.NeedsResync)
}

// IsEmptiedJoiner reports whether a directory has a write-set cache, but neither tables nor a history.
func IsEmptiedJoiner(m *state.Model) bool {
	withoutHistory := m.State != nil && m.State.UUID.IsZero()
	return withoutHistory && m.Engine.Missing && m.SST == "" && !m.HasPrivileges()
}

func evictionProblem(m *state.Model) check.Problem {
	evidence := m.StateEvidence()
	if s := m.Log.Inconsistent; s != nil {
		evidence = append(m.At(s.Span, s.Quote), evidence...)
	}
	for _, f := range m.Failed {
		evidence = append(evidence, m.Whole(f.File, fmt.Sprintf("write set %s", prose.Number(f.Seqno)))...)
	}
	if len(m.Rejected) > 0 {
		evidence = append(evidence, m.Rejected[0].Evidence...)
	}
	for _, v := range m.Log.Votes {
		if m.Log.Inconsistent == nil || v.Seqno == m.Log.Inconsistent.Seqno {
			evidence = append(evidence, m.At(v.Span, v.Quote)...)
		}
	}
	if len(evidence) > 12 {
		evidence = evidence[:12]
	}
	const advice = "Do not bootstrap it, and do not write its position into grastate.dat: it needs an SST."
	switch m.VoteEvidence() {
	case state.VoteRefuted:
		state := prose.Either(m.State == nil, "grastate.dat was deleted", "grastate.dat has the zero UUID, as after a join that did not complete")
		return check.New("LWG150", m.Name(), evidence, "%s. %s", state, advice).With(check.NeedsResync)
	case state.VotePossible:
		p := check.New("LWG007", m.Name(), evidence, "%s. Only its log can tell a lost vote from a failed join or a manual reset. %s "+
			"If you know that its data is good, --choose continues from it.", prose.Sentence(m.Why), advice)
		p.Finding.Title = "This node may have been voted out as inconsistent"
		return p.With(check.NeedsResync)
	}
	return check.New("LWG007", m.Name(), evidence,
		"%s. InnoDB still records %s, which includes a write set that had a different effect here than on the other nodes. "+
			"Do not bootstrap it, and do not write its position into grastate.dat: "+
			"with the zero UUID it requests the SST that it needs.", prose.Sentence(m.Why), m.Reach()).
		With(check.NeedsResync)
}

// reinstatedProblem describes the state file of a node that is a candidate although its position was invalidated.
func reinstatedProblem(g *state.Comparison, m *state.Model) check.Problem {
	evidence := append(m.StateEvidence(), m.PositionEvidence()...)
	const danger = "A start next to a Primary Component would replace its data by an SST."
	if m.AbortedAhead() {
		p := check.New("LWG150", m.Name(), evidence,
			"The node aborted with \"Reversing history\" because it was ahead of the cluster, and that reset grastate.dat. Its data is intact, at %s of %s. %s",
			m.Reach(), m.HistoryName(), danger)
		aborted := state.Names(lists.Where(g.Nodes, func(o *state.Model) bool { return o.IsReinstated && o.AbortedAhead() }))
		p.Lead = fmt.Sprintf("%s %s ahead of the cluster, and aborted with \"Reversing history\". Do not simply restart %s: an SST would erase the newer data.",
			prose.Join(aborted), prose.Verb(len(aborted), "was", "were"), prose.Verb(len(aborted), "it", "them"))
		return p.With(check.NeedsStateFile)
	}
	p := check.New("LWG150", m.Name(), evidence,
		"grastate.dat has no position, but InnoDB is at %s of %s. A node that is ahead leaves this state when it aborts with \"Reversing history\". %s%s",
		m.Reach(), m.HistoryName(), prose.If(m.MayBeVotedOut(), "So does one that was voted out as inconsistent; only its log can tell. "), danger)
	if m.MayBeVotedOut() { // an IST would keep the rows that differ
		return p.With(check.NeedsStateFile | check.NeedsResync | check.ResyncsPeers | check.Demoted).
			LossUnknown(m.Name() + " may have been voted out as inconsistent, so its rows may differ from those of the other nodes")
	}
	return p.With(check.NeedsStateFile)
}

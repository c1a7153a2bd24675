package galera

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// checkCondition reports a directory whose data cannot be continued from.
func checkCondition(c *comparison, m *model) (found check.Problems) {
	if m.isPartlyRestored() {
		return unfinishedRestoreProblem(m)
	}
	switch m.Condition {
	case incomplete:
		if m.isEmptiedJoiner() {
			return check.Problems{check.New("LWG005", m.name(), m.stateEvidence(),
				"The server was started on an empty directory and received no SST. It holds no data, so never bootstrap it.").
				With(check.NeedsResync)}
		}
		if m.Engine.Missing && m.SST == "" {
			return check.Problems{missingSystemTablespace(m)}
		}
		evidence := m.stateEvidence()
		if m.SST != "" {
			evidence = m.whole(m.SST, "marker of an unfinished state transfer")
		}
		starts := "the server ignores the marker, starts, and serves these files as the cluster's data"
		if m.SST == "" {
			starts = "the server starts and serves these files as the cluster's data"
		}
		found = append(found, check.New("LWG005", m.name(), evidence,
			"%s. Never bootstrap it: %s. Empty the directory so that the node receives an SST.", prose.Sentence(m.Why), starts).
			With(check.NeedsResync))
	case fresh:
		if m.isStandalone() && m.Engine.Missing {
			return check.Problems{missingSystemTablespace(m)}
		}
		if m.isStandalone() && m.needsRestore() && len(c.nodes) == 1 { // nothing suggests a cluster
			return nil
		}
		if m.isStandalone() {
			return check.Problems{check.New("LWG006", m.name(), append(m.stateEvidence(), m.positionEvidence()...),
				"%s, but the directory has tables: the server ran without Galera. A bootstrap makes them the data of a new cluster, "+
					"and joining a cluster replaces them.", prose.Sentence(m.Why)).With(check.NeedsResync)}
		}
		found = append(found, check.New("LWG006", m.name(), append(m.stateEvidence(), m.positionEvidence()...),
			"%s: the node was freshly installed or reinitialized. A bootstrap from it succeeds and creates a new, empty cluster.",
			prose.Sentence(m.Why)).
			With(check.NeedsResync))
	case inconsistent:
		found = append(found, m.evictionProblem())
	}
	return found
}

func missingSystemTablespace(m *model) check.Problem {
	return check.New("LWG046", m.name(), m.whole(m.Layout.SystemFile("ibdata1"), "no such file"),
		"ibdata1 is missing, so the remaining files cannot be opened. The server refuses to start while "+
			"ib_logfile0 or an undo tablespace exists. Without them it silently creates a new, empty database.").
		With(check.NeedsResync)
}

// isEmptiedJoiner reports whether a directory has a write-set cache, but neither tables nor a history.
func (m *model) isEmptiedJoiner() bool {
	withoutHistory := m.State != nil && m.State.UUID.IsZero()
	return withoutHistory && m.Engine.Missing && m.SST == "" && !m.hasPrivileges()
}

func (m *model) evictionProblem() check.Problem {
	evidence := m.stateEvidence()
	if s := m.Log.Inconsistent; s != nil {
		evidence = append(m.at(s.Span, s.Quote), evidence...)
	}
	for _, f := range m.Failed {
		evidence = append(evidence, m.whole(f.File, fmt.Sprintf("write set %s", prose.Number(f.Seqno)))...)
	}
	for _, v := range m.Log.Votes {
		if m.Log.Inconsistent == nil || v.Seqno == m.Log.Inconsistent.Seqno {
			evidence = append(evidence, m.at(v.Span, v.Quote)...)
		}
	}
	if len(evidence) > 12 {
		evidence = evidence[:12]
	}
	const advice = "Do not bootstrap it, and do not write its position into grastate.dat: it needs an SST."
	switch m.voteEvidence() {
	case voteRefuted:
		state := prose.Either(m.State == nil, "grastate.dat was deleted", "grastate.dat has the zero UUID, as after a join that did not complete")
		return check.New("LWG150", m.name(), evidence, "%s. %s", state, advice).With(check.NeedsResync)
	case votePossible:
		p := check.New("LWG007", m.name(), evidence, "%s. Only its log can tell a lost vote from a failed join or a manual reset. %s "+
			"If you know that its data is good, --choose continues from it.", prose.Sentence(m.Why), advice)
		p.Finding.Title = "This node may have been voted out as inconsistent"
		return p.With(check.NeedsResync)
	}
	return check.New("LWG007", m.name(), evidence,
		"%s. InnoDB still records %s, which includes a write set that had a different effect here than on the other nodes. "+
			"Do not bootstrap it, and do not write its position into grastate.dat: "+
			"with the zero UUID it requests the SST that it needs.", prose.Sentence(m.Why), m.reach()).
		With(check.NeedsResync)
}

// reinstatedProblem describes the state file of a node that is a candidate although its position was invalidated.
func reinstatedProblem(g *comparison, m *model) check.Problem {
	evidence := append(m.stateEvidence(), m.positionEvidence()...)
	const danger = "A start next to a Primary Component would replace its data by an SST."
	if m.abortedAhead() {
		p := check.New("LWG150", m.name(), evidence,
			"The node aborted with \"Reversing history\" because it was ahead of the cluster, and that reset grastate.dat. Its data is intact, at %s of %s. %s",
			m.reach(), m.historyName(), danger)
		aborted := names(lists.Where(g.nodes, func(o *model) bool { return o.IsReinstated && o.abortedAhead() }))
		p.Lead = fmt.Sprintf("%s %s ahead of the cluster, and aborted with \"Reversing history\". Do not simply restart %s: an SST would erase the newer data.",
			prose.Join(aborted), prose.Verb(len(aborted), "was", "were"), prose.Verb(len(aborted), "it", "them"))
		return p.With(check.NeedsStateFile)
	}
	p := check.New("LWG150", m.name(), evidence,
		"grastate.dat has no position, but InnoDB is at %s of %s. A node that is ahead leaves this state when it aborts with \"Reversing history\". %s%s",
		m.reach(), m.historyName(), prose.If(m.mayBeVotedOut(), "So does one that was voted out as inconsistent; only its log can tell. "), danger)
	if m.mayBeVotedOut() { // an IST would keep the rows that differ
		return p.With(check.NeedsStateFile | check.NeedsResync | check.ResyncsPeers | check.Demoted).
			LossUnknown(m.name() + " may have been voted out as inconsistent, so its rows may differ from those of the other nodes")
	}
	return p.With(check.NeedsStateFile)
}

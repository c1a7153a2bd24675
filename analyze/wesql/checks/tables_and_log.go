package checks

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/wesql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/wesql/state"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkTruncatedLog reports a leader whose log has lost entries that it wrote.
func checkTruncatedLog(g *state.Membership, m *ondisk.Model) check.Problems {
	var p check.Problem
	n := len(m.Unlogged())
	switch o := g.Overtaken(m); {
	case o != nil:
		p = check.New("LWW035", m.Name, append(m.End(), o.End()...),
			"%s wrote entries after %s as the leader. %s has them, but they are missing from its own log. "+
				"Its tables may already contain them, so applying them again would fail. It may also have written entries that no other node has.",
			m.Name, prose.Number(m.Log.Index), o.Name)
		p = p.With(ondisk.UnusableLog | check.MayBeAhead).Because("its log was truncated, and its tables may be ahead of it").LossUnknown(logEndMissing(m))
	case n > 0:
		p = check.New("LWW035", m.Name, m.End(),
			"InnoDB has committed %s after the last one in the log: the log was truncated, or its copy is older than the tables. "+
				"No log has them, so %s cannot replicate them to other nodes.", prose.Count(n, "transaction"), m.Name)
		p = p.LossUnknown(fmt.Sprintf("the log of %s is missing transactions that its tables have", m.Name))
	default:
		return nil
	}
	if n > 0 {
		p = p.With(check.Demoted)
	}
	return check.Problems{p}
}

// checkTablesAhead reports tables that have applied more than the log holds.
func checkTablesAhead(_ *state.Membership, m *ondisk.Model) check.Problems {
	r := m.RaftRows()
	if len(m.Chain) == 0 && r != nil && r.Term > 1 {
		return check.Problems{check.New("LWW035", m.Name, append(m.At(r.At, fmt.Sprintf("current_term %d", r.Term)), m.End()...),
			"The tables belong to a member in term %d, but there is no log file: it was deleted, or is in a directory that was not provided. "+
				"The server would start a new, empty log, and the node could not follow a leader.", r.Term)}
	}
	if _, ahead := m.Beyond(); !ahead { // it may show only in the repaired engine
		m = m.MendedEngine()
		r = m.RaftRows()
	}
	to, ahead := m.Beyond()
	if !ahead || !m.LogSome() {
		return nil
	}
	applied, at, _, _ := m.Applied()
	quote := m.At(at, fmt.Sprintf("applied %d", applied))
	if r != nil && r.RecoverStatus == 1 {
		quote = m.At(r.At, fmt.Sprintf("start_apply_index %d", to))
	}
	p := check.New("LWW035", m.Name, append(quote, m.End()...),
		"The tables are at entry %s, but the log ends at %s: it was truncated or belongs to another copy. The server aborts. "+
			"Entries %s to %s are missing from this log.",
		prose.Number(to), prose.Number(m.Log.Index), prose.Number(m.Log.Index+1), prose.Number(to))
	if to, ahead = m.MendedEngine().Beyond(); ahead {
		p = p.With(ondisk.UnusableLog).Because("its tables are ahead of its log, which is missing entries up to %s", prose.Number(to))
	}
	return check.Problems{p}
}

// checkSkippedEntries reports entries that neither the tables nor the log hold.
func checkSkippedEntries(_ *state.Membership, m *ondisk.Model) check.Problems {
	from, to := m.Skips()
	if to == 0 {
		return nil
	}
	applied, at, _, _ := m.Applied()
	p := check.New("LWW036", m.Name, append(m.At(at, fmt.Sprintf("applied %d", applied)), m.End()...),
		"The tables are at entry %s, but the log starts at %s. The server silently skips entries %s to %s.",
		prose.Number(applied), prose.Number(m.Log.First), prose.Number(from), prose.Number(to))
	return check.Problems{p.With(ondisk.UnusableLog|ondisk.Unranked).Because("neither its tables nor its log have %s", prose.Range("entry", from, to))}
}

// checkUnappliedEntries reports a leader whose tables are older than its log.
func checkUnappliedEntries(_ *state.Membership, m *ondisk.Model) check.Problems {
	r := m.RaftRows()
	from, to := m.Unapplied()
	if to == 0 || r == nil {
		return nil
	}
	p := check.New("LWW063", m.Name, append(m.At(r.At, fmt.Sprintf("current_term %d, recover_status 1", r.Term)), m.End()...),
		"The tables are older than the log, as after restoring only one of two disks: entries %s to %s were not applied. "+
			"The server assumes that a leader's log is applied, so it silently starts without these entries. "+
			"%s must not lead.", prose.Number(from), prose.Number(to), m.Name)
	return check.Problems{p.With(check.BlocksStart|ondisk.MissingCommits).Because("its tables are missing entries from %s on", prose.Number(from))}
}

// checkRaftRow reports a raft row that was reset, or is older than the log.
func checkRaftRow(_ *state.Membership, m *ondisk.Model) check.Problems {
	r := m.RaftRows()
	if m.Forgot() {
		p := check.New("LWW037", m.Name, append(m.At(r.At, fmt.Sprintf("term %d, vote 0, no members", r.Term)), m.End()...),
			"The Raft metadata row is that of a new node, but the log is in term %d. The node would forget its vote and start as a learner.", m.Log.Term)
		return check.Problems{p.Harmless("only the vote and the member list are missing; the log and the tables keep their data")}
	}
	if _, unapplied := m.Unapplied(); r == nil || unapplied > 0 || r.Term >= m.Log.Term || !m.LogSome() {
		return nil
	}
	how := "the redo log has a newer one"
	switch {
	case r.From != "innodb":
		how = "a write-ahead log is missing, or the row belongs to another copy"
	case m.Redo.Rows != nil || m.Redo.Clean:
		how = "the redo log has no newer one, so the tables are older than the log"
	}
	return check.Problems{check.New("LWW038", m.Name, append(m.At(r.At, fmt.Sprintf("current_term %d", r.Term)), m.End()...),
		"The Raft metadata row has term %d, but the log ends in term %d. The row is stale, and %s. Its member list and vote may be stale too.",
		r.Term, m.Log.Term, how)}
}

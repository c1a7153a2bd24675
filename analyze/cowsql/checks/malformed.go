package checks

import (
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/prose"
)

const malformedDetail = "The database in the log fails SQLite's check, as it does after a start without some segments."

// checkMalformedReplica reports a member with a malformed database that a peer has intact.
func checkMalformedReplica(g *state.Parting, m *state.Member) check.Problems {
	if !m.IsMalformed() || g.IntactPeer(m) == nil {
		return nil
	}
	p := check.New("LWC111", m.Name(), m.LogEvidence(), "%s That of %s is intact.", malformedDetail, g.IntactPeer(m).Name())
	return check.Problems{p.With(check.BlocksStart | check.NeedsResync)}
}

// checkMalformedLogs reports the malformed databases that no peer can replace.
func checkMalformedLogs(g *state.Group, w *state.Member) (problems check.Problems) {
	for _, m := range g.Members {
		if !m.IsMalformed() || g.IntactPeer(m) != nil || w.IsBeforeStart {
			continue
		}

		found := m.Summary.Malformed
		p := check.New("LWC111", m.Name(), m.LogEvidence(), "%s%s%s", malformedDetail,
			prose.If(found.IsDumpIntact, " %s is intact.", m.DumpName()),
			prose.If(found.IntactAt > 0, " The log is intact at index %s, which lastwrite extract --at exports.", prose.Number(found.IntactAt)))
		problems = append(problems, p.With(NeedsDump).LossUnknown("the database in the log of "+m.Name()+" is malformed"))
	}
	return problems
}

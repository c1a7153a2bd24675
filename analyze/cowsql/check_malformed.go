package cowsql

import (
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

const malformedDetail = "The database in the log fails SQLite's check, as it does after a start without some segments."

// checkMalformedReplica reports a member with a malformed database that a peer has intact.
func checkMalformedReplica(g *parting, m *member) check.Problems {
	if !m.isMalformed() || g.intactPeer(m) == nil {
		return nil
	}
	p := check.New("LWC111", m.name(), m.logEvidence(), "%s That of %s is intact.", malformedDetail, g.intactPeer(m).name())
	return check.Problems{p.With(check.BlocksStart | check.NeedsResync)}
}

// checkMalformedLogs reports the malformed databases that no peer can replace.
func checkMalformedLogs(g *group, w *member) (problems check.Problems) {
	for _, m := range g.members {
		if !m.isMalformed() || g.intactPeer(m) != nil || w.IsBeforeStart {
			continue
		}

		found := m.Summary.Malformed
		p := check.New("LWC111", m.name(), m.logEvidence(), "%s%s%s", malformedDetail,
			prose.If(found.IsDumpIntact, " %s is intact.", m.dumpName()),
			prose.If(found.IntactAt > 0, " The log is intact at index %s, which lastwrite extract --at exports.", prose.Number(found.IntactAt)))
		problems = append(problems, p.With(needsDump).LossUnknown("the database in the log of "+m.name()+" is malformed"))
	}
	return problems
}

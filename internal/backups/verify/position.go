package verify

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera"
	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// examinePosition adds to the verdict on a physical backup what its pages say about the binary log.
func (e *examination) examinePosition(n *analyze.Node) {
	s, ok := galera.SourcesOf(n)
	if !ok || s.Commits == nil {
		return
	}

	committed := lists.Where(s.Prepared, func(p innodb.Prepared) bool { return p.Committed })
	e.Verdict.Pages = &backups.Pages{Commits: *s.Commits, Prepared: len(s.Prepared) + s.Commits.Committing, Committed: len(committed)}
	if count := s.Commits.XA; count > 0 {
		e.addCaveat("it holds " + prose.Count(count, "transaction") + " of XA PREPARE, whose rows stay locked after a restore until XA COMMIT or XA ROLLBACK")
	}
}

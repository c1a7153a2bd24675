package text

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/report/phrase"
)

// startEvidence writes what the logs and hosts show about the servers that do not serve.
func (p *page) startEvidence(c *analyze.Cluster) {
	for _, row := range phrase.StartEvidence(c, p.verbose) {
		p.entry(body, piece{bold, row.Label()}, len("changed")+2, plain, row.Text)
	}
}

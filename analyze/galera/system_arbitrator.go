package galera

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/internal/ondisk"
)

// Arbitrator returns the candidate for a host of garbd.
func (System) Arbitrator() analyze.Candidate {
	return analyze.Candidate{Dir: ".", Data: ".", Product: "garbd", Layout: ondisk.LayoutArbitrator}
}

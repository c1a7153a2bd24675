package cowsql

import (
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
)

// Traces implements analyze.TracedReading. A clean shutdown closes or removes every open segment.
func (r *reading) Traces() analyze.Traces {
	rest := analyze.List(r.dir, r.candidate.Data).From("open-")
	return analyze.Traces{LooksRunning: len(rest) > 0 && strings.HasPrefix(rest[0].Name(), "open-") && !r.candidate.Stale}
}

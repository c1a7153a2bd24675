package state

import (
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// Timeline tells what the names of files say about earlier starts: the library
// puts the time in nanoseconds into the name of every file that it sets aside.
func (g *Group) Timeline() []analyze.Moment {
	var out []analyze.Moment
	for _, m := range g.Members {
		for _, f := range m.Files {
			ns := ondisk.SetAsideAt(f)
			if f.Name.Kind != cowsql.KindCorrupt || ns == 0 {
				continue
			}
			at := time.Unix(0, ns).UTC().Format(time.RFC3339)
			if n := len(out); n > 0 && out[n-1].Node == m.Name() && out[n-1].Time == at {
				continue // the same start
			}
			out = append(out, analyze.Moment{
				Time: at, Node: m.Name(), Event: "started", Text: "quarantines the damaged " + f.Name.Of + " and all later segments",
				Evidence: m.QuoteFile(f.Name.File, ""),
			})
		}
	}
	return out
}

package cowsql

import (
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// timeline tells what the names of files say about earlier starts: the library
// puts the time in nanoseconds into the name of every file that it sets aside.
func (g *group) timeline() []analyze.Moment {
	var out []analyze.Moment
	for _, m := range g.members {
		for _, f := range m.Files {
			ns := setAsideAt(f)
			if f.Name.Kind != cowsql.KindCorrupt || ns == 0 {
				continue
			}
			at := time.Unix(0, ns).UTC().Format(time.RFC3339)
			if n := len(out); n > 0 && out[n-1].Node == m.name() && out[n-1].Time == at {
				continue // the same start
			}
			out = append(out, analyze.Moment{
				Time: at, Node: m.name(), Event: "started", Text: "quarantines the damaged " + f.Name.Of + " and all later segments",
				Evidence: m.whole(f.Name.File, ""),
			})
		}
	}
	return out
}

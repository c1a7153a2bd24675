package text

import (
	"bufio"
	"fmt"
	"io"

	"github.com/lastwrite/lastwrite/analyze/phrase"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/report"
)

// Rank writes the answer alone: a line a node, with rank, node, position and
// outcome of a start, separated by tabs. Nodes without a rank have "-"; a rank
// has a "?" after it while members are missing that may be ahead. The ID of the
// cluster follows if there are several.
func Rank(w io.Writer, d *report.Document) error {
	out := bufio.NewWriter(w)
	for i := range d.Clusters {
		c := &d.Clusters[i]
		ranks := report.Ranks(c)
		for _, n := range report.Ranked(c) {
			rank := phrase.Rank(ranks[n.Name])
			if c.Verdict.Provisional && ranks[n.Name] > 0 {
				rank += "?"
			}
			fmt.Fprintf(out, "%s\t%s\t%s\t%s", rank, escape.Text(n.Name), escape.Text(phrase.Position(c, n)), n.Start.Outcome)
			if len(d.Clusters) > 1 {
				fmt.Fprintf(out, "\t%s", escape.Text(c.ID))
			}
			fmt.Fprintln(out)
		}
	}
	return out.Flush()
}

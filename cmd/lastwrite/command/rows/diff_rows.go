package rows

import (
	"context"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/rows/handback"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// changedRows returns a section for each of two Galera nodes that changed rows which the other did not.
func changedRows(a *invocation.Analysis, ctx context.Context, nodes [2]*analyze.Node, limit int) (out []analyze.Section, err error) {
	for i, n := range nodes {
		request, ok := handback.NewRequest(n, nodes[1-i], a.Nodes())
		if !ok {
			continue
		}
		x, err := handback.Open(ctx, request)
		if err != nil {
			return nil, err
		}
		p, err := x.Preview(ctx, limit)
		x.Close()
		if err != nil {
			return nil, err
		}
		if len(p.Lines) == 0 {
			continue
		}
		s := analyze.Section{Title: "Changes only on " + n.Name, Noun: "row", Different: p.Changes}
		s.Reason = prose.If(p.HasGaps, "at least ") + prose.Count(p.Changes, "change")
		for _, line := range p.Lines {
			s.Facts.Add("row", line, "%s", line)
		}
		out = append(out, s)
	}
	return out, nil
}

package command

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/feature/verify"
	"github.com/lastwrite/lastwrite/report"
)

// verifyRows compares the rows of the members of each Galera cluster with those of its most advanced one, as diff --tables does.
func (a *analysis) verifyRows(ctx context.Context, env Env, v *verify.Result, o *verifyOptions) error {
	for _, c := range a.result.Clusters {
		members := lists.Where(c.Nodes, func(n *analyze.Node) bool {
			isCopyOfMember := n.BackupSet == nil && n.Member == "yes" && !n.Observed.Running
			return n.System == "galera" && isCopyOfMember && n.Position.Bound != analyze.None
		})
		if len(members) < 2 {
			continue
		}

		var bytes int64
		for _, n := range members {
			bytes += n.DataBytes
		}
		o.announce(env, "comparing rows in several passes (--no-rows omits that)", bytes)

		newest := slices.MaxFunc(members, func(a, b *analyze.Node) int { return cmp.Compare(a.Position.Index, b.Position.Index) })
		for _, n := range lists.Where(members, func(n *analyze.Node) bool { return n != newest }) {
			compared, err := a.compareTables(ctx, env, [2]*analyze.Node{newest, n}, &diffOptions{})
			if ctx.Err() != nil {
				return ctx.Err()
			}
			addRowVerdict(v, newest.Name+" and "+n.Name, compared, err)
		}
	}
	return nil
}

// addRowVerdict fails a verification only for a proven difference. Rows that cannot be compared are a note: the verdict on each directory stands.
func addRowVerdict(v *verify.Result, pair string, compared *diffDocument, err error) {
	note := func(text string) {
		v.Notes = append(v.Notes, report.Note{Severity: analyze.Info, Path: pair, Text: text})
	}
	if err != nil {
		note("the rows were not compared: " + err.Error())
		return
	}

	diverged := lists.Where(compared.Sections, func(s analyze.Section) bool { return s.History == analyze.Diverged })
	undecided := lists.Where(compared.Sections, func(s analyze.Section) bool { return s.History == analyze.Undecided || s.History == analyze.Apart })
	switch {
	case len(diverged) > 0:
		titles := shortList(lists.Map(diverged, func(s analyze.Section) string { return s.Title }))
		v.AddUnmet(fmt.Sprintf("%s differ in %s, and replication does not explain that; diff --tables shows the rows", pair, titles))
	case len(undecided) > 0:
		note(fmt.Sprintf("no verdict on the rows of %s; diff --tables says why", prose.Count(len(undecided), "table")))
	default:
		note("their rows agree")
	}
}

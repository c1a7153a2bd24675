package command

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/pipeline"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/rows"
	"github.com/lastwrite/lastwrite/internal/backups/verify"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/internal/rows/tablediff"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
	"github.com/lastwrite/lastwrite/report"
)

// A rowCheck compares the rows of the members of each Galera cluster with those of its most advanced one, as diff --tables does.
type rowCheck struct {
	env      invocation.Env
	options  *verifyOptions
	verdicts map[rowPair]rowVerdict
}

// A rowPair identifies two nodes in each analysis of the same inputs.
type rowPair struct{ names, paths [2]string }

func pairOf(a, b *analyze.Node) rowPair {
	return rowPair{[2]string{a.Name, b.Name}, [2]string{a.Path, b.Path}}
}

// A rowVerdict has the tables and objects that are not known to agree, or why nothing was compared.
type rowVerdict struct {
	sections []analyze.Section
	err      error
}

// newRowCheck returns nil if the flags ask for no rows.
func newRowCheck(ctx context.Context, env invocation.Env, o *verifyOptions) *rowCheck {
	if !o.Deep || o.NoRows {
		return nil
	}
	c := &rowCheck{env: env, options: o, verdicts: map[rowPair]rowVerdict{}}
	o.BeforeAnalysis = func(a *invocation.Analysis, shallow func() (*pipeline.Result, error)) {
		c.precedePageCheck(ctx, a.Inputs, shallow)
	}
	return c
}

// precedePageCheck compares the rows first. That verifies their pages, so the page check reads only the others.
func (c *rowCheck) precedePageCheck(ctx context.Context, inputs []*pathlist.Input, shallow func() (*pipeline.Result, error)) {
	isBundle := func(in *pathlist.Input) bool { return in.Stored != nil }
	if len(analyze.Gather(inputs, galeraDirectories)) < 2 || slices.ContainsFunc(inputs, isBundle) {
		return
	}
	if c.options.Digests { // they need all bytes in their order, so the rows follow in a pass of their own
		for _, in := range inputs {
			in.ForecastsSweep = false
		}
		return
	}

	for _, in := range inputs {
		if dirs := galeraDirectories(in); len(dirs) > 0 {
			in.KeepMemos()
			in.Expect(ctx, source.UntilSwept, func(name string) bool {
				return innodb.IsTablespace(name) && slices.ContainsFunc(dirs, func(d pipeline.ChosenDirectory) bool { return pathlist.IsWithin(name, d.Dir) })
			})
		}
	}
	c.options.BeforeReading = nil             // compare announces the size of all nodes
	if result, err := shallow(); err == nil { // the deep analysis meets the same error
		for _, cluster := range result.Clusters {
			c.compare(ctx, cluster.Nodes, result)
		}
	}
}

func galeraDirectories(in *pathlist.Input) []pipeline.ChosenDirectory {
	dirs, _ := in.Chosen() // the analysis reports the error
	return lists.Where(dirs, func(d pipeline.ChosenDirectory) bool { return d.System == "galera" && in.BackupSet == nil })
}

// addVerdicts goes by the members of the deep analysis, and compares those that have no verdict yet.
func (c *rowCheck) addVerdicts(ctx context.Context, result *pipeline.Result, v *verify.Result) error {
	for _, cluster := range result.Clusters {
		for _, pair := range c.compare(ctx, cluster.Nodes, result) {
			addRowVerdict(v, pair.names[0]+" and "+pair.names[1], c.verdicts[pair])
		}
	}
	return ctx.Err()
}

// compare returns the pairs of one cluster, each of which then has a verdict.
func (c *rowCheck) compare(ctx context.Context, nodes []*analyze.Node, result *pipeline.Result) (pairs []rowPair) {
	members := lists.Where(nodes, func(n *analyze.Node) bool {
		isCopyOfMember := n.BackupSet == nil && n.Member == "yes" && !n.Observed.Running
		return n.System == "galera" && isCopyOfMember && !n.Bundled && n.Position.Bound != analyze.None
	})
	if len(members) < 2 {
		return nil
	}

	newest := slices.MaxFunc(members, func(a, b *analyze.Node) int { return cmp.Compare(a.Position.Index, b.Position.Index) })
	var others []*analyze.Node
	bytes := newest.DataBytes
	for _, n := range lists.Where(members, func(n *analyze.Node) bool { return n != newest }) {
		pairs = append(pairs, pairOf(newest, n))
		if _, isCompared := c.verdicts[pairOf(newest, n)]; !isCompared {
			others = append(others, n)
			bytes += n.DataBytes
		}
	}

	if len(others) > 0 {
		c.options.announce(c.env, "checking pages and rows (--no-rows omits the rows); size of the nodes", bytes)
		c.compareWith(ctx, newest, others, analyze.Gather(result.Clusters, func(c analyze.Cluster) []*analyze.Node { return c.Nodes }))
	}
	return pairs
}

// compareWith reads the tables of the newest node once for all others.
func (c *rowCheck) compareWith(ctx context.Context, newest *analyze.Node, others, all []*analyze.Node) {
	catalog, release, err := rows.OpenRows(ctx, nil, newest)
	if err != nil {
		for _, n := range others {
			c.verdicts[pairOf(newest, n)] = rowVerdict{err: err}
		}
		return
	}
	defer release()

	r := rows.NewRowRequest(c.env, nil)
	r.Sides[0], r.Summaries[0] = catalog, tablediff.Summaries{}
	r.OmitsExplained = true
	for _, n := range others {
		c.verdicts[pairOf(newest, n)] = comparePair(ctx, r, [2]*analyze.Node{newest, n}, all)
	}
}

// comparePair completes a request that has its first side.
func comparePair(ctx context.Context, r tablediff.Request, nodes [2]*analyze.Node, all []*analyze.Node) rowVerdict {
	catalog, release, err := rows.OpenRows(ctx, nil, nodes[1])
	if err != nil {
		return rowVerdict{err: err}
	}
	defer release()

	r.Sides[1] = catalog
	r.Gap = tablediff.GapBetween(r.Sides, nodes, all)
	compared, err := tablediff.Compare(ctx, r)
	if err != nil {
		return rowVerdict{err: err}
	}
	sections := compared.Sections([2]string{nodes[0].Name, nodes[1].Name})
	return rowVerdict{sections: lists.Where(sections, func(s analyze.Section) bool { return s.History != analyze.OneHistory })}
}

// addRowVerdict fails a verification only for a proven difference. Rows that cannot be compared are a note: the verdict on each directory stands.
func addRowVerdict(v *verify.Result, pair string, compared rowVerdict) {
	note := func(text string) {
		v.Notes = append(v.Notes, report.Note{Severity: analyze.Info, Path: pair, Text: text})
	}
	if compared.err != nil {
		reason, _, hasAdvice := strings.Cut(compared.err.Error(), "\n") // the advice names flags that verify lacks
		note("the rows were not compared: " + reason + prose.If(hasAdvice, "; diff --tables says what to do"))
		return
	}

	diverged := lists.Where(compared.sections, func(s analyze.Section) bool { return s.History == analyze.Diverged })
	undecided := lists.Where(compared.sections, func(s analyze.Section) bool { return s.History == analyze.Undecided || s.History == analyze.Apart })
	switch {
	case len(diverged) > 0:
		titles := invocation.ShortList(lists.Map(diverged, func(s analyze.Section) string { return s.Title }))
		v.AddUnmet(fmt.Sprintf("%s differ in %s, and replication does not explain that; diff --tables shows the rows", pair, titles))
	case len(undecided) > 0:
		note(fmt.Sprintf("no verdict on the rows of %s; diff --tables says why", prose.Count(len(undecided), "table")))
	default:
		note("their rows agree")
	}
}
